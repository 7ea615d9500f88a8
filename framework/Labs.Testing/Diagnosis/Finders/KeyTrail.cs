using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The history of a failed operation's key in the fields of all nodes, up to a given event. It serves to find the moment at which
/// a value was lost.</summary>
/// <remarks>
/// <para>The key has an <i>entry</i> in each collection that holds it, such as <c>_values["k"]</c> and <c>_locks["k"]</c>. An entry is
/// identified by its <see cref="FieldHistory"/> path. A <i>step</i> holds the changes that one node's code made without a pause, and step
/// indexes order the steps of all nodes. <c>scene.StateOf</c> gives a node's fields at the time of the wrong answer.</para>
/// <para>In a replicated service, the servers of a <i>group</i> execute the same log of commands. A step's <c>Applied</c> is the last log
/// index that its node has reached, and <c>Restored</c> is the index of the node's last snapshot. Each is 0 if there is none.</para>
/// <para>A <i>loss</i> is a change that removes an entry or sets it back to an older value. Correct code does both, for example when it
/// releases a lock or moves a shard to another group. <see cref="LastLoss"/> therefore filters out harmless losses, so that a report
/// doesn't blame correct code.</para>
/// </remarks>
internal sealed class KeyTrail(FailureScene scene, TraceEvent upTo)
{
    public const int EntriesPerRowMax = 2;

    // Only this many of an entry's last changes on a node are examined, so a return to an even older value goes unnoticed.
    private const int ChangesPerEntryMax = 200;

    // How often the key may change after a loss, on the server that answered, before the loss counts as unrelated.
    private const int LaterChangesMax = 3;

    // A length limit that never abbreviates a value, but leaves room for arithmetic without overflow.
    private const int UnlimitedLength = int.MaxValue / 4;

    private readonly FieldHistory _fields = scene.Fields;

    /// <summary>The key's entries. Those in a collection that was too large to record in full are left out, because they can seem to come
    /// and go without any real change.</summary>
    public List<int> Entries => field ??=
        [.. _fields.AllPaths.Where(path => scene.Key?.IsEntry(path) == true && _fields.IsAlwaysRecorded(path))];

    /// <summary>The changes of all entries on all nodes, oldest first. Only the latest changes of each entry on each node are
    /// kept.</summary>
    public List<EntryChange> Changes => field ??=
        [.. _fields.Nodes.SelectMany(node => Entries.SelectMany(entry => ChangesOf(node, entry))).OrderBy(change => change.StepIndex)];

    /// <summary>The server that gave the wrong answer; null if it is unknown.</summary>
    public string? ReplyingServer => scene.Reply?.Node;

    /// <summary><see cref="ReplyingServer"/>, or else the node that made the last change, in which case <see cref="Changes"/> must not be
    /// empty.</summary>
    public string ReplierOrLastWriter => ReplyingServer ?? Changes[^1].Node;

    /// <summary>Lists the changes without repetitions. Every replica executes each command of the log, and does so again after a restart,
    /// so only the first execution is kept, separately for losses and other changes.</summary>
    public List<EntryChange> OncePerCommand() =>
        [.. Changes.Where(change => !change.IsRestartOfMachine).DistinctBy(change => (change.Command, change.IsLoss))];

    /// <summary>Returns the last loss that can explain the wrong answer; null if there is none.</summary>
    public EntryChange? LastLoss() => OncePerCommand().FindLast(change => change.IsLoss && IsRecent(change) && !IsHarmless(change));

    /// <summary>Traces a change that came from restoring a snapshot back to the first change in the group that gave the entry that value,
    /// which is more informative. Any other change, and any loss, is returned as it is.</summary>
    public EntryChange OriginOf(EntryChange change)
    {
        // The node has executed no command beyond its snapshot.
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
        // RowOfStep says which command or message made the step run, and points to the line that set the entry.
        var row = new TurnRows(scene).RowOfStep(change.StepIndex, details, [change.Entry]);
        // An earlier write may have the same value as the failing write, and readers would confuse the two without this remark.
        bool isEarlierWrite = scene.Operation is { IsWrite: true } failing && row.At < failing.Begin.At;
        return isEarlierWrite ? row with { TextSuffix = ", before the failing operation begins" } : row;
    }

    private IEnumerable<EntryChange> ChangesOf(string node, int entry)
    {
        int lastStepIndex = _fields.StateAt(node, upTo).StepIndex;
        var stepIndexes = _fields.StepsThatChange(node, entry).Where(stepIndex => stepIndex <= lastStepIndex);
        HashSet<(int Incarnation, string Value)> earlierValues = [];
        foreach (int stepIndex in stepIndexes.TakeLast(ChangesPerEntryMax))
        {
            var change = new EntryChange(_fields, node, entry, stepIndex);
            // Incarnation counts the node's starts, so getting a value back after a restart is not a setback.
            bool isNewValue = earlierValues.Add((change.Step.Incarnation, change.After.Describe(entry, UnlimitedLength)));
            bool isSetBack = !isNewValue && change.Before.Has(entry);
            yield return change with { IsLoss = change.IsRemoval || isSetBack };
        }
    }

