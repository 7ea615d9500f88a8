using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the values that a turn has read, and the steps that had changed them.</summary>
/// <remarks>
/// <para>For example, a handler reads <c>_term</c>, sets <c>_votedFor</c>, reads that field, and replies. The reads before its reply are
/// only <c>_term</c>, because a value that the turn has set itself is left out. So is one of a lower lab, or of a collection that was
/// recorded only in part. The read that most likely has decided comes first.</para>
/// <para>The run records reads in batches, <see cref="FieldReads"/>. Each batch names the last event and the last step before it.</para>
/// </remarks>
internal sealed class ReadIndex(RunIndex index, FieldHistory fields)
{
    private readonly Dictionary<(string Node, int Path), List<int>> _knownChanges = [];
    private readonly ILookup<(string Node, TimeSpan At), FieldReads> _batches = fields.Log.Reads.ToLookup(batch => (batch.Node, batch.At));

    /// <summary>Lists what a turn had read when it came to an event.</summary>
    public List<FieldRead> BeforeEvent(TraceEvent action, Turn turn)
    {
        // A change of state is noted at the turn's input, or before its other events. So it doesn't tell where in the turn it happened.
        bool hasPlaceInTurn = action.Is(EventRoles.Output) || action.Event is EventKind.Throw or EventKind.Exit;
        if (hasPlaceInTurn)
            return ReadsOf(turn, batch => batch.AfterEvent < action.Id);
        return turn.StepIndexes is [.., int last] ? UpToStep(last, turn) : ReadsOf(turn, _ => true);
    }

    /// <summary>Lists what a turn had read by the end of one of its steps.</summary>
    public List<FieldRead> UpToStep(int stepIndex, Turn turn) => ReadsOf(turn, batch => batch.AfterStep < stepIndex);

    /// <summary>Returns the value that a change has replaced, as if its turn had read it.</summary>
    public FieldRead Replaced(FieldChange change) => ReadWithoutParts(change.Path, change.Before);

    private List<FieldRead> ReadsOf(Turn turn, Predicate<FieldReads> isEarlyEnough)
    {
        var batches = _batches[(turn.Node, turn.At)].Where(batch => batch.AfterEvent >= (turn.Input?.Id ?? 0) && isEarlyEnough(batch));
        var recorded = MostDecisiveFirst([.. batches])
            .Where(read => fields.IsOfTestedLab(read.Path) && fields.IsReadWhole(read.Path))
            .Distinct()
            .ToList();

        // Code that reads _log and _log[3] depends on the other items only through their number.
        var containers = recorded.SelectMany(read => fields.AncestryOf(read.Path).Skip(1)).ToHashSet();
        var reads = recorded.Select(read =>
            containers.Contains(read.Path) ? ReadWithoutParts(read.Path, read.State) : ReadWithParts(read.Path, read.State));
        return [.. reads.Where(read => !IsSetByTurn(read)).DistinctBy(read => read.Path)];

        bool IsSetByTurn(FieldRead read) => read.Changes is [.., int last] && turn.StepIndexes.Contains(last);
    }

    // The latest read has usually decided. But the batch just before a save or a log line only copies values, so it comes at the end.
    private IEnumerable<(int Path, NodeState State)> MostDecisiveFirst(List<FieldReads> batches)
    {
        var copying = batches.FindAll(batch => index.Find(batch.AfterEvent + 1)?.Event is EventKind.Save or EventKind.Log);
        return batches.Except(copying).SelectMany(ReadsIn).Reverse().Concat(copying.SelectMany(ReadsIn));

        IEnumerable<(int, NodeState)> ReadsIn(FieldReads batch) =>
            batch.Paths.Select(path => (path, new NodeState(fields, batch.Node, batch.AfterStep)));
    }

    // A change inside the value, such as that of one item, counts as a change of the value.
    private FieldRead ReadWithParts(int path, NodeState state) => new(path, state, [.. ChangesUpTo(state, path)]);

    private FieldRead ReadWithoutParts(int path, NodeState state) =>
        new(path, state, [.. ChangesUpTo(state, path).Where(stepIndex => fields.Steps[stepIndex].Changes.ContainsKey(path))]);

    private IEnumerable<int> ChangesUpTo(NodeState state, int path)
    {
        var key = (state.Node, path);
        if (!_knownChanges.ContainsKey(key))
            _knownChanges[key] = fields.ChangesOf(state.Node, path).FindAll(stepIndex => ChangesMoreThanTimes(stepIndex, path));
        return _knownChanges[key].TakeWhile(stepIndex => stepIndex <= state.StepIndex);
    }

    private bool ChangesMoreThanTimes(int stepIndex, int path) =>
        fields.Steps[stepIndex].Changes.Keys.Any(part => !fields.Paths[part].IsTime && fields.AncestryOf(part).Contains(path));
}

/// <summary>A value that a turn has relied on.</summary>
/// <param name="State">The node's fields when the step that read it began.</param>
/// <param name="Changes">The indexes of the steps that had changed it, oldest first.</param>
internal sealed record FieldRead(int Path, NodeState State, IReadOnlyList<int> Changes);
