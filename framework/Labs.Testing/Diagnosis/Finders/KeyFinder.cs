using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains a client's wrong result, in a failure report, by showing how the servers changed their stored value of its
/// key.</summary>
/// <remarks>
/// <para><see cref="KeyTrail"/> lists the key's changes on all servers. A <i>loss</i> is a change that removes the key or sets it back to
/// an older value, such as <c>_table["k"]: "b" -> "a"</c>. This class chooses which changes get a row. The typical cases are:</para>
/// <code>
/// What went wrong                          Main row                                   Its Kind
/// a put was undone                         the loss                                   Loss
/// an append was lost or doubled            the harmful change, from AppendRows        Loss or LastWrite
/// a put was refused, but took effect       the change that stored its value           the default
/// the key never reached the server         the requests that would have brought it    LostRequest
/// a read is wrong, and none of the above   the key's last change                      LastWrite
/// </code>
/// <para>A row's <c>Kind</c> lets the report rank it as a cause of the failure: a <c>Loss</c> first, then a <c>LostRequest</c>, then a
/// <c>LastWrite</c>. Correct code also removes keys, so be careful about what gets the kind <c>Loss</c>, which the report may mark as the
/// bug. Check an edit with <c>KeyFactTests</c> and <c>AppendFactTests</c>.</para>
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
        // Everything below needs at least one change of an item that is named after the key. AppendRows doesn't, because it searches by
        // text.
        if (Trail.Changes.Count == 0)
            return [.. execution, .. appendRows];
        // For a transaction, these rows tell the key's history by themselves, including any loss, so they replace the others.
        List<Evidence> transactionRows = [.. TransactionRows.Of(scene, Trail)];
        if (transactionRows.Count > 0)
            return transactionRows;
        return [.. execution, .. appendRows, .. HistoryOfKey(isRefusedPutShown: execution.Length > 0, appendRows)];
    }

    // If the failing operation is a put that did not report success, returns a row for the change that stored its value anyway, if any.
    private Evidence[] ExecutionOfRefusedPut()
    {
        if (Failing.End?.Operation is not { Kind: nameof(OperationKind.Put), Value: { } value, Result: not nameof(OperationResult.Ok) })
            return [];
        // A delayed copy of the put may be executed after the refusal, where Trail ends. So use a second trail, which runs up to the
        // failure.
        var upToEnd = new KeyTrail(scene, upTo: scene.FailureEvent);
        // Find the first change that stored the put's value. Every replica executes the put, but only the first execution is of interest.
        var storingChange = new WriteTrail(scene, upToEnd.OncePerCommand(), Failing.Begin, value).FindStore();
        return storingChange is null ? [] : [upToEnd.RowOf(storingChange)];
    }

    // Returns up to four rows: a loss, a lost request, the last change, and how the servers disagree.
    private IEnumerable<Evidence> HistoryOfKey(bool isRefusedPutShown, List<Evidence> appendRows)
    {
        bool isAppendCauseShown = appendRows.Exists(row => row.Kind is FactKind.Loss or FactKind.LastWrite);
        // Rows about an append already show the loss, if there is one.
        var loss = appendRows.Count > 0 || ShouldNotHaveReturned() ? null : Trail.LastLoss();
        if (loss is not null)
            yield return Trail.RowOf(loss) with { Kind = FactKind.Loss };
        if (LostRequestRow() is { } lostRequest)
            yield return lostRequest;

        var last = FindLastChange(loss);
        var disagreement = new KeyDisagreement(scene, Trail).Row();
        // The last change is treated in one of four ways:
        // - If no append, loss or disagreement explains a wrong read, it is a possible cause.
        // - If it belongs to the same command as the loss, it already has a row.
        // - If a row about the refused put or the append shows the write that matters, another write could mislead. So it is an Aside,
        //   which only a verbose report shows.
        // - Otherwise it is Background, which a long report drops.
        bool isBestExplanation = !Failing.IsWrite && !isAppendCauseShown && loss is null && disagreement is null;
        // Command is equal for all replicas' executions of one log entry. Without a log, it identifies the step that made the change.
        bool isShownAsLoss = loss?.Command == last.Command;
        if (isBestExplanation)
            yield return Trail.RowOf(last) with { Kind = FactKind.LastWrite };
        else if (!isShownAsLoss)
            yield return Trail.RowOf(last) with
            {
                Relevance = isRefusedPutShown || isAppendCauseShown ? Relevance.Aside : Relevance.Background
            };
        if (disagreement is not null)
            yield return disagreement;
    }

    // Whether the operation's only mistake is that it returned at all. For example, a server that is cut off from the majority answers a
    // get that it should leave waiting. No loss of the key explains that. It is assumed in two cases:
    // - A read got the last value written, and the check didn't mark that write as wrong. So the value is right.
    // - The operation is not a read, and its method returns no value (its Exit event has none). It then has no value that could be wrong,
    //   so a check can only have objected to its return.
    private bool ShouldNotHaveReturned()
    {
        if (Failing.IsRead)
        {
            var write = OperationLocator.WriteBefore(scene.Index, Failing);
            return write is { IsWrong: false } && write.Begin.Operation?.Value == Failing.End?.Operation?.Value;
        }

        var exit = new ActionExtractor(scene.Index).EventsOf(Failing).FindLast(happened => happened.Event == EventKind.Exit);
        return exit is { Value: null };
    }

    // Prefers the last change on the server that gave the wrong answer. Next comes the loss, and then the last change on any node.
    private EntryChange FindLastChange(EntryChange? loss)
    {
        // A restart empties a replicated state machine until its log is replayed. That is normal, so it doesn't count as a change.
        var lastOnServer = Trail.Changes.FindLast(change => change.Node == Trail.ReplyingServer && !change.IsRestartOfMachine);
        // If the change only restored a snapshot, show the write that first produced the value.
        return Trail.OriginOf(lastOnServer ?? loss ?? Trail.Changes[^1]);
    }

    // If the server that answered never had the key, the requests that would have brought it may have been lost. Looks for a node that had
    // the key, and a type of request that it sent to this server without any of them arriving.
    private Evidence? LostRequestRow()
    {
        var holders = Trail.Changes.Select(change => change.Node).ToHashSet();
        // A replicated state machine gets its keys from a log, which makes up for lost requests.
        bool isInMachine = scene.Fields.MainObjectOf(Trail.Changes[0].Entry).IsMachine;
        if (Trail.ReplyingServer is not { } replyingServer || holders.Contains(replyingServer) || isInMachine)
            return null;
        var lost = scene.Index.Calls
            .Where(call => call.Target == replyingServer && holders.Contains(call.Caller) && call.Send.Id < scene.FocusEvent.Id)
            .GroupBy(call => (call.Caller, call.Send.Type))
            .LastOrDefault(calls => calls.All(call => call.Receive is null));
        return lost is null ? null : new CallTree(scene.Index, scene.Formatter).Row(lost) with { Kind = FactKind.LostRequest };
    }
}
