using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The changes of the failure's key on all nodes, up to some event. It tells which of them have lost a value.</summary>
/// <remarks>A key has an <i>entry</i>, a path, in each table that holds it, such as <c>_values["k"]</c> and <c>_locks["k"]</c>.</remarks>
internal sealed class KeyTrail(FailureScene scene, TraceEvent upTo)
{
    public const int EntriesPerRowMax = 2;

    private const int ChangesPerEntryMax = 200;
    private const int LaterChangesMax = 3;
    private const int UnlimitedLength = int.MaxValue / 4;

    private readonly FieldHistory _fields = scene.Fields;

    /// <summary>The key's entries, except those in a collection that was cut, where an entry comes and goes with the limit.</summary>
    public List<int> Entries => field ??=
        [.. _fields.AllPaths.Where(path => scene.Key?.IsEntry(path) == true && _fields.IsReadWhole(path))];

    /// <summary>The latest changes of each entry on each node, oldest first.</summary>
    public List<EntryChange> Changes => field ??=
        [.. _fields.Nodes.SelectMany(node => Entries.SelectMany(entry => ChangesOf(node, entry))).OrderBy(change => change.StepIndex)];

    /// <summary>The server that has given the wrong answer; null if it is unknown.</summary>
    public string? Answerer => scene.Reply?.Node;

    /// <summary>That server, or else the node with the last change. There must be a change.</summary>
    public string AnswererOrLastWriter => Answerer ?? Changes[^1].Node;

    /// <summary>Lists the changes without their repetitions: all replicas execute a command, and again after each restart.</summary>
    public List<EntryChange> OncePerCommand() =>
        [.. Changes.Where(change => !change.IsRestartOfMachine).DistinctBy(change => (change.Command, change.IsLoss))];

    /// <summary>Returns the last loss that can explain the wrong answer; null if there is none.</summary>
    public EntryChange? LastLoss() => OncePerCommand().FindLast(change => change.IsLoss && IsRecent(change) && !IsHarmless(change));

    /// <summary>If a snapshot has made a change, returns the first change in the group that gave the entry that value, which says more.
    /// Returns any other change as it is.</summary>
    public EntryChange OriginOf(EntryChange change)
    {
        bool isBySnapshot = change.Step.Restored != 0 && change.Step.Restored >= change.Step.Applied;
        if (change.IsLoss || !isBySnapshot)
            return change;
        var inGroup = Changes.Where(other => other.Entry == change.Entry && TracedEvents.AreInSameGroup(other.Node, change.Node));
        return inGroup.FirstOrDefault(other => AreEqualIn(change.Entry, change.After, other.After)) ?? change;
    }

    /// <summary>Returns the row of the step that has made a change, with details such as <c>_table["k"]: "ab" -> "aba"</c>.</summary>
    public Evidence RowOf(EntryChange change)
    {
        var ofStep = Changes.Where(other => other.StepIndex == change.StepIndex).DefaultIfEmpty(change).Take(EntriesPerRowMax);
        var details = ofStep.Select(other => new FieldChange(other.Entry, other.Before, other.After).ToString());
        var row = new TurnText(scene).OfStep(change.StepIndex, details, [change.Entry]);
        // An earlier write may have the same value, and would then be taken for the failing one.
        bool isEarlierWrite = scene.Operation is { IsWrite: true } failing && row.At < failing.Begin.At;
        return isEarlierWrite ? row with { Sequel = ", before the failing operation begins" } : row;
    }

    private IEnumerable<EntryChange> ChangesOf(string node, int entry)
    {
        int lastStepIndex = _fields.At(node, upTo).StepIndex;
        var stepIndexes = _fields.ChangesOf(node, entry).Where(stepIndex => stepIndex <= lastStepIndex);
        HashSet<(int Incarnation, string Value)> earlierValues = [];
        foreach (int stepIndex in stepIndexes.TakeLast(ChangesPerEntryMax))
        {
            var change = new EntryChange(_fields, node, entry, stepIndex);
            bool isNewValue = earlierValues.Add((change.Step.Incarnation, change.After.Describe(entry, UnlimitedLength)));
            bool isSetBack = !isNewValue && change.Before.Has(entry);
            yield return change with { IsLoss = change.IsRemoval || isSetBack };
        }
    }

