namespace Labs.Testing;

/// <summary>Reads what a declared service has stored, with the operations that need no new input.</summary>
/// <param name="service">The service.</param>
/// <param name="earlier">The calls so far, from which the keys and texts are taken.</param>
/// <param name="call">Calls an operation; returns null if no answer will come.</param>
internal sealed class FinalReads(
    Declaration service,
    IReadOnlyList<(ServiceOperation Operation, object?[] Input)> earlier,
    Func<ServiceOperation, object?[], Task<string?>> call)
{
    // An operation that keeps returning the same has nothing more to show, like an attempt to take a lock that is held.
    private const int EqualResultsMax = 4;

    /// <summary>Returns an input that any operation accepts: the first example of each word.</summary>
    public static object?[] ExampleOf(IEnumerable<IStepWord> words) => [.. words.Select(word =>
        word.Source is { } source ? source.First : word.Examples.Select(text => ValueOf(word, text)).FirstOrDefault())];

    /// <summary>Calls each read for each key. Then empties what only a change can show, such as a queue.</summary>
    public async Task RunAsync()
    {
        var observers = service.Operations.Where(operation => operation.IsObserver).ToList();
        if (observers.Count == 0)
            observers = [.. service.Operations.Where(operation => operation.Role == OperationRole.Update)];
        foreach (var operation in observers.OrderBy(operation => operation.Role))
        {
            foreach (object?[] input in InputsOf(operation))
            {
                if (!await RepeatAsync(operation, input))
                    return;
            }
        }
    }

    private static object? ValueOf(IStepWord word, string text) => word.TryRead(text, out object? value) ? value : null;

    private async Task<bool> RepeatAsync(ServiceOperation operation, object?[] input)
    {
        var ofEmpty = operation.Outcomes(service.Initial, input).Select(outcome => outcome.Answer.Text).ToList();
        string? key = operation.KeyOf(input), last = null;
        int left = operation is { Role: OperationRole.Update, IsObserver: true }
            ? earlier.Count(other => other.Operation.Role != OperationRole.Read && other.Operation != operation
                && (key is null || (other.Operation.KeyOf(other.Input) ?? key) == key))
            : 0;
        for (int equal = 0; left >= 0 && equal < EqualResultsMax; left--)
        {
            if (await call(operation, input) is not { } result)
                return false;
            if (ofEmpty.Contains(result))
                break;
            (equal, last) = (result == last ? equal + 1 : 1, result);
        }

        return true;
    }

    // Each value of each word occurs at least once.
    private IEnumerable<object?[]> InputsOf(ServiceOperation operation)
    {
        var choices = operation.Words.Select(ValuesOf).ToList();
        return Enumerable.Range(0, choices.Select(values => values.Count).DefaultIfEmpty(1).Max())
            .Select(i => choices.Select(values => values[i % values.Count]).ToArray());
    }

    private List<object?> ValuesOf(IStepWord word)
    {
        var used = earlier.SelectMany(one => one.Input.Zip(one.Operation.Words))
            .Where(one => (one.Second.IsKey, one.Second.Type, one.Second.Source) == (word.IsKey, word.Type, word.Source))
            .Select(one => one.First).DistinctBy(word.Write).Where(value => word.TryRead(word.Write(value), out _));
        return [.. used.DefaultIfEmpty(ExampleOf([word])[0])];
    }
}
