using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds where the key of a wrong answer is held, and which events have last changed, removed or overwritten it.</summary>
/// <remarks>
/// <para>For example, a get has missed a put, and a row says <c>_table["k"] is absent on server 0; "a" on server 1</c>.</para>
/// <para>If the check has marked a transaction, the rows tell what became of its write. Otherwise they tell the execution of a refused put,
/// a loss, a lost request, the last change, and how the servers disagree. <see cref="KeyTrail"/> has the changes, and judges
/// losses.</para>
/// <para>A <i>transaction</i> is an operation on several keys. A check <i>marks</i> it with a <see cref="TracedOperation.Conflict"/>, which
/// names the key and the value that it has written there.</para>
/// </remarks>
internal sealed class KeyFinder
{
    private const int ValuesPerRowMax = 3;
    private const int EntriesPerRowMax = 2;

    private readonly FailureScene _scene;
    private readonly FieldHistory _fields;

    // The key's places in the servers' tables, such as _values["k"], as indexes of paths.
    private readonly List<int> _entries;

    public KeyFinder(FailureScene scene)
    {
        _scene = scene;
        _fields = scene.Fields;
        // In a collection that was cut, an entry comes and goes with the limit.
        _entries =
            [.. Enumerable.Range(0, _fields.Paths.Count).Where(path => scene.Key?.IsEntry(path) == true && _fields.IsReadWhole(path))];
    }

    // Only the failure of an operation has a key.
    private TracedOperation Failing => _scene.Operation!;

    public IEnumerable<Evidence> Find()
    {
        if (_scene.IsStall || !_scene.IsFailedCheck || !_fields.IsWhole || _entries.Count == 0)
            return [];
        var execution = ExecutionOfRefusedPut();
        var history = new KeyTrail(_scene, _entries, upTo: _scene.FocusEvent);
        if (history.Changes.Count == 0)
            return execution;
        List<Evidence> ofTransactions = [.. _scene.Index.Operations.SelectMany(operation => FateOfMarkedWrite(operation, history))];
        if (ofTransactions.Count > 0)
            return ofTransactions;
        return [.. execution, .. LastChanges(history, isExecutionShown: execution.Length > 0)];
    }

    // The step that has executed the failing put, although its client was not told so.
    private Evidence[] ExecutionOfRefusedPut()
    {
        if (Failing.End?.Operation is not { Kind: nameof(OperationKind.Put), Value: { } value, Result: not nameof(OperationResult.Ok) })
            return [];
        // A late copy of the put may be executed after the refusal.
        var history = new KeyTrail(_scene, _entries, upTo: _scene.FailureEvent);
        var store = new WriteTrail(_fields, history.OncePerCommand(), Failing.Begin, value).FindStore();
        return store is null ? [] : [RowOf(store, history)];
    }

    // What became of the value that a marked transaction has written: a loss of the key after the transaction has returned, the change
    // that has dropped the value, and the one that has stored it. Other operations have no rows.
    private IEnumerable<Evidence> FateOfMarkedWrite(TracedOperation transaction, KeyTrail history)
    {
        if (MarkedValueOf(transaction) is not { } value)
            yield break;
        string server = history.AnswererOrLastWriter;
        if (history.LastLoss() is { } loss && TracedEvents.AreInSameGroup(loss.Node, server) && loss.Step.Event > transaction.End?.Id)
            yield return RowOf(loss, history) with { Kind = FactKind.Loss };

        // The first trail leaves out the restarts of state machines, which can drop the value, too. The second has them, but it has
        // only one server's changes.
        var trail = new WriteTrail(_fields, history.OncePerCommand(), transaction.Begin, value);
        var withRestarts = new WriteTrail(_fields, history.Changes.FindAll(change => change.Node == server), transaction.Begin, value);
        // A server that drops a value may only obey a wrong decision, so this is not known to be the bug.
        if ((trail.FindDrop() ?? withRestarts.FindDrop()) is { } drop)
            yield return RowOf(drop, history) with { Kind = FactKind.LastWrite };
        // A pending value may be kept under the name of its transaction, where it can't be followed.
        foreach (var change in trail.FindStore() is { } store ? [store] : trail.FirstAndLastChanges())
            yield return RowOf(change, history);
    }

    // Only the mark of a transaction has a value but no kind, so this is null for all other operations.
    private static string? MarkedValueOf(TracedOperation operation) =>
        operation.Conflict?.Operation is { Kind: null } mark ? mark.Value : null;

    private IEnumerable<Evidence> LastChanges(KeyTrail history, bool isExecutionShown)
    {
        var loss = IsWrongOnlyByReturning() ? null : FindLoss(history);
        if (loss is not null)
            yield return RowOf(loss, history) with { Kind = FactKind.Loss };
        if (LostRequest(history) is { } lostRequest)
            yield return lostRequest;

        var lastOfAnswerer = history.Changes.FindLast(change => change.Node == history.Answerer && !change.IsRestartOfMachine);
        var last = history.OriginOf(lastOfAnswerer ?? loss ?? history.Changes[^1]);
        var disagreement = Disagreement(history);
        // The last change can be a cause if it is the only clue. Otherwise it is background at most, or has its row as the loss already.
        // The result of a write is often wrong although all servers are right, so their values say less about it.
        bool isOnlyClue = !Failing.IsWrite && loss is null && disagreement is null;
        bool isShownAsLoss = loss is not null && loss.Command == last.Command;
        if (isOnlyClue)
            yield return RowOf(last, history) with { Kind = FactKind.LastWrite };
        else if (!isShownAsLoss)
            yield return RowOf(last, history) with { Relevance = isExecutionShown ? Relevance.Aside : Relevance.Background };
        if (disagreement is not null)
            yield return disagreement with { Relevance = Failing.IsWrite ? Relevance.Aside : Relevance.Background };
    }

