using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Goes back from some events to the steps that they depend on, breadth first.</summary>
/// <remarks>For example, a leader commits after it has read <c>_match[1]</c>. The step that had set this number is at distance 1. That step
/// has handled a follower's reply, so the steps that had set what the follower read for it are at distance 3.</remarks>
internal sealed class BackwardSlice(FailureScene scene)
{
    private const int DistanceMax = 3;

    // This limits the work in a run with a large state.
    private const int PointsOfDistanceMax = 40;

    private readonly DependencyRule _rule = new(scene);

    /// <summary>Lists the steps behind some events: the suspicious ones first, then the near ones, then the late ones.</summary>
    /// <param name="actions">The events, the most important one first. The others count as one read or message further away.</param>
    public List<SliceStep> Behind(IReadOnlyList<TraceEvent> actions)
    {
        if (!scene.Fields.IsWhole)
            return [];
        var steps = DependenciesBehind(actions).GroupBy(dependency => dependency.StepIndex, ToStep);
        var nearestFirst = steps.OrderBy(step => step.Suspicion).ThenBy(step => step.Distance);
        return [.. nearestFirst.ThenBy(SetsOnlyFlags).ThenByDescending(step => step.StepIndex)];
    }

    private List<Dependency> DependenciesBehind(IReadOnlyList<TraceEvent> actions)
    {
        List<Point> points = [PointAt(actions[0])];
        List<Dependency> dependencies = [.. _rule.LossesReplacedBy(points[0].Turn)];
        HashSet<int> followedSteps = [];
        for (int distance = 1; distance <= DistanceMax; distance++)
        {
            var found = points.SelectMany(point => _rule.OfReads(point.Reads)).ToList();
            dependencies.AddRange(found.Select(dependency => dependency with { Distance = distance }));

            // The next points are the other actions, the sending of each turn's message, and the steps that were just found.
            var others = distance == 1 ? actions.Skip(1) : [];
            var sendings = points.Select(point => point.Turn.Sending(scene.Index)).OfType<TraceEvent>();
            var setters = found.Select(dependency => dependency.StepIndex).Except(followedSteps).ToList();
            followedSteps.UnionWith(setters);
            points = [.. others.Concat(sendings).Select(PointAt).Concat(setters.Select(PointAt)).Take(PointsOfDistanceMax)];
        }

        return dependencies;
    }

    private bool SetsOnlyFlags(SliceStep step) => step.Paths.All(path => FieldChange.InStep(step.StepIndex, path, scene.Fields).IsFlag);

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
        return new Point(turn, scene.Reads.BeforeEvent(action, turn));
    }

    private Point PointAt(int stepIndex)
    {
        var turn = scene.Turns.At(stepIndex);
        return new Point(turn, scene.Reads.UpToStep(stepIndex, turn));
    }

    /// <summary>A place in a turn, and what the turn had read by then.</summary>
    private sealed record Point(Turn Turn, List<FieldRead> Reads);
}

/// <summary>A step on which a failure depends.</summary>
/// <param name="Paths">The paths that it has changed, and that a later step has relied on.</param>
/// <param name="Distance">The number of reads and messages between the step and the failure, from 1.</param>
internal sealed record SliceStep(int StepIndex, IReadOnlyList<int> Paths, Suspicion Suspicion, int Distance);
