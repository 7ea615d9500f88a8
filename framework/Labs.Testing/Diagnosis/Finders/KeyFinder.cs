using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the events that have last changed, removed or overwritten the key of a wrong result.</summary>
/// <remarks>For example, a get has missed a put, and a row shows the command that has made <c>_table["k"]: "b" -> "a"</c>.</remarks>
internal sealed class KeyFinder(FailureScene scene)
{
    private KeyTrail Trail => field ??= new KeyTrail(scene, upTo: scene.FocusEvent);

    private TracedOperation Failing => scene.Operation!;

    public IEnumerable<Evidence> Find()
    {
        if (scene.Shape != FailureShape.WrongResult || !scene.Fields.IsWhole)
            return [];
        var execution = ExecutionOfRefusedPut();
        var ofAppend = AppendRows.Of(scene);
        if (Trail.Changes.Count == 0)
            return [.. execution, .. ofAppend];
        List<Evidence> ofTransactions = [.. TransactionRows.Of(scene, Trail)];
        if (ofTransactions.Count > 0)
            return ofTransactions;
        return [.. execution, .. ofAppend, .. HistoryOfKey(isExecutionShown: execution.Length > 0, ofAppend)];
    }

    // The step that has executed the failing put, although its client was not told so.
    private Evidence[] ExecutionOfRefusedPut()
    {
        if (Failing.End?.Operation is not { Kind: nameof(OperationKind.Put), Value: { } value, Result: not nameof(OperationResult.Ok) })
            return [];
        // A late copy of the put may be executed after the refusal.
        var upToEnd = new KeyTrail(scene, upTo: scene.FailureEvent);
        var store = new WriteTrail(scene, upToEnd.OncePerCommand(), Failing.Begin, value).FindStore();
        return store is null ? [] : [upToEnd.RowOf(store)];
    }

    // Up to four rows: a loss, a lost request, the last change, and how the servers disagree. The rows of an append
    // already show its loss.
    private IEnumerable<Evidence> HistoryOfKey(bool isExecutionShown, List<Evidence> ofAppend)
    {
        bool isWriteShown = ofAppend.Exists(row => row.Kind is FactKind.Loss or FactKind.LastWrite);
        var loss = ofAppend.Count > 0 || IsWrongOnlyByReturning() ? null : Trail.LastLoss();
        if (loss is not null)
            yield return Trail.RowOf(loss) with { Kind = FactKind.Loss };
        if (LostRequest() is { } lostRequest)
            yield return lostRequest;

        var last = FindLastChange(loss);
        var disagreement = new KeyDisagreement(scene, Trail).Row();
        // The last change can be a cause only if nothing else explains a wrong read.
        bool isOnlyClue = !Failing.IsWrite && !isWriteShown && loss is null && disagreement is null;
        bool isShownAsLoss = loss?.Command == last.Command;
        if (isOnlyClue)
            yield return Trail.RowOf(last) with { Kind = FactKind.LastWrite };
        else if (!isShownAsLoss)
            yield return Trail.RowOf(last) with { Relevance = isExecutionShown || isWriteShown ? Relevance.Aside : Relevance.Background };
        if (disagreement is not null)
            yield return disagreement;
    }

    // An operation can be wrong because it has returned at all. It then has no result, or it has read the value that was last written. For
    // example, a server that is cut off from the majority answers a get, although it should let it wait.
    private bool IsWrongOnlyByReturning()
    {
        if (Failing.IsRead)
        {
            var write = FailedOperation.WriteBefore(scene.Index, Failing);
            return write is { IsWrong: false } && write.Begin.Operation?.Value == Failing.End?.Operation?.Value;
        }

        var exit = new OperationActions(scene.Index).EventsOf(Failing).FindLast(happened => happened.Event == EventKind.Exit);
        return exit is { Value: null };
    }

    private EntryChange FindLastChange(EntryChange? loss)
    {
        var lastOfAnswerer = Trail.Changes.FindLast(change => change.Node == Trail.Answerer && !change.IsRestartOfMachine);
        return Trail.OriginOf(lastOfAnswerer ?? loss ?? Trail.Changes[^1]);
    }

    // If the server that answered never had the key: the requests of one type that a holder of the key has sent to it, all in vain.
    private Evidence? LostRequest()
    {
        var holders = Trail.Changes.Select(change => change.Node).ToHashSet();
        // A state machine gets its keys from a log, which makes up for lost requests.
        bool isInMachine = scene.Fields.MainObjectOf(Trail.Changes[0].Entry).IsMachine;
        if (Trail.Answerer is not { } answerer || holders.Contains(answerer) || isInMachine)
            return null;
        var lost = scene.Index.Calls
            .Where(call => call.Target == answerer && holders.Contains(call.Caller) && call.Send.Id < scene.FocusEvent.Id)
            .GroupBy(call => (call.Caller, call.Send.Type))
            .LastOrDefault(calls => calls.All(call => call.Receive is null));
        return lost is null ? null : new CallTree(scene.Index, scene.Words).Row(lost) with { Kind = FactKind.LostRequest };
    }
}
