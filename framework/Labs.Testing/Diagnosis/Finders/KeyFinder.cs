using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds where the key of a wrong answer is held, and which events have last changed, removed or overwritten it.</summary>
internal sealed class KeyFinder
{
    private const int HoldersMax = 3;
    private const int EntriesMax = 2;
    private const int ChangesMax = 200;
    private const int LaterChangesMax = 3;

    private readonly FailureScene _scene;
    private readonly FieldHistory _fields;
    private readonly List<int> _entries;

    public KeyFinder(FailureScene scene)
    {
        _scene = scene;
        _fields = scene.Fields;
        // In a collection that was cut, an entry comes and goes with the limit.
        _entries =
            [.. Enumerable.Range(0, _fields.Paths.Count).Where(path => scene.Key?.IsEntry(path) == true && _fields.IsReadWhole(path))];
    }

    public IEnumerable<Evidence> Find()
    {
        if (_scene.IsStall || !_scene.IsJudged || !_fields.IsWhole || _entries.Count == 0)
            return [];
        var execution = OfRefusedPut();
        var changes = ChangesUpTo(_scene.FocusEvent);
        if (changes.Count == 0)
            return execution;
        List<Evidence> ofTransactions = [.. _scene.Index.Operations.SelectMany(operation => OfMissedWrite(operation, changes))];
        return ofTransactions.Count > 0 ? ofTransactions : [.. execution, .. OfLastChanges(changes, execution.Length > 0)];
    }

    // Finds the turn that has executed the failing put, although its client was not told so.
    private Evidence[] OfRefusedPut()
    {
        var put = _scene.Operation!;
        if (put.End?.Operation is not { Kind: nameof(OperationKind.Put), Value: { } value, Result: not nameof(OperationResult.Ok) })
            return [];
        // A late copy of the put may be executed after the refusal.
        var changes = ChangesUpTo(_scene.FailureEvent);
        return new WriteTrail(_fields, FirstInGroup(changes), put.Begin, value).FindStore() is { } store ? [Describe(store, changes)] : [];
    }

    // Tells what became of the value that a marked transaction has written.
    private IEnumerable<Evidence> OfMissedWrite(TracedOperation transaction, List<EntryChange> changes)
    {
        if (transaction.Conflict?.Operation is not { Kind: null, Value: { } value })
            yield break;
        string answerer = _scene.Reply?.Node ?? changes[^1].Node;
        if (LastLoss(changes) is { } loss && IsInSameGroup(loss.Node, answerer) && IsAfter(loss, transaction.End))
            yield return Describe(loss, changes) with { Kind = FactKind.Loss };

        var trail = new WriteTrail(_fields, FirstInGroup(changes), transaction.Begin, value);
        var withRestarts = new WriteTrail(_fields, changes.FindAll(change => change.Node == answerer), transaction.Begin, value);
        // A server that drops a value may only obey a wrong decision, so this is not known to be the bug.
        if ((trail.FindDrop() ?? withRestarts.FindDrop()) is { } drop)
            yield return Describe(drop, changes) with { Kind = FactKind.LastWrite };
        // A pending value may be kept under the name of its transaction, where it can't be followed.
        foreach (var change in trail.FindStore() is { } store ? [store] : trail.Ends())
            yield return Describe(change, changes);
    }

    private bool IsAfter(EntryChange change, TraceEvent? happened) => _fields.Steps[change.Moment].Event > happened?.Id;

    private IEnumerable<Evidence> OfLastChanges(List<EntryChange> changes, bool isExecutionShown)
    {
        var loss = IsAboutValue() ? SecondWrite(changes) ?? LostAppend(changes) ?? LastLoss(changes) : null;
        if (loss is not null)
            yield return Describe(loss, changes) with { Kind = FactKind.Loss };
        bool hasReachedAnswerer = changes.Exists(change => change.Node == _scene.Reply?.Node);
        // A state machine gets its keys from a log, which makes up for lost requests.
        bool isInMachine = _fields.MainObjectOf(changes[0].Entry).IsMachine;
        if (!hasReachedAnswerer && !isInMachine && LostRequest(changes) is { } lost)
            yield return lost;

        // The result of a write is often wrong although all servers are right.
        bool isWrite = _scene.Operation!.Begin.Operation?.Kind is nameof(OperationKind.Put) or nameof(OperationKind.Append);
        var last = changes.FindLast(change => change.Node == _scene.Reply?.Node && !IsAtRestart(change));
        last = OriginOf(last ?? loss ?? changes[^1], changes);
        var holders = Holders(changes);
        bool isOnlyClue = !isWrite && loss is null && holders is null;
        if (isOnlyClue)
            yield return Describe(last, changes) with { Kind = FactKind.LastWrite };
        else if (loss is null || !IsSameCommand(loss, last))
            yield return Describe(last, changes) with { Relevance = isExecutionShown ? Relevance.Aside : Relevance.Background };
        if (holders is not null)
            yield return holders with { Relevance = isWrite ? Relevance.Aside : Relevance.Background };
    }

