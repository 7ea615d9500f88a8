using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the values that a turn has read, and the steps that had changed them.</summary>
/// <remarks>The run records reads in batches. Each batch has the number of the last event before it, <c>AfterEvent</c>, and the
/// <see cref="FieldHistory">stepIndex</see> of the last step before it, <c>AfterStep</c>. A value that the turn has set itself is left out,
/// and so is one of a lower lab, or of a collection that was recorded only in part.</remarks>
internal sealed class ReadIndex(FailureScene scene)
{
    // A member is noise if it has at least five changes in repeated calls, and if these are at least a fifth of all its changes. Fewer
    // such changes may be the bug.
    private const int IdleChangesMin = 5;
    private const int ChangesPerIdleChangeMax = 5;

    private readonly FieldHistory _fields = scene.Fields;
    private readonly Dictionary<(string Node, int Path), List<int>> _changes = [];

    private readonly ILookup<(string Node, TimeSpan At), FieldReads> _batches =
        scene.Fields.Log.Reads.ToLookup(batch => (batch.Node, batch.At));

    private HashSet<string> NoisyMembers => field ??= FindNoisyMembers();

    /// <summary>Lists what a turn had read when it came to an event, the nearest read first.</summary>
    public List<FieldRead> BeforeEvent(TraceEvent action, Turn turn)
    {
        // A change of state is noted at the turn's input, or before its other events. So it doesn't tell where in the turn it happened.
        bool hasPlaceInTurn = action.Is(EventRoles.Output) || action.Event is EventKind.Throw or EventKind.Exit;
        if (hasPlaceInTurn)
            return ReadsOf(turn, batch => batch.AfterEvent < action.Id);
        return turn.StepIndexes is [.., int last] ? UpToStep(last, turn) : ReadsOf(turn, _ => true);
    }

    /// <summary>Lists what a turn had read by the end of one of its steps, the nearest read first.</summary>
    public List<FieldRead> UpToStep(int stepIndex, Turn turn) => ReadsOf(turn, batch => batch.AfterStep < stepIndex);

    /// <summary>Returns the value that a change has replaced, as if its turn had read it.</summary>
    public FieldRead Replaced(FieldChange change) => WithHistory(change.Path, change.Before, dependsOnParts: false);

    /// <summary>Whether a value explains nothing, because it is a time or a task, or changes even while nothing happens.</summary>
    public bool IsNoise(int path) =>
        _fields.Paths[path].IsTime || _fields.Paths[path].IsWait || NoisyMembers.Contains(_fields.ShapeOf(path));

    private List<FieldRead> ReadsOf(Turn turn, Func<FieldReads, bool> isEarlyEnough)
    {
        var batches = _batches[(turn.Node, turn.At)].Where(batch => batch.AfterEvent >= (turn.Input?.Id ?? 0) && isEarlyEnough(batch));
        var recorded = NearestFirst([.. batches])
            .Where(read => _fields.IsOfTestedLab(read.Path) && _fields.IsReadWhole(read.Path))
            .Distinct()
            .ToList();

        // Code that picks some items of a collection depends on the others only through their number.
        var pickedFrom = recorded.SelectMany(read => _fields.AncestryOf(read.Path).Skip(1)).ToHashSet();
        var reads = recorded.Select(read =>
            WithHistory(read.Path, new NodeState(_fields, turn.Node, read.StepIndex), dependsOnParts: !pickedFrom.Contains(read.Path)));
        return [.. reads.Where(read => !IsSetByTurn(read)).DistinctBy(read => read.Path)];

        bool IsSetByTurn(FieldRead read) => read.Changes is [.., int last] && turn.StepIndexes.Contains(last);
    }

    // The latest read is the nearest. But the batch just before a save or a log line only copies values, so it comes at the end.
    private IEnumerable<(int Path, int StepIndex)> NearestFirst(List<FieldReads> batches)
    {
        var copying = batches.FindAll(batch => scene.Index.Find(batch.AfterEvent + 1)?.Event is EventKind.Save or EventKind.Log);
        return PathsOf(batches.Except(copying)).Reverse().Concat(PathsOf(copying));

        static IEnumerable<(int, int)> PathsOf(IEnumerable<FieldReads> chosen) =>
            chosen.SelectMany(batch => batch.Paths, (batch, path) => (path, batch.AfterStep));
    }

    // Adds the earlier changes to a value. A change inside it, such as that of one item, counts only if the read depends on its parts.
    private FieldRead WithHistory(int path, NodeState state, bool dependsOnParts)
    {
        var key = (state.Node, path);
        if (!_changes.ContainsKey(key))
            _changes[key] = _fields.ChangesOf(state.Node, path).FindAll(stepIndex => ChangesMoreThanTimes(stepIndex, path));
        var earlier = _changes[key].TakeWhile(stepIndex => stepIndex <= state.StepIndex);
        return new FieldRead(path, state, [.. earlier.Where(stepIndex => dependsOnParts || _fields.Steps[stepIndex].Changes.ContainsKey(path))]);
    }

    private bool ChangesMoreThanTimes(int stepIndex, int path) =>
        _fields.Steps[stepIndex].Changes.Keys.Any(part => !_fields.Paths[part].IsTime && _fields.AncestryOf(part).Contains(path));

    // A change is idle if it happens in a call that only repeats the previous one, as that of a counter of heartbeats does. ShapeOf
    // gives _peers[0].Count and _peers[1].Count the same name, so they count as one member.
    private HashSet<string> FindNoisyMembers()
    {
        var repeatedEvents = scene.Index.Repeated.Select(scene.Index.Find).OfType<TraceEvent>();
        var idleInstants = repeatedEvents.Select(happened => (happened.Node, happened.At)).ToHashSet();
        var changes = _fields.Steps
            .SelectMany(step => step.Changes.Keys, (step, path) => (Path: path, IsIdle: idleInstants.Contains((step.Node, step.At))));
        HashSet<string> noisy = [];
        foreach (var member in changes.GroupBy(change => change.Path).GroupBy(ofPath => _fields.ShapeOf(ofPath.Key)))
        {
            int all = member.Sum(ofPath => ofPath.Count());
            int idle = member.Sum(ofPath => ofPath.Count(change => change.IsIdle));
            if (idle >= IdleChangesMin && all <= ChangesPerIdleChangeMax * idle)
                noisy.Add(member.Key);
        }

        return noisy;
    }
}

/// <summary>A value that a turn has relied on.</summary>
/// <param name="State">The node's fields when the step that read it began.</param>
/// <param name="Changes">The indexes of the steps that had changed it, oldest first.</param>
internal sealed record FieldRead(int Path, NodeState State, IReadOnlyList<int> Changes);
