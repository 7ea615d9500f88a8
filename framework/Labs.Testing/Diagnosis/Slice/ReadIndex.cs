using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the values that a turn has read, and the steps that had changed them.</summary>
internal sealed class ReadIndex(FailureScene scene)
{
    // A few such changes may be the bug.
    private const int IdleChangesMin = 5;
    private const int ChangesPerIdleChangeMax = 5;

    private readonly FieldHistory _fields = scene.Fields;
    private readonly ILookup<(string Node, TimeSpan At), FieldReads> _reads = scene.Fields.Log.Reads.ToLookup(one => (one.Node, one.At));
    private readonly Dictionary<(string Node, int Path), List<int>> _changes = [];

    private HashSet<string> RestlessShapes => field ??= FindRestlessShapes();

    /// <summary>Lists what a turn had read of earlier turns' values when it came to an event, the nearest read first.</summary>
    public List<FieldRead> Before(TraceEvent action, Turn turn)
    {
        // A change of state is noted at the turn's input, or before its other events. So it doesn't tell where in the turn it happened.
        bool hasPlace = action.Is(EventRoles.Output) || action.Event is EventKind.Throw or EventKind.Exit;
        if (hasPlace)
            return Of(turn, reads => reads.AfterEvent < action.Id);
        return turn.Moments is [.., int last] ? UpTo(last, turn) : Of(turn, _ => true);
    }

    /// <summary>Lists what a turn had read of earlier turns' values at the end of one of its steps, the nearest read first.</summary>
    public List<FieldRead> UpTo(int moment, Turn turn) => Of(turn, reads => reads.AfterStep < moment);

    /// <summary>Returns the value that a change has replaced, as if its turn had read it.</summary>
    public FieldRead Replaced(FieldChange change) => Read(change.Path, change.Before, isWhole: false);

    /// <summary>Whether a value explains nothing, because it is a time or a task, or changes even while nothing happens.</summary>
    public bool IsRestless(int path) =>
        _fields.Paths[path].IsTime || _fields.Paths[path].IsWait || RestlessShapes.Contains(_fields.ShapeOf(path));

    private List<FieldRead> Of(Turn turn, Func<FieldReads, bool> isEarlyEnough)
    {
        var ofTurn = _reads[(turn.Node, turn.At)].Where(reads => reads.AfterEvent >= (turn.Input?.Id ?? 0) && isEarlyEnough(reads));
        var all = NearestFirst([.. ofTurn])
            .Where(read => _fields.IsOfTestedLab(read.Path) && _fields.IsReadWhole(read.Path))
            .Distinct()
            .ToList();

        // Code that picks some items of a collection depends on the others only through their number.
        var containers = all.SelectMany(read => _fields.AncestryOf(read.Path).Skip(1)).ToHashSet();
        var found = all.Select(read => Read(read.Path, new NodeState(_fields, turn.Node, read.Moment), !containers.Contains(read.Path)));
        return [.. found.Where(read => read.Changes is not [.., int last] || !turn.Moments.Contains(last)).DistinctBy(read => read.Path)];
    }

    // The last reads before a save or a log line only copy values, so they come at the end.
    private IEnumerable<(int Path, int Moment)> NearestFirst(List<FieldReads> ofTurn)
    {
        var copying = ofTurn.FindAll(reads => scene.Index.Find(reads.AfterEvent + 1)?.Event is EventKind.Save or EventKind.Log);
        return PathsOf(ofTurn.Except(copying)).Reverse().Concat(PathsOf(copying));

        static IEnumerable<(int, int)> PathsOf(IEnumerable<FieldReads> groups) =>
            groups.SelectMany(reads => reads.Paths, (reads, path) => (path, reads.AfterStep));
    }

    private FieldRead Read(int path, NodeState state, bool isWhole)
    {
        if (!_changes.ContainsKey((state.Node, path)))
            _changes[(state.Node, path)] = _fields.ChangesOf(state.Node, path).FindAll(moment => ChangesMoreThanTimes(moment, path));
        var earlier = _changes[(state.Node, path)].TakeWhile(moment => moment <= state.Moment);
        return new FieldRead(path, state, [.. earlier.Where(moment => isWhole || _fields.Steps[moment].Changes.ContainsKey(path))]);
    }

    private bool ChangesMoreThanTimes(int moment, int path) =>
        _fields.Steps[moment].Changes.Keys.Any(part => !_fields.Paths[part].IsTime && _fields.AncestryOf(part).Contains(path));

    // Such a value often changes in calls that only repeat the previous one. A counter of heartbeats is an example.
    private HashSet<string> FindRestlessShapes()
    {
        var idle = scene.Index.Repeated.Select(scene.Index.Find).OfType<TraceEvent>().Select(one => (one.Node, one.At)).ToHashSet();
        var changes = _fields.Steps
            .SelectMany(step => step.Changes.Keys, (step, path) => (Path: path, IsIdle: idle.Contains((step.Node, step.At))));
        var shapes = changes.GroupBy(change => change.Path).GroupBy(ofPath => _fields.ShapeOf(ofPath.Key));
        HashSet<string> restless = [];
        foreach (var shape in shapes)
        {
            int all = shape.Sum(ofPath => ofPath.Count());
            int whileIdle = shape.Sum(ofPath => ofPath.Count(change => change.IsIdle));
            if (whileIdle >= IdleChangesMin && all <= ChangesPerIdleChangeMax * whileIdle)
                restless.Add(shape.Key);
        }

        return restless;
    }
}

/// <summary>A value that a turn has relied on.</summary>
/// <param name="Path">Its path.</param>
/// <param name="State">The node's fields when the step that read it began.</param>
/// <param name="Changes">The moments of its earlier changes, oldest first.</param>
internal sealed record FieldRead(int Path, NodeState State, IReadOnlyList<int> Changes);