    // An operation can also be wrong because it has returned at all. It then has no result, or the value that was last put.
    private bool IsAboutValue()
    {
        var wrong = _scene.Operation!;
        if (!AnswerFinder.IsRead(wrong))
            return new OperationSteps(_scene.Index).EventsOf(wrong).FindLast(step => step.Event == EventKind.Exit) is not { Value: null };
        return AnswerFinder.EarlierWrite(_scene) is not { IsWrong: false } write
            || write.Begin.Operation?.Value != wrong.End?.Operation?.Value;
    }

    private EntryChange? LastLoss(List<EntryChange> changes) =>
        FirstInGroup(changes).FindLast(change => change.IsLoss && IsRecent(change, changes) && !IsUndone(change, changes));

    // The last request of a server that held the key, if no request of that type has reached the server that answered.
    private Evidence? LostRequest(List<EntryChange> changes)
    {
        var holders = changes.Select(change => change.Node).ToHashSet();
        var lost = _scene.Index.Calls
            .Where(call => call.Target == _scene.Reply?.Node && holders.Contains(call.Caller) && call.Send.Id < _scene.FocusEvent.Id)
            .GroupBy(call => (call.Caller, call.Send.Type))
            .LastOrDefault(calls => calls.All(call => call.Receive is null));
        return lost is null ? null : new CallTree(_scene.Index, _scene.Words).Row(lost) with { Kind = FactKind.LostRequest };
    }

    // The text of the append that the check has marked, as it stands in a field; null if there is none, or if others write it, too.
    private string? AppendedText()
    {
        var write = AnswerFinder.EarlierWrite(_scene);
        if (write is not { IsWrong: true, Begin.Operation: { Kind: nameof(OperationKind.Append), Value: [_, ..] text } })
            return null;
        var others = _scene.Index.Operations.Where(other => other != write && other.Begin.Type == write.Begin.Type);
        bool isAmbiguous = others.Any(other => other.Begin.Operation?.Value?.EndsWith(text, StringComparison.Ordinal) == true);
        return isAmbiguous ? null : FieldText.Quote(text)[1..^1];
    }

    // The change that has appended that text for the second time. It may be long before the read.
    private EntryChange? SecondWrite(List<EntryChange> changes)
    {
        if (AppendedText() is not { } text)
            return null;
        string node = _scene.Reply?.Node ?? changes[^1].Node;
        var writes =
            from entry in _entries
            from moment in _fields.ChangesOf(node, entry)
            where _fields.After(moment).TextOf(entry)?.EndsWith($"{text}\"", StringComparison.Ordinal) == true
            select new EntryChange(node, entry, moment, IsLoss: false);
        // A restart, a snapshot or a transfer can bring the same text again, without appending anything.
        return writes.DistinctBy(write => _fields.After(write.Moment).TextOf(write.Entry)).ElementAtOrDefault(1);
    }

    // The last change that has overwritten that text. The middle of a long value is not recorded, so its loss can't be seen.
    private EntryChange? LostAppend(List<EntryChange> changes)
    {
        if (AppendedText() is not { } text)
            return null;
        return changes.FindLast(change => HasText(_fields.Before(change.Moment), change.Entry)
            && !HasText(_fields.After(change.Moment), change.Entry)
            && _fields.After(change.Moment).TextOf(change.Entry)?.Length < FieldLimits.Characters * 3 / 4);

        bool HasText(NodeState state, int entry) => state.TextOf(entry)?.Contains(text, StringComparison.Ordinal) == true;
    }

    // The latest changes of the key's entries on all nodes.
    private List<EntryChange> ChangesUpTo(TraceEvent last)
    {
        List<EntryChange> changes = [];
        foreach (string node in _fields.Nodes)
        {
            int end = _fields.At(node, last).Moment;
            foreach (int entry in _entries)
                changes.AddRange(ChangesOf(node, entry, end));
        }

        return [.. changes.OrderBy(change => change.Moment)];
    }

    private IEnumerable<EntryChange> ChangesOf(string node, int entry, int end)
    {
        HashSet<(int Incarnation, string Value)> known = [];
        foreach (int moment in _fields.ChangesOf(node, entry).Where(moment => moment <= end).TakeLast(ChangesMax))
        {
            var after = _fields.After(moment);
            bool isNew = known.Add((_fields.Steps[moment].Incarnation, after.Describe(entry, int.MaxValue / 4)));
            bool isLoss = !after.Has(entry) || (!isNew && _fields.Before(moment).Has(entry));
            yield return new EntryChange(node, entry, moment, isLoss);
        }
    }

    // A machine is empty after each restart, until it has got its snapshot and its log.
    private bool IsAtRestart(EntryChange change) => _fields.MainObjectOf(change.Entry).IsMachine && _fields.Steps[change.Moment].IsStart;

    private bool IsSameCommand(EntryChange one, EntryChange other) => one.Moment == other.Moment || CommandOf(one) == CommandOf(other);

    // All replicas execute a command, and again after each restart. Without a log, each step stands for itself.
    private (string Executor, int Number) CommandOf(EntryChange change)
    {
        int index = _fields.Steps[change.Moment].Applied;
        return index > 0 ? (TracedEvents.GroupOf(change.Node), index) : (change.Node, change.Moment);
    }

