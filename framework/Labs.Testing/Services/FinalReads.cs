namespace Labs.Testing;

/// <summary>Reads what a declared service has stored, with the operations that need no new input.</summary>
/// <param name="service">The service.</param>
/// <param name="earlier">The calls so far, from which the inputs are taken.</param>
/// <param name="dice">Draws a sample if there are too many inputs.</param>
/// <param name="call">Calls an operation; returns null if no answer will come.</param>
internal sealed class FinalReads(
    Declaration service, IReadOnlyList<PastCall> earlier, Dice dice, Func<ServiceOperation, object?[], Task<string?>> call)
{
    // An operation that keeps returning the same has nothing more to show, like an attempt to take a lock that is held.
    private const int EqualResultsMax = 4;

    // Changes cost more than reads, so fewer are used if a read shows the state, too.
    private const int InputsMax = 1000;
    private const int ChangesBesideReadsMax = 30;

    /// <summary>Returns an input that any operation accepts: the first example of each word.</summary>
    public static object?[] ExampleOf(IEnumerable<IStepWord> words) => [.. words.Select(word =>
        word.Source is { } source ? source.First : word.Examples.Select(text => ValueOf(word, text)).FirstOrDefault())];

    /// <summary>Calls each read for all that was written. Then empties what only a change can show, such as a queue.</summary>
    public async Task RunAsync()
    {
        var observers = service.Operations.Where(operation => operation.IsObserver || IsOnlyUseOfId(operation)).ToList();
        if (!observers.Exists(operation => operation.IsObserver))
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
        int left = operation is { Role: OperationRole.Update, IsObserver: true } && !IsEndless(operation, input)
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

    // An update such as claim(id) may be the only way to see what is stored under an id.
    private bool IsOnlyUseOfId(ServiceOperation operation) =>
        operation is { Role: OperationRole.Update, Words: [{ Source: { } source }] }
        && !service.Operations.Any(other => other.IsObserver && other.Words.Any(word => word.Source?.Operation == source.Operation));

    // An update that has new results even in an empty service, like a counter, never empties anything.
    private bool IsEndless(ServiceOperation update, object?[] input)
    {
        HashSet<string> results = [];
        object? state = service.Initial;
        for (int i = 0; i < EqualResultsMax && update.Outcomes(state, input) is [var outcome, ..]; i++)
        {
            results.Add(outcome.Answer.Text);
            state = outcome.Next;
        }

        return results.Count == EqualResultsMax && HasRead(update);
    }

    private bool HasRead(ServiceOperation update) => service.Operations.Any(other =>
        other.Role == OperationRole.Read && other.Words.SequenceEqual(update.Words.Where(word => !word.IsCaller)));

    private List<object?[]> InputsOf(ServiceOperation operation)
    {
        var inputs = new ReadInputs(earlier).Of(operation);
        int most = operation.Role == OperationRole.Update && HasRead(operation) ? ChangesBesideReadsMax : InputsMax;
        return inputs.Count <= most ? inputs : [.. dice.Shuffled(inputs)[..most]];
    }
}
