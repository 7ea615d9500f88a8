namespace Labs.Testing;

/// <summary>Reads back what a service has stored at the end of a trial, so that a lost write doesn't go unnoticed.</summary>
/// <remarks>
/// <para>The lab's author declares each operation as a <i>read</i> (it has a result), a <i>write</i> (it changes the state), or an
/// <i>update</i> (both). From that, this class has to work out which operations reveal the state. It prefers <i>observers</i>: reads, and
/// updates whose parameters are all keys. For a store, it calls <c>get(key)</c> for each key that was written. A queue reveals its content
/// only through <c>pop()</c>, so that update is repeated until the queue is empty.</para>
/// <para>This class only makes the calls. Their results are checked later, with the rest of the history. A change to which calls are made
/// alters the trials of existing labs, so it must raise <see cref="Release.SameFinalReadsSince"/> and
/// <see cref="Release.SameDeclaredPlansSince"/>.</para>
/// </remarks>
/// <param name="earlier">The calls whose effects should be read back. The inputs of the final reads are taken from them.</param>
/// <param name="dice">Picks a random sample if there are too many inputs.</param>
/// <param name="call">Calls an operation and returns the text of its result, or null if none will come. Null ends the reads.</param>
internal sealed class FinalReads(
    ServiceDeclaration service, IReadOnlyList<PastCall> earlier, Dice dice, Func<ServiceOperation, object?[], Task<string?>> call)
{
    // An operation that returns the same result this many times in a row has nothing more to reveal. An example is trying to take a lock
    // that is held.
    private const int EqualResultsMax = 4;

    // Limits on how many different inputs one operation is called with. Updates cost more than reads, so an update gets the lower limit if
    // a read reveals the same state.
    private const int InputsMax = 1000;
    private const int InputsMaxIfReadExists = 30;

    /// <summary>The names of operations that must not be called. The other operations are still called.</summary>
    public IReadOnlyCollection<string> Skipped { get; init; } = [];

    /// <summary>Calls the operations that reveal the state, with the inputs that the earlier calls suggest.</summary>
    public async Task RunAsync()
    {
        // Sorting by role puts the reads before the updates, which may remove what is stored.
        foreach (var operation in RevealingOperations().Where(one => !Skipped.Contains(one.Name)).OrderBy(one => one.Role))
        {
            foreach (object?[] input in ChooseInputs(operation))
            {
                bool wasAnswered = await DrainAsync(operation, input);
                if (!wasAnswered)
                    return;
            }
        }
    }

    // Normally these are the observers, plus any update that is the only way to look up an id. A service without observers reveals its
    // state only through the results of its updates, so all updates are used.
    private List<ServiceOperation> RevealingOperations() => service.Operations.Any(operation => operation.IsObserver)
        ? [.. service.Operations.Where(operation => operation.IsObserver || IsOnlyUseOfId(operation))]
        : [.. service.Operations.Where(operation => operation.Role == OperationRole.Update)];

    // Calls an operation, and returns false if a call gets no result. An operation that may remove items is repeated until:
    // - it returns what an empty service would,
    // - it keeps returning the same result, or
    // - it has been called once more than there can be items.
    private async Task<bool> DrainAsync(ServiceOperation operation, object?[] input)
    {
        // Outcomes asks the service's model (its sequential specification) for each allowed result and next state. It calls no server.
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

    // Whether an update may behave like pop(), and so is worth repeating. A counter's next() looks similar, but returns new results
    // forever, so it is not repeated if a read reveals the same state.
    private bool MayRemoveItems(ServiceOperation operation, object?[] input) =>
        operation is { Role: OperationRole.Update, IsObserver: true }
        && !(AlwaysHasNewResult(operation, input) && HasMatchingRead(operation));

    // An upper bound on the items that the update could remove. Each earlier write or update of another operation may have stored one item,
    // unless both calls have keys and the keys differ.
    private int ItemsMax(ServiceOperation update, object?[] input)
    {
        // KeyOf returns a call's first key, or null if the call has none.
        string? key = update.KeyOf(input);
        var changes = earlier.Where(other => other.Operation.Role != OperationRole.Read && other.Operation != update);
        return changes.Count(other => key is null || (other.Operation.KeyOf(other.Input) ?? key) == key);
    }

    // Whether an update such as claim(id) is the only way to see what is stored under an id. The update's only parameter (word) must be an
    // id that another call has returned (it has a Source), and no observer may take ids from the same operation.
    private bool IsOnlyUseOfId(ServiceOperation operation) =>
        operation is { Role: OperationRole.Update, Words: [{ Source: { } source }] }
        && !service.Operations.Any(other => other.IsObserver && other.Words.Any(word => word.Source?.Operation == source.Operation));

    // Whether the update behaves like a counter: in the model, its first few calls on an empty service all return different results.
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

    // Whether some read takes the same inputs as the update, not counting an input that identifies the calling client.
    private bool HasMatchingRead(ServiceOperation update) => service.Operations.Any(other =>
        other.Role == OperationRole.Read && other.Words.SequenceEqual(update.Words.Where(word => !word.IsCaller)));

    private List<object?[]> ChooseInputs(ServiceOperation operation)
    {
        // The candidates are built from the arguments and results of the earlier calls, such as each key that was used.
        var inputs = new ReadInputs(earlier).ListFor(operation);
        int limit = operation.Role == OperationRole.Update && HasMatchingRead(operation) ? InputsMaxIfReadExists : InputsMax;
        return inputs.Count <= limit ? inputs : [.. dice.Shuffled(inputs)[..limit]];
    }
}
