using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Goes back from some events to the steps that they depend on: to the step that has set each value that was read, and to the
/// sender of each message.</summary>
internal sealed class BackwardSlice(FailureScene scene, ReadIndex reads)
{
    private const int DistanceMax = 3;

    // These limit the work in a run with a large state.
    private const int PointsOfDistanceMax = 40;
    private const int ReadsOfPointMax = 60;
    private const int ChangesOfReadMax = 50;

    private readonly FieldHistory _fields = scene.Fields;
    private readonly SuspicionRule _rule = new(scene);

    /// <summary>Lists the steps behind some events: the suspicious ones first, then the near ones, then the late ones.</summary>
    /// <param name="actions">The events, the most important one first. Each of the others counts as one read or message further
    /// away.</param>
    public List<SliceStep> Behind(IReadOnlyList<TraceEvent> actions)
    {
        if (!_fields.IsWhole)
            return [];
        List<Point> points = [PointAt(actions[0])];
        List<Dependency> dependencies = [.. LossesReplacedBy(points[0].Turn)];
        HashSet<int> followed = [];
        for (int distance = 1; distance <= DistanceMax; distance++)
        {
            var found = points.SelectMany(point => DependenciesOf(point, distance)).ToList();
            dependencies.AddRange(found);

            var others = distance == 1 ? actions.Skip(1) : [];
            var senders = points.Select(point => point.Turn.Sending(scene.Index)).OfType<TraceEvent>();
            var setters = found.Select(dependency => dependency.StepIndex).Except(followed).ToList();
            followed.UnionWith(setters);
            points = [.. others.Concat(senders).Select(PointAt).Concat(setters.Select(PointAt)).Take(PointsOfDistanceMax)];
        }

        var steps = dependencies.GroupBy(dependency => dependency.StepIndex, ToStep);
        var nearestFirst = steps.OrderBy(step => step.Suspicion).ThenBy(step => step.Distance);
        return [.. nearestFirst.ThenBy(SetsOnlyFlags).ThenByDescending(step => step.StepIndex)];
    }

    private bool SetsOnlyFlags(SliceStep step) =>
        step.Paths.All(path => new FieldChange(path, _fields.Before(step.StepIndex), _fields.After(step.StepIndex)).IsFlag);

    // A step is shown for its strongest reason, with all the paths that have this reason.
    private static SliceStep ToStep(int stepIndex, IEnumerable<Dependency> dependencies)
    {
        var ordered = dependencies.OrderBy(dependency => dependency.Suspicion).ThenBy(dependency => dependency.Distance).ToList();
        var best = ordered[0];
        var paths = ordered.Where(dependency => dependency.Suspicion == best.Suspicion).Select(dependency => dependency.Path);
        return new SliceStep(stepIndex, [.. paths.Distinct()], best.Suspicion, best.Distance);
    }

    private Point PointAt(TraceEvent action)
    {
        var turn = scene.Turns.Of(action);
        return new Point(turn, reads.BeforeEvent(action, turn));
    }

    private Point PointAt(int stepIndex)
    {
        var turn = scene.Turns.At(stepIndex);
        return new Point(turn, reads.UpToStep(stepIndex, turn));
    }

    private IEnumerable<Dependency> DependenciesOf(Point point, int distance)
    {
        var read = point.Reads.Where(one => !reads.IsNoise(one.Path)).Take(ReadsOfPointMax).ToList();
        var lastChanges = read.Select(one => LastChangeOf(one, distance));
        var setbacks = read.Select(one => LastingSetbackOf(one, distance));
        return lastChanges.Concat(setbacks).OfType<Dependency>();
    }

    // The failing turn may set a value a second time, because a restart has lost the first one.
    private IEnumerable<Dependency> LossesReplacedBy(Turn turn)
    {
        if (_rule.HasNewRole(turn))
            return [];
        var replaced = FieldChange.In(turn, _fields).Where(change => !reads.IsNoise(change.Path)).Take(ReadsOfPointMax);
        var lastChanges = replaced.Select(change => LastChangeOf(reads.Replaced(change), distance: 1)).OfType<Dependency>();
        return lastChanges.Where(dependency => dependency.Suspicion == Suspicion.LostInRestart);
    }

    // A start matters only if it has lost the value.
    private Dependency? LastChangeOf(FieldRead read, int distance)
    {
        if (read.Changes is not [.., int last])
            return null;
        var suspicion = _rule.Judge(last, read.Path);
        return _fields.Steps[last].IsStart && suspicion == Suspicion.None ? null : new Dependency(last, read.Path, suspicion, distance);
    }

    // A number or a collection may have grown since it fell, and still be smaller than it was.
    private Dependency? LastingSetbackOf(FieldRead read, int distance)
    {
        if (SizeOf(read.State, read.Path) is not { } size)
            return null;
        int fall = read.Changes.TakeLast(ChangesOfReadMax).LastOrDefault(stepIndex => SizeOf(_fields.Before(stepIndex), read.Path) > size, -1);
        if (fall < 0)
            return null;
        var suspicion = _rule.Judge(fall, read.Path);
        if (suspicion > Suspicion.Undone)
            return null;
        bool isSetAfresh = read.Changes.Where(stepIndex => stepIndex > fall).Select(scene.Turns.At).Any(_rule.HasNewRole);
        return isSetAfresh ? null : new Dependency(fall, read.Path, suspicion, distance);
    }

    private long? SizeOf(NodeState state, int path)
    {
        bool isCollection = _fields.PartsOf(path).Any(_fields.IsItem);
        return isCollection ? state.PartsOf(path).Count : FieldChange.NumberIn(state, path);
    }

    /// <summary>A place in a turn, and what the turn had read by then.</summary>
    private sealed record Point(Turn Turn, List<FieldRead> Reads);

    /// <summary>A change of one path, on which a point depends.</summary>
    private sealed record Dependency(int StepIndex, int Path, Suspicion Suspicion, int Distance);
}

/// <summary>A step on which a failure depends.</summary>
/// <param name="Paths">The paths that it has changed, and that a later step has relied on.</param>
/// <param name="Suspicion">What is unusual about these changes.</param>
/// <param name="Distance">The number of reads and messages between the step and the failure, from 1.</param>
internal sealed record SliceStep(int StepIndex, IReadOnlyList<int> Paths, Suspicion Suspicion, int Distance);
