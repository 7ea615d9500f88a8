namespace Labs.Testing;

/// <summary>Reads back what a service has stored at the end of a trial, so that a lost write doesn't go unnoticed.</summary>
/// <remarks>
/// <para>The class must work for any service, so it derives the calls from the declared operations and from the trial's earlier
/// calls:</para>
/// <code>
/// earlier calls          final calls
/// put(a, 1), put(b, 2)   get(a), get(b)
/// push(x), push(y)       pop() until it answers "empty", but at most three times
/// </code>
/// <para>An operation is a read (it has a result), a write (it changes the state), or an update (both). A <i>key</i> is a parameter that
/// names the part of the state that a call touches, like <c>a</c> above. The final calls are mostly <i>observers</i>: reads, and updates
/// such as <c>pop()</c> or <c>take(key)</c> that have no parameters other than keys.</para>
/// <para>This class only makes the calls. Their results are checked later, with the rest of the history. So its heuristics can miss a lost
/// write by stopping too early, but they never judge a result.</para>
/// <para>Changing which calls are made alters the trials of stored seeds. In that case, set <see cref="Release.SameFinalReadsSince"/> and
/// <see cref="Release.SameDeclaredPlansSince"/> to the version of the coming release.</para>
/// </remarks>
/// <param name="service">Supplies the operations, and the model: a sequential specification that predicts results without calling a
/// server.</param>
/// <param name="earlier">The calls whose effects should be read back. The inputs of the final reads are taken from them.</param>
/// <param name="dice">Picks a random sample if there are too many inputs.</param>
/// <param name="call">Calls an operation and returns the text of its result. It returns null if the call blocks or no client is free. That
/// ends all reads.</param>
internal sealed class FinalReads(
    ServiceDeclaration service, IReadOnlyList<PastCall> earlier, Dice dice, Func<ServiceOperation, object?[], Task<string?>> call)
{
    // After this many equal results in a row, an operation is assumed to have nothing more to reveal, as when it keeps trying a lock that
    // is held. This is a heuristic: a queue with that many equal items in a row is not read to its end. BehavesLikeCounter also uses the
    // number, as the length of its probe.
    private const int EqualResultsMax = 4;

    // Limits on how many different inputs one operation is called with. Updates cost more than reads, so an update gets the lower limit if
    // a read reveals the same state.
    private const int InputsMax = 1000;
    private const int InputsMaxIfReadExists = 30;

    /// <summary>The names of operations not to call, such as those that could block forever in a load test on real processes.</summary>
    public IReadOnlyCollection<string> Skipped { get; init; } = [];

    /// <summary>Calls the operations that reveal the state, with the inputs that the earlier calls suggest.</summary>
    public async Task RunAsync()
    {
        // OperationRole declares Read before Update. So the reads come first, before an update can remove what is stored.
        foreach (var operation in RevealingOperations().Where(one => !Skipped.Contains(one.Name)).OrderBy(one => one.Role))
        {
            foreach (object?[] input in ChooseInputs(operation))
            {
                bool wasAnswered = await CallOnceOrDrainAsync(operation, input);
                if (!wasAnswered)
                    return;
            }
        }
    }

    // Normally these are the observers, plus any update that is the only way to look up an id. A service without observers reveals its
    // state only through the results of its updates, so all updates are used.
    private List<ServiceOperation> RevealingOperations() => service.Operations.Any(operation => operation.IsObserver)
        ? [.. service.Operations.Where(operation => operation.IsObserver || IsOnlyWayToLookUpId(operation))]
        : [.. service.Operations.Where(operation => operation.Role == OperationRole.Update)];

    // Calls an operation, usually once, and returns false if a call gets no result. An operation that may remove items is repeated until:
    // - it returns what an empty service would,
    // - it keeps returning the same result, or
    // - it has been called once more than there can be items.
    private async Task<bool> CallOnceOrDrainAsync(ServiceOperation operation, object?[] input)
    {
        // Ask the model which results this call may have on an empty service.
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

    // Whether an operation is worth repeating, as pop() is. That holds for each update that is an observer, with one exception: a counter's
    // next() never runs empty, so one call is enough if a read shows the counter too.
    private bool MayRemoveItems(ServiceOperation operation, object?[] input) =>
        operation is { Role: OperationRole.Update, IsObserver: true }
        && !(BehavesLikeCounter(operation, input) && HasMatchingRead(operation));

    // Estimates how many items the update could remove, by counting the earlier calls that may have stored one. Calls of the update itself
    // don't count. One item per call is a heuristic: if a call stores several, some may stay unread.
    private int ItemsMax(ServiceOperation update, object?[] input)
    {
        string? key = update.KeyOf(input);
        var changes = earlier.Where(other => other.Operation.Role != OperationRole.Read && other.Operation != update);
        // A call is left out only if both calls have a key and their first keys differ. KeyOf is null for a call without keys.
        return changes.Count(other => key is null || (other.Operation.KeyOf(other.Input) ?? key) == key);
    }

    // Whether the operation is like claim(id) in a service where submit() returns the ids, and no observer accepts those ids. Then only
    // this update can show what is stored under an id.
    private bool IsOnlyWayToLookUpId(ServiceOperation operation) =>
        // Words are the parameters. One has a Source if its values are the results of some operation, here submit().
        operation is { Role: OperationRole.Update, Words: [{ Source: { } source }] }
        && !service.Operations.Any(other => other.IsObserver && other.Words.Any(word => word.Source?.Operation == source.Operation));

    // Probes the model: on an empty service, a counter's first few calls all return different results, while pop() keeps answering "empty".
    private bool BehavesLikeCounter(ServiceOperation update, object?[] input)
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
