using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the moment at which a server lost a key's value, so that a failure report can explain why a client got a wrong
/// answer.</summary>
/// <remarks>
/// <para>For example, a get of "k" returns "a" instead of "b". The recording of the server's fields shows:</para>
/// <code>
/// 1.0 s  _table["k"]: absent -> "a"
/// 2.0 s  _table["k"]: "a" -> "b"
/// 3.0 s  _table["k"]: "b" -> "a"     a late duplicate of the first put
/// </code>
/// <para><c>_table["k"]</c> is an <i>entry</i>: the key's item in one of the student's collections. The third change is a <i>loss</i>: a
/// change that removes an entry or sets it back to an older value. <see cref="LastLoss"/> finds it in three stages:</para>
/// <para>1. <see cref="Changes"/> lists the changes of the key's entries on all nodes, and flags the losses.</para>
/// <para>2. <see cref="OncePerCommand"/> drops the repetitions that replication causes.</para>
/// <para>3. <see cref="IsRecent"/> and <see cref="IsHarmless"/> drop the losses that correct code has, too, as when it releases a
/// lock.</para>
/// <para>Stage 3 is heuristic, and excusing fewer losses can make a report blame correct code. After a change, run <c>KeyFactTests</c> and
/// <c>RestartMarkTests</c>, and the benchmark that <see cref="Ranking"/> describes.</para>
/// </remarks>
/// <param name="upTo">The event after which changes are ignored. It is usually the wrong answer. <c>scene.StateOf</c> always gives a node's
/// fields at the wrong answer, whatever this event is.</param>
internal sealed class KeyTrail(FailureScene scene, TraceEvent upTo)
{
    // Keeps a row of the report short if many collections hold the key.
    public const int EntriesPerRowMax = 2;

    // Only this many of an entry's last changes on a node are examined, so a return to an even older value goes unnoticed.
    private const int ChangesPerEntryMax = 200;

    // How often the key may change after a loss, on the server that answered, before the loss counts as unrelated.
    private const int LaterChangesMax = 3;

    // A length limit that never abbreviates a value, but leaves room for arithmetic without overflow.
    private const int UnlimitedLength = int.MaxValue / 4;

    private readonly FieldHistory _fields = scene.Fields;

    /// <summary>The key's entries, as indexes into <see cref="FieldHistory.Paths"/>.</summary>
    /// <remarks>Collections that were too large to record in full are left out, because their items seem to come and go.</remarks>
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
        // Restored is the log index of the node's last snapshot (0 if none). The change came from that snapshot if the log index that the
        // node has reached (Applied) is no higher.
        bool isBySnapshot = change.Step.Restored != 0 && change.Step.Restored >= change.Step.Applied;
        if (change.IsLoss || !isBySnapshot)
            return change;
        var inGroup = Changes.Where(other => other.Entry == change.Entry && TracedEvents.AreInSameGroup(other.Node, change.Node));
        return inGroup.FirstOrDefault(other => AreEqualIn(change.Entry, change.After, other.After)) ?? change;
    }

    /// <summary>Returns the row of the step that has made a change, with details such as <c>_table["k"]: "ab" -> "aba"</c>.</summary>
    public Evidence RowOf(EntryChange change)
    {
        // A loss comes first, so that it is never left out.
        var ofStep = Changes.Where(other => other.StepIndex == change.StepIndex).DefaultIfEmpty(change)
            .OrderByDescending(other => change.IsLoss && other.Entry == change.Entry).Take(EntriesPerRowMax).ToList();
        var details = ofStep.Select(other => new FieldChange(other.Entry, other.Before, other.After).ToString());
        // RowOfStep says which command or message made the step run, and points to the line that set the first listed entry.
        var row = new TurnRows(scene).RowOfStep(change.StepIndex, details, ofStep.ConvertAll(other => other.Entry));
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

    private bool IsHarmless(EntryChange loss)
    {
        // If it is unknown which server answered, assume that it was the node of the loss.
        string replier = ReplyingServer ?? loss.Node;
        return IsKeptInAnotherCollection(loss) || HasKeyReturned(loss, replier) || HasReceivedLostValue(loss, replier)
            || IsHarmlessRestart(loss, replier);
    }

    // Whether the loss is due to a restart, and is harmless for one of three reasons:
    // - The restarted node is not the replier, and some node still has the value.
    // - Nobody can have seen the lost write. The entry is back to what it was at the node's last output, such as a reply, before the crash
    //   (LastRevealedState).
    // - The node can rebuild the write by replaying its log.
    private bool IsHarmlessRestart(EntryChange loss, string replier)
    {
        if (Restart.FindInStep(scene, loss.StepIndex) is not { } restart)
            return false;
        // A NodeState is only a node and a point in time, so replacing Node gives each node's fields just after the loss.
        var allNodes = _fields.Nodes.Select(node => loss.After with { Node = node });
        bool isKeptByOthers = loss.Node != replier && allNodes.Any(other => AreEqualIn(loss.Entry, loss.Before, other));
        // CanRebuild looks for the value of the contradicted write in the node's other fields, such as its log. Operation is not null here,
        // because without it there would be no key, and so no loss.
        string? writtenValue = OperationLocator.WriteBefore(scene.Index, scene.Operation!)?.Begin.Operation?.Value;
        return isKeptByOthers || AreEqualIn(loss.Entry, restart.LastRevealedState, loss.After)
            || restart.CanRebuild(loss.Entry, writtenValue);
    }

    // Whether the node still has the key in some collection. A key may leave _locks, for example, and keep its value in _values.
    private bool IsKeptInAnotherCollection(EntryChange loss) => loss.IsRemoval && Entries.Exists(loss.After.Has);

    // Whether a command of the log removed the key in the replier's own replica group, but the replier has the key again when it answers.
    // That happens if a shard moves to another group and back.
    private bool HasKeyReturned(EntryChange loss, string replier)
    {
        bool isRemovedByCommand = loss.IsRemoval && loss.Step.Applied > 0;
        return isRemovedByCommand && TracedEvents.AreInSameGroup(replier, loss.Node) && scene.StateOf(replier).Has(loss.Entry);
    }

    // Whether the replier has the lost value when it answers, or got it at some point after the loss. If the replier is in another group,
    // an earlier time counts too, because a shard's new group gets the value before the old group removes it.
    private bool HasReceivedLostValue(EntryChange loss, string replier)
    {
        bool isInOtherGroup = !TracedEvents.AreInSameGroup(replier, loss.Node);
        var changes = Changes.Where(other => other.Node == replier && (other.StepIndex > loss.StepIndex || isInOtherGroup));
        var states = changes.Select(other => other.After).Prepend(scene.StateOf(replier));
        return states.Any(state => AreEqualIn(loss.Entry, loss.Before, state));
    }

    private static bool AreEqualIn(int entry, NodeState state, NodeState other) => !state.Differences(entry, other).Any();
}

/// <summary>A change of one entry of the key on one node.</summary>
/// <param name="StepIndex">Identifies the <i>step</i> that made the change: one uninterrupted stretch of the node's code, such as a handler
/// up to its next await. The steps of all nodes are numbered in one sequence.</param>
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
