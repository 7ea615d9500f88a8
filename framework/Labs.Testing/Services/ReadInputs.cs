using System.Collections;

namespace Labs.Testing;

/// <summary>Chooses the arguments with which to call a reading operation at the end of a trial, so that it reveals what earlier calls have
/// stored.</summary>
/// <remarks>
/// <para>Nothing declares which read belongs to which write. So each parameter (<i>word</i>) of the reader gets those earlier arguments and
/// results that <i>fit</i> it, which means that they have its type, range and role (see <see cref="HaveSameRole"/>). Instead of trying all
/// combinations of them, the class uses each argument at least once, and then adds the combinations of values that occurred together in one
/// call.</para>
/// <para>Say that <c>distance(from, to)</c> reads what <c>link(from, to)</c> writes, and that all four parameters are keys of one type.
/// After <c>link(a, b)</c>, the inputs are (a, a) and (b, b), which cover each value, and then (a, b) and (b, a), the other combinations
/// from that call.</para>
/// </remarks>
internal sealed class ReadInputs(IReadOnlyList<PastCall> earlier)
{
    /// <summary>Lists the inputs for an operation, without duplicates. Each input is an array with one argument per parameter.</summary>
    public List<object?[]> ListFor(ServiceOperation reader)
    {
        // First cover each value of each parameter. An operation without parameters gets one empty input.
        var valuesPerWord = reader.Words.Select(UsedValues).ToList();
        int rowCount = valuesPerWord.Select(values => values.Count).DefaultIfEmpty(1).Max();
        var inputs = Enumerable.Range(0, rowCount).Select(Row).ToList();
        // Then add the combinations from each call that returned or wrote a value which the reader can take. Row(i) only fills the
        // parameters for which the call has no value.
        foreach (var (i, call) in earlier.Index())
        {
            bool isChange = call.Operation.Role != OperationRole.Read;
            if (reader.Words.Any(word => FittingResults(call, word).Any() || (isChange && FittingInputs(call, word).Any())))
                inputs.AddRange(Combinations(reader, call, Row(i)));
        }

        // Write formats an argument as text, so inputs are compared by their content.
        return [.. inputs.DistinctBy(input => string.Join('\n', reader.Words.Zip(input, (word, value) => word.Write(value))))];

        // The i-th value of each parameter. A parameter with fewer values wraps around.
        object?[] Row(int i) => [.. valuesPerWord.Select(values => values[i % values.Count])];
    }

    // The Cartesian product of the call's values that fit each parameter, because the reader may take its keys in another order than the
    // call did. If none of the call's values fits a parameter, it gets its entry in 'fallbacks'.
    private static List<object?[]> Combinations(ServiceOperation reader, PastCall call, object?[] fallbacks)
    {
        List<object?[]> inputs = [[]];
        foreach (var (word, fallback) in reader.Words.Zip(fallbacks))
        {
            var values = FittingInputs(call, word).Concat(FittingResults(call, word)).DefaultIfEmpty(fallback).ToList();
            inputs = [.. inputs.SelectMany(_ => values, object?[] (prefix, value) => [.. prefix, value])];
        }

        return inputs;
    }

    // The call's arguments that fit a parameter of the reader. If the call took a list of keys and the parameter is a single key, each item
    // of the list is a candidate.
    private static IEnumerable<object?> FittingInputs(PastCall call, IStepParameter word)
    {
        foreach (var (value, callWord) in call.Input.Zip(call.Operation.Words))
        {
            if (!HaveSameRole(callWord, word))
                continue;
            var values = callWord.Type != word.Type && value is IEnumerable list and not string ? list.Cast<object?>() : [value];
            foreach (object? item in values.Where(item => Accepts(word, item)))
                yield return item;
        }
    }

    // The value from the call's result that fits a parameter of the reader, if any. Usually the parameter has a Source, which declares that
    // it takes the results of a certain operation, such as a receipt. Take extracts the value from such a result.
    private static IEnumerable<object?> FittingResults(PastCall call, IStepParameter word)
    {
        if (word.Source is { } source)
            return source.Operation == call.Operation.Name && source.Take(call.Result) is { } value ? [value] : [];
        // Even without a Source, an update may return a value that lies in the parameter's range, such as a small number. Parameters that
        // contain strings (HasTexts) are left out.
        return call.Operation.Role == OperationRole.Update && !word.HasTexts && Accepts(word, call.Result) ? [call.Result] : [];
    }

    // A key fits only a key, a client's number only a client's number, and an earlier result only a parameter with the same source.
    private static bool HaveSameRole(IStepParameter first, IStepParameter second) =>
        first.IsKey == second.IsKey && first.IsCaller == second.IsCaller && first.Source == second.Source;

    // A word checks a value's range when it parses it, so print the value and parse it again. An earlier result needs only the right type.
    private static bool Accepts(IStepParameter word, object? value) =>
        word.Type.IsInstanceOfType(value) && (word.Source is not null || word.TryRead(word.Write(value), out _));

    // Never empty: if no earlier argument fits the parameter, the list holds an example value.
    private List<object?> UsedValues(IStepParameter word) =>
        [.. earlier.SelectMany(call => FittingInputs(call, word)).DistinctBy(word.Write).DefaultIfEmpty(ExampleInput.ValueFor(word))];
}

/// <summary>The operation, arguments and result of a call, from which the arguments of other calls are derived.</summary>
/// <param name="Result">The result, or null if it is unknown.</param>
internal sealed record PastCall(ServiceOperation Operation, object?[] Input, object? Result = null);
