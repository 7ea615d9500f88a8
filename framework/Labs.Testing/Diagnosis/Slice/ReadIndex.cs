using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Looks up which field values a node's code had read at some point, and which earlier changes had produced them, so that a
/// failure can be traced back through its data.</summary>
/// <remarks>
/// <para>Only values that a <i>turn</i> (a node's handling of one input) inherits from earlier turns count as its reads. If a handler reads
/// <c>_term</c>, sets <c>_votedFor</c>, reads <c>_votedFor</c> and replies, its only read is <c>_term</c>. Also omitted are the fields of a
/// lab that this lab builds on, and collections that were recorded only in part. Each list starts with the read that most likely decided
/// what the code did.</para>
/// <para>A <i>path</i> is a number that identifies a field or anything nested in it, and a <i>step</i> is a recorded set of changes within
/// a turn. The run records reads in batches (<see cref="FieldReads"/>). A batch is placed in time by the ID of the last event before it
/// (<c>AfterEvent</c>), and by the index of the last step before it (<c>AfterStep</c>).</para>
/// </remarks>
internal sealed class ReadIndex(RunIndex index, FieldHistory fields)
{
    private readonly Dictionary<(string Node, int Path), List<int>> _changesCache = [];
    private readonly ILookup<(string Node, TimeSpan At), FieldReads> _batches = fields.Log.Reads.ToLookup(batch => (batch.Node, batch.At));

    /// <summary>Lists what a turn had read before one of its events.</summary>
    public List<FieldRead> BeforeEvent(TraceEvent action, InputTurn turn)
    {
        // Outputs (such as sends and saves), throws and returns are recorded at the moment when they happen, so they can be ordered against
        // the reads. Other events, such as a change of role, are attached to the turn's input or placed before its other events. For those,
        // take the reads up to the turn's last change of a field.
        bool hasPlaceInTurn = action.HasRole(EventRoles.Output) || action.Event is EventKind.Throw or EventKind.Exit;
        if (hasPlaceInTurn)
            return ReadsOf(turn, batch => batch.AfterEvent < action.Id);
        return turn.StepIndexes is [.., int last] ? UpToStep(last, turn) : ReadsOf(turn, _ => true);
    }

    /// <summary>Lists what a turn had read by the end of one of its steps.</summary>
    public List<FieldRead> UpToStep(int stepIndex, InputTurn turn) => ReadsOf(turn, batch => batch.AfterStep < stepIndex);

    /// <summary>Returns the value that a change overwrote, as if the change's turn had read it.</summary>
    public FieldRead OverwrittenValueOf(FieldChange change) => ReadWithoutParts(change.Path, change.Before);

    private List<FieldRead> ReadsOf(InputTurn turn, Predicate<FieldReads> isEarlyEnough)
    {
        // A node can have several turns at one instant, so skip the batches from before this turn's input.
        var batches = _batches[(turn.Node, turn.At)].Where(batch => batch.AfterEvent >= (turn.Input?.Id ?? 0) && isEarlyEnough(batch));
        var recorded = MostDecisiveFirst([.. batches])
            .Where(read => fields.IsOfTestedLab(read.Path) && fields.IsAlwaysRecorded(read.Path))
            .Distinct()
            .ToList();

        // Code that reads both _log and _log[3] depends on the list's length and on that item, but not on changes inside the other items.
        // So find the paths that contain another read. AncestryOf begins with the path itself, hence the Skip.
        var containers = recorded.SelectMany(read => fields.AncestryOf(read.Path).Skip(1)).ToHashSet();
        var reads = recorded.Select(read =>
            containers.Contains(read.Path) ? ReadWithoutParts(read.Path, read.State) : ReadWithParts(read.Path, read.State));
        return [.. reads.Where(read => !IsSetByTurn(read)).DistinctBy(read => read.Path)];

        bool IsSetByTurn(FieldRead read) => read.Changes is [.., int last] && turn.StepIndexes.Contains(last);
    }

    // The latest read has usually decided, so reverse the order. But a batch just before a save or a log line only copies values out, so
    // such batches go to the end.
    private IEnumerable<(int Path, NodeState State)> MostDecisiveFirst(List<FieldReads> batches)
    {
        var copyingBatches = batches.FindAll(batch => index.Find(batch.AfterEvent + 1)?.Event is EventKind.Save or EventKind.Log);
        return batches.Except(copyingBatches).SelectMany(ReadsIn).Reverse().Concat(copyingBatches.SelectMany(ReadsIn));

        IEnumerable<(int, NodeState)> ReadsIn(FieldReads batch) =>
            batch.Paths.Select(path => (path, new NodeState(fields, batch.Node, batch.AfterStep)));
    }

    // Makes a read that depends on every change inside the value, such as in one of its items.
    private FieldRead ReadWithParts(int path, NodeState state) => new(path, state, [.. ChangesUpTo(state, path)]);

    // Makes a read that depends only on changes of the path's own recorded text. For a collection, that text is its number of items.
    private FieldRead ReadWithoutParts(int path, NodeState state) =>
        new(path, state, [.. ChangesUpTo(state, path).Where(stepIndex => fields.Steps[stepIndex].Changes.ContainsKey(path))]);

    // Lists the steps, up to a state, that changed a path or anything inside it. Steps that changed only times there are left out.
    private IEnumerable<int> ChangesUpTo(NodeState state, int path)
    {
        var key = (state.Node, path);
        if (!_changesCache.ContainsKey(key))
            _changesCache[key] = fields.StepsThatChange(state.Node, path).FindAll(stepIndex => ChangesMoreThanTimes(stepIndex, path));
        return _changesCache[key].TakeWhile(stepIndex => stepIndex <= state.StepIndex);
    }

    private bool ChangesMoreThanTimes(int stepIndex, int path) =>
        fields.Steps[stepIndex].Changes.Keys.Any(part => !fields.Paths[part].IsTime && fields.AncestryOf(part).Contains(path));
}

/// <summary>A value that a turn has read, with its history.</summary>
/// <param name="State">The node's fields at the start of the step that read the value.</param>
/// <param name="Changes">The indexes of the steps that had changed the value by then, oldest first.</param>
internal sealed record FieldRead(int Path, NodeState State, IReadOnlyList<int> Changes);