    // A loss that many other changes of the key have followed is history, such as a lock that was released.
    private bool IsRecent(EntryChange loss)
    {
        int laterChanges = Changes.Count(other => other.Node == loss.Node && other.StepIndex > loss.StepIndex);
        return laterChanges <= (loss.Node == Answerer ? LaterChangesMax : 0);
    }

    private bool IsHarmless(EntryChange loss)
    {
        string server = Answerer ?? loss.Node;
        return IsKeptInAnotherTable(loss) || HasKeyReturned(loss, server) || HasGotLostValue(loss, server)
            || IsHarmlessRestart(loss, server);
    }

    // Correct code loses a write that it hasn't revealed yet, or that it can execute again. And the restart of another server can't
    // explain the answer while a third one still has the value.
    private bool IsHarmlessRestart(EntryChange loss, string server)
    {
        if (Restart.At(scene, loss.StepIndex) is not { } restart)
            return false;
        var others = _fields.Nodes.Select(node => loss.After with { Node = node });
        bool isKeptByOthers = loss.Node != server && others.Any(other => AreEqualIn(loss.Entry, loss.Before, other));
        string? written = FailedOperation.WriteBefore(scene.Index, scene.Operation!)?.Begin.Operation?.Value;
        return isKeptByOthers || AreEqualIn(loss.Entry, restart.LastRevealed, loss.After) || restart.CanRebuild(loss.Entry, written);
    }

    // A key may leave one table, such as that of the locks, and keep its value in another.
    private bool IsKeptInAnotherTable(EntryChange loss) => loss.IsRemoval && Entries.Exists(loss.After.Has);

    // A shard that has moved away and back has removed its keys in between.
    private bool HasKeyReturned(EntryChange loss, string server)
    {
        bool isRemovedByCommand = loss.IsRemoval && loss.Step.Applied > 0;
        return isRemovedByCommand && TracedEvents.AreInSameGroup(server, loss.Node) && scene.StateOf(server).Has(loss.Entry);
    }

    // Whether the server holds the lost value now, or has got it after the loss. Another group may also have got it before, by a move.
    private bool HasGotLostValue(EntryChange loss, string server)
    {
        bool isInOtherGroup = !TracedEvents.AreInSameGroup(server, loss.Node);
        var changes = Changes.Where(other => other.Node == server && (other.StepIndex > loss.StepIndex || isInOtherGroup));
        var states = changes.Select(other => other.After).Prepend(scene.StateOf(server));
        return states.Any(state => AreEqualIn(loss.Entry, loss.Before, state));
    }

    private static bool AreEqualIn(int entry, NodeState state, NodeState other) => !state.Differences(entry, other).Any();
}

internal sealed record EntryChange(FieldHistory Fields, string Node, int Entry, int StepIndex)
{
    /// <summary>Whether it removes the entry, or sets it back to a value that it had earlier in the same incarnation.</summary>
    public bool IsLoss { get; init; }

    public FieldStep Step => Fields.Steps[StepIndex];

    public NodeState Before => Fields.Before(StepIndex);

    public NodeState After => Fields.After(StepIndex);

    public bool IsRemoval => !After.Has(Entry);

    /// <summary>Whether the start of a state machine has made it. A machine is empty until it has got its snapshot and its log.</summary>
    public bool IsRestartOfMachine => Fields.MainObjectOf(Entry).IsMachine && Step.IsStart;

    /// <summary>The command that has made it, as a group and an index of its log. Without a log, each step stands for itself.</summary>
    public (string Executor, int Number) Command => Step.Applied > 0 ? (TracedEvents.GroupOf(Node), Step.Applied) : (Node, StepIndex);
}
