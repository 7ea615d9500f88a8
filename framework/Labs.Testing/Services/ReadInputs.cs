using System.Collections;

namespace Labs.Testing;

/// <summary>Finds the inputs with which an operation shows what earlier calls have stored.</summary>
/// <remarks>Say that <c>distance(from, to)</c> reads what <c>link(from, to)</c> writes, and that all four inputs are keys of one type.
/// After <c>link(a, b)</c>, the inputs are (a, a) and (b, b), which cover each value, and then (a, b) and (b, a), the call's other
/// combinations.</remarks>
internal sealed class ReadInputs(IReadOnlyList<PastCall> earlier)
{
    /// <summary>Lists each value of each word at least once, and then each combination that one call has written or returned.</summary>
    public List<object?[]> Of(ServiceOperation reader)
    {
        var used = reader.Words.Select(UsedValues).ToList();
        int rows = used.Select(values => values.Count).DefaultIfEmpty(1).Max();
        var inputs = Enumerable.Range(0, rows).Select(Row).ToList();
        foreach (var (i, call) in earlier.Index())
        {
            bool isChange = call.Operation.Role != OperationRole.Read;
            if (reader.Words.Any(word => ResultsOf(call, word).Any() || (isChange && InputsOf(call, word).Any())))
                inputs.AddRange(Combinations(reader, call, Row(i)));
        }

        return [.. inputs.DistinctBy(input => string.Join('\n', reader.Words.Zip(input, (word, value) => word.Write(value))))];

        // The i-th value of each word. A word with fewer values begins again with its first.
        object?[] Row(int i) => [.. used.Select(values => values[i % values.Count])];
    }

    // The Cartesian product of the call's values for each word, because a read may take its keys in another order than the change.
    // A word for which the call has no value gets the one in 'fallbacks'.
    private static List<object?[]> Combinations(ServiceOperation reader, PastCall call, object?[] fallbacks)
    {
        List<object?[]> inputs = [[]];
        foreach (var (word, fallback) in reader.Words.Zip(fallbacks))
        {
            var values = InputsOf(call, word).Concat(ResultsOf(call, word)).DefaultIfEmpty(fallback).ToList();
            inputs = [.. inputs.SelectMany(_ => values, object?[] (start, value) => [.. start, value])];
        }

        return inputs;
    }

    // The call's inputs that a reader's word can take. A list of keys, for example, gives each of its items to a word for one key.
    private static IEnumerable<object?> InputsOf(PastCall call, IStepWord word)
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

    private static IEnumerable<object?> ResultsOf(PastCall call, IStepWord word)
    {
        if (word.Source is { } source)
            return source.Operation == call.Operation.Name && source.Take(call.Result) is { } value ? [value] : [];
        // A change may also return a number that a read takes from a fixed range.
        return call.Operation.Role == OperationRole.Update && !word.HasTexts && Accepts(word, call.Result) ? [call.Result] : [];
    }

    // Keys fit only keys, callers only callers, and earlier results only those from the same source.
    private static bool HaveSameRole(IStepWord first, IStepWord second) =>
        first.IsKey == second.IsKey && first.IsCaller == second.IsCaller && first.Source == second.Source;

    private static bool Accepts(IStepWord word, object? value) =>
        word.Type.IsInstanceOfType(value) && (word.Source is not null || word.TryRead(word.Write(value), out _));

    private List<object?> UsedValues(IStepWord word) =>
        [.. earlier.SelectMany(call => InputsOf(call, word)).DistinctBy(word.Write).DefaultIfEmpty(ExampleInput.ValueFor(word))];
}

/// <summary>A call that a client has made.</summary>
/// <param name="Result">Its result; null if that is unknown.</param>
internal sealed record PastCall(ServiceOperation Operation, object?[] Input, object? Result = null);
