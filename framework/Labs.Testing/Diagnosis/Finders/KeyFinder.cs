using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains a wrong result by showing what happened to its key in the servers' fields: where the key was last changed, removed or
/// overwritten.</summary>
/// <remarks>
/// <para>For example, a get misses a put, and a row shows the command that caused <c>_table["k"]: "b" -> "a"</c>. <see cref="KeyTrail"/>
/// supplies the key's changes, and decides which of them is a <i>loss</i>: a removal, or a return to an older value. This class chooses the
/// rows. <see cref="AppendRows"/> adds rows for a lost or doubled append. If <see cref="TransactionRows"/> has rows for a transaction's
/// write, they replace all others.</para>
/// <para>A row's <c>Kind</c> lets the report rank it as a cause of the failure: a <c>Loss</c> first, then a <c>LostRequest</c>, then a
/// <c>LastWrite</c>. Its <c>Relevance</c> can demote it: a long report drops <c>Background</c>, and only a verbose report shows an
/// <c>Aside</c>.</para>
/// </remarks>
internal sealed class KeyFinder(FailureScene scene)
{
    // FocusEvent is usually the server's wrong reply. FailureEvent, at which the check failed, can be much later.
    private KeyTrail Trail => field ??= new KeyTrail(scene, upTo: scene.FocusEvent);

    // The client's operation whose result is wrong. A failure of the shape WrongResult always has one.
    private TracedOperation Failing => scene.Operation!;

    public IEnumerable<Evidence> Find()
    {
        // If the recording of fields stopped early, the last changes of the key are unknown.
        if (scene.Shape != FailureShape.WrongResult || !scene.Fields.IsRecordedToEnd)
            return [];
        var execution = ExecutionOfRefusedPut();
        var appendRows = AppendRows.Build(scene);
        if (Trail.Changes.Count == 0)
            return [.. execution, .. appendRows];
        List<Evidence> transactionRows = [.. TransactionRows.Of(scene, Trail)];
        if (transactionRows.Count > 0)
            return transactionRows;
        return [.. execution, .. appendRows, .. HistoryOfKey(isExecutionShown: execution.Length > 0, appendRows)];
    }

    // If the failing operation is a put that did not report success, returns a row for the change that stored its value anyway, if any.
    private Evidence[] ExecutionOfRefusedPut()
    {
        if (Failing.End?.Operation is not { Kind: nameof(OperationKind.Put), Value: { } value, Result: not nameof(OperationResult.Ok) })
            return [];
        // A delayed copy of the put may be executed after the refusal, so look beyond the end of Trail. OncePerCommand leaves out the other
        // replicas' executions of a command, and FindStore finds the first change after which a server holds the value.
        var upToEnd = new KeyTrail(scene, upTo: scene.FailureEvent);
        var store = new WriteTrail(scene, upToEnd.OncePerCommand(), Failing.Begin, value).FindStore();
        return store is null ? [] : [upToEnd.RowOf(store)];
    }

    // Returns up to four rows: a loss, a lost request, the last change, and how the servers disagree. The loss is left out if there are
    // rows about an append, which already show it. isExecutionShown says that ExecutionOfRefusedPut has returned a row.
    private IEnumerable<Evidence> HistoryOfKey(bool isExecutionShown, List<Evidence> appendRows)
    {
        bool isWriteShown = appendRows.Exists(row => row.Kind is FactKind.Loss or FactKind.LastWrite);
        var loss = appendRows.Count > 0 || IsWrongOnlyByReturning() ? null : Trail.LastLoss();
        if (loss is not null)
            yield return Trail.RowOf(loss) with { Kind = FactKind.Loss };
        if (LostRequestRow() is { } lostRequest)
            yield return lostRequest;

        var last = FindLastChange(loss);
        var disagreement = new KeyDisagreement(scene, Trail).Row();
        // The last change can be a cause only if nothing else explains a wrong read.
        bool isOnlyClue = !Failing.IsWrite && !isWriteShown && loss is null && disagreement is null;
        // Command is equal for all replicas' executions of one log entry.
        bool isShownAsLoss = loss?.Command == last.Command;
        if (isOnlyClue)
            yield return Trail.RowOf(last) with { Kind = FactKind.LastWrite };
        else if (!isShownAsLoss)
            yield return Trail.RowOf(last) with { Relevance = isExecutionShown || isWriteShown ? Relevance.Aside : Relevance.Background };
        if (disagreement is not null)
            yield return disagreement;
    }

    // Whether the operation's only mistake is that it returned at all, in which case no loss of the key explains the failure. For example,
    // a server that is cut off from the majority answers a get that it should leave waiting. This is assumed in two cases:
    // - A read got the last value written, and the check didn't mark that write as wrong.
    // - The operation is not a read, and its method returns no value. Exit is the event of that return.
    private bool IsWrongOnlyByReturning()
    {
        if (Failing.IsRead)
        {
            var write = OperationLocator.WriteBefore(scene.Index, Failing);
            return write is { IsWrong: false } && write.Begin.Operation?.Value == Failing.End?.Operation?.Value;
        }

        var exit = new ActionExtractor(scene.Index).EventsOf(Failing).FindLast(happened => happened.Event == EventKind.Exit);
        return exit is { Value: null };
    }

    // Prefers the last change on the server that gave the wrong answer, except for the emptying of its state machine by a restart. Next
    // comes the loss, and then the last change on any node. If the change only restored a snapshot, OriginOf finds the original write.
    private EntryChange FindLastChange(EntryChange? loss)
    {
        var lastOfAnswerer = Trail.Changes.FindLast(change => change.Node == Trail.ReplyingServer && !change.IsRestartOfMachine);
        return Trail.OriginOf(lastOfAnswerer ?? loss ?? Trail.Changes[^1]);
    }

    // If the server that answered never had the key, the requests that would have brought it may have been lost. Looks for a node that had
    // the key, and a type of request that it sent to this server without any of them arriving.
    private Evidence? LostRequestRow()
    {
        var holders = Trail.Changes.Select(change => change.Node).ToHashSet();
        // A replicated state machine gets its keys from a log, which makes up for lost requests.
        bool isInMachine = scene.Fields.MainObjectOf(Trail.Changes[0].Entry).IsMachine;
        if (Trail.ReplyingServer is not { } answerer || holders.Contains(answerer) || isInMachine)
            return null;
        var lost = scene.Index.Calls
            .Where(call => call.Target == answerer && holders.Contains(call.Caller) && call.Send.Id < scene.FocusEvent.Id)
            .GroupBy(call => (call.Caller, call.Send.Type))
            .LastOrDefault(calls => calls.All(call => call.Receive is null));
        return lost is null ? null : new CallTree(scene.Index, scene.Formatter).Row(lost) with { Kind = FactKind.LostRequest };
    }
}
