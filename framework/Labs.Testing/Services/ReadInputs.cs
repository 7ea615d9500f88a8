using System.Collections;

namespace Labs.Testing;

/// <summary>Finds the inputs with which an operation shows what earlier calls have stored.</summary>
/// <param name="earlier">The calls so far.</param>
internal sealed class ReadInputs(IReadOnlyList<PastCall> earlier)
{
    /// <summary>Lists each value of each word at least once, and then each combination that one call has written or returned.</summary>
    public List<object?[]> Of(ServiceOperation reader)
    {
        var used = reader.Words.Select(UsedValues).ToList();
        var inputs = Enumerable.Range(0, used.Select(values => values.Count).DefaultIfEmpty(1).Max()).Select(Row).ToList();
        foreach (var (i, call) in earlier.Index())
        {
            bool isChange = call.Operation.Role != OperationRole.Read;
            if (reader.Words.Any(word => ResultsOf(call, word).Any() || (isChange && InputsOf(call, word).Any())))
                inputs.AddRange(Combinations(reader, call, Row(i)));
        }

        return [.. inputs.DistinctBy(input => string.Join('\n', reader.Words.Zip(input, (word, value) => word.Write(value))))];

        object?[] Row(int i) => [.. used.Select(values => values[i % values.Count])];
    }

    // A read may take its keys in another order than the change. A word for which the call has no value gets the one in 'others'.
    private static List<object?[]> Combinations(ServiceOperation reader, PastCall call, object?[] others)
    {
        List<object?[]> inputs = [[]];
        foreach (var (word, other) in reader.Words.Zip(others))
        {
            var values = InputsOf(call, word).Concat(ResultsOf(call, word)).DefaultIfEmpty(other).ToList();
            inputs = [.. inputs.SelectMany(_ => values, object?[] (start, value) => [.. start, value])];
        }

        return inputs;
    }

    private static IEnumerable<object?> InputsOf(PastCall call, IStepWord word)
    {
        foreach (var (value, own) in call.Input.Zip(call.Operation.Words))
        {
            if (own.IsKey != word.IsKey || own.IsCaller != word.IsCaller || own.Source != word.Source)
                continue;
            var values = own.Type != word.Type && value is IEnumerable list and not string ? list.Cast<object?>() : [value];
            foreach (object? one in values.Where(one => Accepts(word, one)))
                yield return one;
        }
    }

    private static IEnumerable<object?> ResultsOf(PastCall call, IStepWord word)
    {
        if (word.Source is { } source)
            return source.Operation == call.Operation.Name && source.Take(call.Result) is { } value ? [value] : [];
        // A change may also return a number that a read takes from a fixed range.
        return call.Operation.Role == OperationRole.Update && !word.HasTexts && Accepts(word, call.Result) ? [call.Result] : [];
    }

    private static bool Accepts(IStepWord word, object? value) =>
        word.Type.IsInstanceOfType(value) && (word.Source is not null || word.TryRead(word.Write(value), out _));

    private List<object?> UsedValues(IStepWord word) =>
        [.. earlier.SelectMany(call => InputsOf(call, word)).DistinctBy(word.Write).DefaultIfEmpty(FinalReads.ExampleOf([word])[0])];
}

/// <summary>A call that a client has made.</summary>
/// <param name="Operation">Its operation.</param>
/// <param name="Input">Its input.</param>
/// <param name="Result">Its result; null if that is unknown.</param>
internal sealed record PastCall(ServiceOperation Operation, object?[] Input, object? Result = null);