    private List<EntryChange> FirstInGroup(List<EntryChange> changes) =>
        [.. changes.Where(change => !IsAtRestart(change)).DistinctBy(change => (CommandOf(change), change.IsLoss))];

    // A snapshot usually brings a value that a command has written earlier, and that command says more.
    private EntryChange OriginOf(EntryChange change, List<EntryChange> changes)
    {
        var step = _fields.Steps[change.Moment];
        if (change.IsLoss || step.Restored == 0 || step.Restored < step.Applied)
            return change;
        var restored = _fields.After(change.Moment);
        return changes.Find(other => other.Entry == change.Entry && IsInSameGroup(other.Node, change.Node)
            && !restored.Differences(change.Entry, _fields.After(other.Moment)).Any()) ?? change;
    }

    // A loss that many other changes of the key have followed is history, such as a lock that was released.
    private bool IsRecent(EntryChange loss, List<EntryChange> changes)
    {
        int later = changes.Count(other => other.Node == loss.Node && other.Moment > loss.Moment);
        return later <= (loss.Node == _scene.Reply?.Node ? LaterChangesMax : 0);
    }

    // Whether the value is still there, has come back, or had moved to the server that answered.
    private bool IsUndone(EntryChange loss, List<EntryChange> changes)
    {
        var lost = _fields.Before(loss.Moment);
        var left = _fields.After(loss.Moment);
        // A key may leave one table, such as that of the locks, and keep its value in another.
        if (!left.Has(loss.Entry) && _entries.Exists(left.Has))
            return true;
        string answerer = _scene.Reply?.Node ?? loss.Node;
        var now = _scene.StateOf(answerer);
        // A shard that has moved away and back has removed its keys in between.
        bool hasReturned = IsInSameGroup(answerer, loss.Node) && _fields.Steps[loss.Moment].Applied > 0
            && !left.Has(loss.Entry) && now.Has(loss.Entry);
        if (hasReturned || !lost.Differences(loss.Entry, now).Any())
            return true;
        return changes.Exists(other => other.Node == answerer && (other.Moment > loss.Moment || !IsInSameGroup(answerer, loss.Node))
            && !lost.Differences(loss.Entry, _fields.After(other.Moment)).Any());
    }

    private static bool IsInSameGroup(string one, string other) => TracedEvents.GroupOf(one) == TracedEvents.GroupOf(other);

    // Returns null if all servers hold the same.
    private Evidence? Holders(List<EntryChange> changes)
    {
        string first = _scene.Reply?.Node ?? changes[^1].Node;
        var running = _fields.Nodes.Where(_scene.IsUp).ToList();
        // A key may have entries in several tables, such as one for its value and one for its version.
        var held = _entries.Where(entry => running.Exists(node => _scene.StateOf(node).Has(entry)));
        List<int> entries = [.. held.DefaultIfEmpty(changes[^1].Entry).Take(EntriesMax)];
        // Nodes of another kind, such as clients, don't have these tables.
        var keepers = changes.Where(change => entries.Contains(change.Entry)).Select(change => change.Node);
        var groups = keepers.Select(TracedEvents.GroupOf).ToHashSet();
        if (entries.Select(_fields.FieldOf).Any(_scene.StateOf(first).Has))
            groups.Add(TracedEvents.GroupOf(first));
        var nodes = running.Where(node => groups.Contains(TracedEvents.GroupOf(node)));
        // A machine that has just restarted is still catching up.
        var settled = nodes.Where(node => node == first || changes.FindLast(one => one.Node == node) is not { } last || !IsAtRestart(last));
        var clauses = new HolderText(_scene, entries).Clauses(settled.OrderBy(node => node != first));
        if (clauses.Count < 2)
            return null;
        string names = $"{string.Join(" and ", entries.Select(_fields.NameOf))} {(entries.Count == 1 ? "is" : "are")}";
        string text = $"{names} {string.Join("; ", clauses.Take(HoldersMax))}";
        return new Evidence(text, _scene.FocusEvent) { Node = "", Source = null, Paths = _entries, Origin = EvidenceOrigin.TestedLab };
    }

    private Evidence Describe(EntryChange change, List<EntryChange> changes)
    {
        var together = changes.Where(other => other.Moment == change.Moment).DefaultIfEmpty(change).Take(EntriesMax);
        var details = together.Select(one => new FieldChange(one.Entry, _fields.Before(one.Moment), _fields.After(one.Moment)));
        var row = new TurnText(_scene).OfStep(change.Moment, details.Select(detail => detail.ToString()), [change.Entry]);
        // An earlier write may have the same value, and would then be taken for the failing one.
        var failing = _scene.Operation!.Begin;
        bool isEarlierWrite = failing.Operation?.Kind is nameof(OperationKind.Put) or nameof(OperationKind.Append) && row.At < failing.At;
        return isEarlierWrite ? row with { Sequel = ", before the failing operation begins" } : row;
    }
}

/// <summary>A change of one entry. It is a loss if it removes the entry, or sets it back to an earlier value.</summary>
internal sealed record EntryChange(string Node, int Entry, int Moment, bool IsLoss);