    // Whether the loss is among the key's last changes on its node. If the key went on changing, as after the release of a lock, the loss
    // is probably unrelated. A few later changes are tolerated on the server that answered, and none on other nodes.
    private bool IsRecent(EntryChange loss)
    {
        int laterChanges = Changes.Count(other => other.Node == loss.Node && other.StepIndex > loss.StepIndex);
        return laterChanges <= (loss.Node == ReplyingServer ? LaterChangesMax : 0);
    }

    // Here and below, "server" is the server that gave the wrong answer or, if that is unknown, the node of the loss.
    private bool IsHarmless(EntryChange loss)
    {
        string server = ReplyingServer ?? loss.Node;
        return IsKeptInAnotherTable(loss) || HasKeyReturned(loss, server) || HasReceivedLostValue(loss, server)
            || IsHarmlessRestart(loss, server);
    }

    // Whether the loss is due to a restart, and is harmless for one of three reasons:
    // - The restarted node is not the server that answered, and some node still has the value.
    // - Nobody can have seen the lost write: the entry is as it was when the node last revealed anything before its crash.
    // - The node can rebuild the write by replaying its log.
    private bool IsHarmlessRestart(EntryChange loss, string server)
    {
        if (Restart.FindInStep(scene, loss.StepIndex) is not { } restart)
            return false;
        // Every node's fields at the moment just after the loss.
        var others = _fields.Nodes.Select(node => loss.After with { Node = node });
        bool isKeptByOthers = loss.Node != server && others.Any(other => AreEqualIn(loss.Entry, loss.Before, other));
        string? written = OperationLocator.WriteBefore(scene.Index, scene.Operation!)?.Begin.Operation?.Value;
        return isKeptByOthers || AreEqualIn(loss.Entry, restart.LastRevealedState, loss.After) || restart.CanRebuild(loss.Entry, written);
    }

    // A key may leave one table, such as that of the locks, and keep its value in another.
    private bool IsKeptInAnotherTable(EntryChange loss) => loss.IsRemoval && Entries.Exists(loss.After.Has);

    // Whether a command removed the key in the server's own group, but the server has the key again when it answers. That happens if a
    // shard moves to another group and back.
    private bool HasKeyReturned(EntryChange loss, string server)
    {
        bool isRemovedByCommand = loss.IsRemoval && loss.Step.Applied > 0;
        return isRemovedByCommand && TracedEvents.AreInSameGroup(server, loss.Node) && scene.StateOf(server).Has(loss.Entry);
    }

    // Whether the server has the lost value at the time of the wrong answer, or got it at some point after the loss. If the server is in
    // another group, an earlier time counts too, because a shard's new group gets the value before the old group removes it.
    private bool HasReceivedLostValue(EntryChange loss, string server)
    {
        bool isInOtherGroup = !TracedEvents.AreInSameGroup(server, loss.Node);
        var changes = Changes.Where(other => other.Node == server && (other.StepIndex > loss.StepIndex || isInOtherGroup));
        var states = changes.Select(other => other.After).Prepend(scene.StateOf(server));
        return states.Any(state => AreEqualIn(loss.Entry, loss.Before, state));
    }

    private static bool AreEqualIn(int entry, NodeState state, NodeState other) => !state.Differences(entry, other).Any();
}

/// <summary>A change of one entry of the key, made by one step of one node.</summary>
internal sealed record EntryChange(FieldHistory Fields, string Node, int Entry, int StepIndex)
{
    /// <summary>Whether the change removes the entry, or sets it back to a value that it has already had since the node last
    /// started.</summary>
    public bool IsLoss { get; init; }

    public FieldStep Step => Fields.Steps[StepIndex];

    public NodeState Before => Fields.StateBefore(StepIndex);

    public NodeState After => Fields.StateAfter(StepIndex);

    public bool IsRemoval => !After.Has(Entry);

    /// <summary>Whether the change is due to the start of a replicated state machine. Such a change is normal, because a machine is empty
    /// until it has been given its snapshot and its log.</summary>
    public bool IsRestartOfMachine => Fields.MainObjectOf(Entry).IsMachine && Step.IsStart;

    /// <summary>Identifies the command that caused the change by its group and log index, which are the same on all replicas. Without a
    /// log, each step counts as a command of its own.</summary>
    public (string Executor, int Number) Command => Step.Applied > 0 ? (TracedEvents.GroupOf(Node), Step.Applied) : (Node, StepIndex);
}
