namespace Labs.Testing;

/// <summary>Reads what a declared service has stored, with the operations that need no new input.</summary>
/// <remarks>A store is read with <c>get(key)</c> for each key. A queue shows its content only to <c>pop()</c>, so that update is repeated
/// until the queue is empty. The results are judged later, with the rest of the history.</remarks>
/// <param name="earlier">The calls so far, from which the inputs are taken.</param>
/// <param name="dice">Draws a sample if there are too many inputs.</param>
/// <param name="call">Calls an operation; returns null if no answer will come.</param>
internal sealed class FinalReads(
    ServiceDeclaration service, IReadOnlyList<PastCall> earlier, Dice dice, Func<ServiceOperation, object?[], Task<string?>> call)
{
    // An operation that keeps returning the same has nothing more to show, like an attempt to take a lock that is held.
    private const int EqualResultsMax = 4;

    // The numbers of inputs for one operation. Updates cost more than reads, so fewer are used if a read shows the state, too.
    private const int InputsMax = 1000;
    private const int UpdatesBesideReadsMax = 30;

    /// <summary>Calls each read for all that was written. Then empties what only a change can show, such as a queue.</summary>
    public async Task RunAsync()
    {
        foreach (var operation in RevealingOperations().OrderBy(operation => operation.Role))
        {
            foreach (object?[] input in InputsOf(operation))
            {
                bool wasAnswered = await DrainAsync(operation, input);
                if (!wasAnswered)
                    return;
            }
        }
    }

    // The operations whose results show the state. A service without an observer shows it only in the results of its updates.
    private List<ServiceOperation> RevealingOperations() => service.Operations.Any(operation => operation.IsObserver)
        ? [.. service.Operations.Where(operation => operation.IsObserver || IsOnlyUseOfId(operation))]
        : [.. service.Operations.Where(operation => operation.Role == OperationRole.Update)];

    // Calls an operation until it answers as an empty service would, keeps giving the same result, or has had a call for each item that
    // may be stored, and one more. Unless it may remove items, it is called only once. Returns false if an answer doesn't come.
    private async Task<bool> DrainAsync(ServiceOperation operation, object?[] input)
    {
        var resultsWhenEmpty = operation.Outcomes(service.Initial, input).Select(outcome => outcome.Answer.Text).ToList();
        int callsMax = MayRemoveItems(operation, input) ? ItemsMax(operation, input) + 1 : 1;
        string? previous = null;
        int equalResults = 0;
        for (int calls = 0; calls < callsMax && equalResults < EqualResultsMax; calls++)
        {
            if (await call(operation, input) is not { } result)
                return false;
            if (resultsWhenEmpty.Contains(result))
                break;
            equalResults = result == previous ? equalResults + 1 : 1;
            previous = result;
        }

        return true;
    }

    // An update like a counter's never empties anything. It is called only once if a read shows the same state.
    private bool MayRemoveItems(ServiceOperation operation, object?[] input) =>
        operation is { Role: OperationRole.Update, IsObserver: true } && !(AlwaysHasNewResult(operation, input) && HasRead(operation));

    // Each earlier change by another operation may have stored an item, unless the two calls have different keys.
    private int ItemsMax(ServiceOperation update, object?[] input)
    {
        string? key = update.KeyOf(input);
        var changes = earlier.Where(other => other.Operation.Role != OperationRole.Read && other.Operation != update);
        return changes.Count(other => key is null || (other.Operation.KeyOf(other.Input) ?? key) == key);
    }

    // An update such as claim(id) may be the only way to see what is stored under an id.
    private bool IsOnlyUseOfId(ServiceOperation operation) =>
        operation is { Role: OperationRole.Update, Words: [{ Source: { } source }] }
        && !service.Operations.Any(other => other.IsObserver && other.Words.Any(word => word.Source?.Operation == source.Operation));

    // Whether the first few calls in an empty service all have different results in the model.
    private bool AlwaysHasNewResult(ServiceOperation update, object?[] input)
    {
        HashSet<string> results = [];
        object? state = service.Initial;
        for (int i = 0; i < EqualResultsMax && update.Outcomes(state, input) is [var outcome, ..]; i++)
        {
            results.Add(outcome.Answer.Text);
            state = outcome.Next;
        }

        return results.Count == EqualResultsMax;
    }

    // Whether a read takes the same input as the update, apart from the caller.
    private bool HasRead(ServiceOperation update) => service.Operations.Any(other =>
        other.Role == OperationRole.Read && other.Words.SequenceEqual(update.Words.Where(word => !word.IsCaller)));

    private List<object?[]> InputsOf(ServiceOperation operation)
    {
        var inputs = new ReadInputs(earlier).Of(operation);
        int most = operation.Role == OperationRole.Update && HasRead(operation) ? UpdatesBesideReadsMax : InputsMax;
        return inputs.Count <= most ? inputs : [.. dice.Shuffled(inputs)[..most]];
    }
}