    // An operation can be wrong because it has returned at all. It then has no result, or it has read the value that was last written. For
    // example, a server that is cut off from the majority answers a get, although it should let it wait.
    private bool IsWrongOnlyByReturning()
    {
        if (Failing.IsRead)
        {
            var write = FailedOperation.WriteBefore(_scene.Index, Failing);
            return write is { IsWrong: false } && write.Begin.Operation?.Value == Failing.End?.Operation?.Value;
        }

        var exit = new OperationActions(_scene.Index).EventsOf(Failing).FindLast(happened => happened.Event == EventKind.Exit);
        return exit is { Value: null };
    }

    private EntryChange? FindLoss(KeyTrail history)
    {
        var append = AppendTrail.OfMarkedAppend(_scene);
        return append?.FindSecondAppend(history.AnswererOrLastWriter, _entries)
            ?? append?.FindOverwrite(history.Changes)
            ?? history.LastLoss();
    }

    // If the server that answered never had the key: the requests of one type that a holder of the key has sent to it, all in vain.
    private Evidence? LostRequest(KeyTrail history)
    {
        var holders = history.Changes.Select(change => change.Node).ToHashSet();
        // A state machine gets its keys from a log, which makes up for lost requests.
        bool isInMachine = _fields.MainObjectOf(history.Changes[0].Entry).IsMachine;
        if (history.Answerer is not { } answerer || holders.Contains(answerer) || isInMachine)
            return null;
        var lost = _scene.Index.Calls
            .Where(call => call.Target == answerer && holders.Contains(call.Caller) && call.Send.Id < _scene.FocusEvent.Id)
            .GroupBy(call => (call.Caller, call.Send.Type))
            .LastOrDefault(calls => calls.All(call => call.Receive is null));
        return lost is null ? null : new CallTree(_scene.Index, _scene.Words).Row(lost) with { Kind = FactKind.LostRequest };
    }

    // The row that tells which server holds which value; null if all hold the same.
    private Evidence? Disagreement(KeyTrail history)
    {
        var running = _fields.Nodes.Where(_scene.IsUp).ToList();
        var held = _entries.Where(entry => running.Exists(node => _scene.StateOf(node).Has(entry)));
        List<int> entries = [.. held.DefaultIfEmpty(history.Changes[^1].Entry).Take(EntriesPerRowMax)];
        var clauses = new HolderText(_scene, entries).Clauses(ServersToCompare(running, entries, history));
        if (clauses.Count < 2)
            return null;
        string subject = $"{string.Join(" and ", entries.Select(_fields.NameOf))} {(entries.Count == 1 ? "is" : "are")}";
        string text = $"{subject} {string.Join("; ", clauses.Take(ValuesPerRowMax))}";
        return new Evidence(text, _scene.FocusEvent) { Node = "", Source = null, Paths = _entries, Origin = EvidenceOrigin.TestedLab };
    }

    // The running nodes of the groups that have these tables, which clients don't. The server that answered comes first.
    // Any other is left out if its state machine has restarted, and has not changed the key since.
    private IEnumerable<string> ServersToCompare(List<string> running, List<int> entries, KeyTrail history)
    {
        string first = history.AnswererOrLastWriter;
        var changes = history.Changes.Where(change => entries.Contains(change.Entry));
        var groups = changes.Select(change => TracedEvents.GroupOf(change.Node)).ToHashSet();
        if (entries.Select(_fields.FieldOf).Any(_scene.StateOf(first).Has))
            groups.Add(TracedEvents.GroupOf(first));
        return running.Where(node => groups.Contains(TracedEvents.GroupOf(node)))
            .Where(node => node == first || !IsCatchingUp(node))
            .OrderBy(node => node != first);

        bool IsCatchingUp(string node) => history.Changes.FindLast(change => change.Node == node) is { IsRestartOfMachine: true };
    }

    // The row of the step that has made a change, with details such as: _table["k"]: "ab" -> "aba"
    private Evidence RowOf(EntryChange change, KeyTrail history)
    {
        var ofStep = history.Changes.Where(other => other.StepIndex == change.StepIndex).DefaultIfEmpty(change).Take(EntriesPerRowMax);
        var details = ofStep.Select(other => new FieldChange(other.Entry, other.Before, other.After).ToString());
        var row = new TurnText(_scene).OfStep(change.StepIndex, details, [change.Entry]);
        // An earlier write may have the same value, and would then be taken for the failing one.
        bool isEarlierWrite = Failing.IsWrite && row.At < Failing.Begin.At;
        return isEarlierWrite ? row with { Sequel = ", before the failing operation begins" } : row;
    }
}
