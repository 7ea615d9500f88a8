using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Answers "which fields had this code read so far, and which earlier changes had set them?", so that a failure can be traced back
/// through its data.</summary>
/// <remarks>
/// <para>A <i>turn</i> is a node's handling of one input. It runs in <i>steps</i>, each an uninterrupted stretch of code. The run records
/// reads in <i>batches</i>, and a batch ends at each trace event and at the end of a step. A batch knows only the last event and the last
/// step before it. Here is one turn:</para>
/// <code>
///                                                batch  AfterEvent  AfterStep
/// event 40: a request arrives
/// step 7:   reads _term, sets _votedFor          A      40          6
///           event 41: sends a message
///           reads _log                           B      41          6
/// step 8:   reads _votedFor and _id, sets _done  C      41          7
///           event 42: replies
/// </code>
/// <para><see cref="BeforeEvent"/> selects A for event 41, and all three batches for event 42. <see cref="UpToStep"/> selects A and B for
/// step 7. The result for event 42 is <c>_id</c>, <c>_log</c>, <c>_term</c>. The latest read comes first, because it has usually decided
/// what the code did. <c>_votedFor</c> is left out, because the turn set it itself, so it leads to no earlier turn.</para>
/// <para>Reports have room for only the first few reads, so the order matters. Check a change with <c>SliceTests</c>.</para>
/// </remarks>
internal sealed class ReadIndex(RunIndex index, FieldHistory fields)
{
    private readonly Dictionary<(string Node, int Path), List<int>> _changesCache = [];
    private readonly ILookup<(string Node, TimeSpan At), FieldReads> _batches = fields.Log.Reads.ToLookup(batch => (batch.Node, batch.At));

    /// <summary>Lists what a turn had read before one of its events.</summary>
    public List<FieldRead> BeforeEvent(TraceEvent action, InputTurn turn)
    {
        // The ID of an output (such as a send or a save), a throw or a return tells exactly which reads came before it. Other events, such
        // as a change of role, may be listed before the code that caused them. For those, take the reads up to the turn's last step or, if
        // the turn changed no field, all its reads.
        bool hasExactPosition = action.HasRole(EventRoles.Output) || action.Event is EventKind.Throw or EventKind.Exit;
        if (hasExactPosition)
            return ReadsOf(turn, batch => batch.AfterEvent < action.Id);
        return turn.StepIndexes is [.., int last] ? UpToStep(last, turn) : ReadsOf(turn, _ => true);
    }

    /// <summary>Lists what a turn had read by the end of one of its steps.</summary>
    public List<FieldRead> UpToStep(int stepIndex, InputTurn turn) => ReadsOf(turn, batch => batch.AfterStep < stepIndex);

    /// <summary>Returns the value that a change overwrote, as if the change's turn had read it.</summary>
    public FieldRead OverwrittenValueOf(FieldChange change) => MakeShallowRead(change.Path, change.Before);

    private List<FieldRead> ReadsOf(InputTurn turn, Predicate<FieldReads> isEarlyEnough)
    {
        // A node can have several turns at one instant, and a batch doesn't name its turn. So skip the batches from before this turn's
        // input. A turn without an input, such as a timer's, skips none. The only upper bound is isEarlyEnough: if it accepts everything,
        // the reads of later turns at this instant are included.
        var batches = _batches[(turn.Node, turn.At)].Where(batch => batch.AfterEvent >= (turn.Input?.Id ?? 0) && isEarlyEnough(batch));
        // Leave out the fields of an earlier lab that this lab builds on, and collections that were recorded only in part. Distinct merges
        // the reads of one path in one step, because NodeState compares by value.
        var recorded = MostDecisiveFirst([.. batches])
            .Where(read => fields.IsOfTestedLab(read.Path) && fields.IsAlwaysRecorded(read.Path))
            .Distinct()
            .ToList();

        // Code that reads both _log and _log[3] depends on the list's length and on that item, but not on changes inside the other items.
        // So find the paths that contain another read. AncestryOf begins with the path itself, hence the Skip.
        var containers = recorded.SelectMany(read => fields.AncestryOf(read.Path).Skip(1)).ToHashSet();
        var reads = recorded.Select(read =>
            containers.Contains(read.Path) ? MakeShallowRead(read.Path, read.State) : MakeDeepRead(read.Path, read.State));
        // If several steps read a path, keep the first read in the list, which is the most decisive.
        return [.. reads.Where(read => !IsSetByTurn(read)).DistinctBy(read => read.Path)];

        bool IsSetByTurn(FieldRead read) => read.Changes is [.., int last] && turn.StepIndexes.Contains(last);
    }

    // Puts the latest read first. The exception is a batch just before a save or a log line. It only copies values out and decides nothing,
    // so such batches go to the end, in their recorded order.
    private IEnumerable<(int Path, NodeState State)> MostDecisiveFirst(List<FieldReads> batches)
    {
        var copyingBatches = batches.FindAll(batch => index.Find(batch.AfterEvent + 1)?.Event is EventKind.Save or EventKind.Log);
        return batches.Except(copyingBatches).SelectMany(ReadsIn).Reverse().Concat(copyingBatches.SelectMany(ReadsIn));

        IEnumerable<(int, NodeState)> ReadsIn(FieldReads batch) =>
            batch.Paths.Select(path => (path, new NodeState(fields, batch.Node, batch.AfterStep)));
    }

    // Makes a read that depends on every change inside the value, such as in one of its items.
    private FieldRead MakeDeepRead(int path, NodeState state) => new(path, state, [.. ChangesUpTo(state, path)]);

    // Makes a read that depends only on changes of the path's own recorded text. For a collection, that text is its number of items.
    private FieldRead MakeShallowRead(int path, NodeState state) =>
        new(path, state, [.. ChangesUpTo(state, path).Where(stepIndex => fields.Steps[stepIndex].Changes.ContainsKey(path))]);

    // Lists the steps, up to a state, that changed a path or anything inside it. A step that changed only timestamps or durations there is
    // left out. Those change constantly, and would hide the step that last set the real data.
    private IEnumerable<int> ChangesUpTo(NodeState state, int path)
    {
        var key = (state.Node, path);
        if (!_changesCache.ContainsKey(key))
            _changesCache[key] = fields.StepsThatChange(state.Node, path).FindAll(stepIndex => ChangesNonTimeValue(stepIndex, path));
        return _changesCache[key].TakeWhile(stepIndex => stepIndex <= state.StepIndex);
    }

    private bool ChangesNonTimeValue(int stepIndex, int path) =>
        fields.Steps[stepIndex].Changes.Keys.Any(part => !fields.Paths[part].IsTime && fields.AncestryOf(part).Contains(path));
}

/// <summary>A value that a turn has read, with its history.</summary>
/// <param name="Path">The number that identifies the value: a field, or something nested in it, such as <c>_log[3]</c>.</param>
/// <param name="State">The node's fields at the start of the step that read the value.</param>
/// <param name="Changes">The indexes of the steps that had changed the value by then, oldest first.</param>
internal sealed record FieldRead(int Path, NodeState State, IReadOnlyList<int> Changes);
