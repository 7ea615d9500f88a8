using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Computes a dynamic backward slice: the earlier changes of fields on which some events, such as a wrong reply, depend.</summary>
/// <remarks>
/// <para>A <i>turn</i> (<see cref="InputTurn"/>) is a node's handling of one input. It changes fields in <i>steps</i>, each an
/// uninterrupted stretch of code. A <i>path</i> is a number that identifies one value in those fields. The search is breadth first, along
/// two kinds of edges: from a value that a turn read to the step that set it, and from a message that a turn handled to its sender. Each
/// edge adds 1 to the distance.</para>
/// <para>For example, a leader commits after reading <c>_match[1]</c>. The step that set this number is at distance 1. That step handled a
/// follower's reply, whose sending is at distance 2, so the steps that set what the follower read for its reply are at distance 3.</para>
/// </remarks>
internal sealed class BackwardSlice(FailureScene scene)
{
    // Just enough for the example above.
    private const int DistanceMax = 3;

    // Limits the work for a submission with a large state.
    private const int PointsPerDistanceMax = 40;

    private readonly DependencyRule _rule = new(scene);

    /// <summary>Lists the steps on which some events depend, or none if the fields were not recorded to the end of the run.</summary>
    /// <remarks>The most suspicious steps come first, such as one in which a late message set a value back. <see cref="Suspicion"/> is
    /// declared in that order. Ties go to the nearer step, then to a step that sets more than Booleans, times and tasks (<i>routine</i>
    /// values), and then to the later step.</remarks>
    /// <param name="actions">At least one event, the most important first. The others start one edge further away.</param>
    public List<SliceStep> FindStepsBehind(IReadOnlyList<TraceEvent> actions)
    {
        if (!scene.Fields.IsRecordedToEnd)
            return [];
        var steps = DependenciesBehind(actions).GroupBy(dependency => dependency.StepIndex, MergeIntoStep);
        var ranked = steps.OrderBy(step => step.Suspicion).ThenBy(step => step.Distance);
        return [.. ranked.ThenBy(SetsOnlyRoutineValues).ThenByDescending(step => step.StepIndex)];
    }

    private List<Dependency> DependenciesBehind(IReadOnlyList<TraceEvent> actions)
    {
        List<Point> points = [PointAt(actions[0])];
        // A turn can also depend on a value that it overwrites, as when a node votes again after a restart has lost its first vote.
        List<Dependency> dependencies = [.. _rule.OfRestartLosses(points[0].Turn)];
        HashSet<int> followedSteps = [];
        for (int distance = 1; distance <= DistanceMax; distance++)
        {
            // For each value read, OfReads returns its last change, and any earlier rollback from which the value has not recovered.
            var found = points.SelectMany(point => _rule.OfReads(point.Reads)).ToList();
            dependencies.AddRange(found.Select(dependency => dependency with { Distance = distance }));

            // The next frontier: the other actions (once), the sending of each message that these turns handled, and the new setters.
            var otherActions = distance == 1 ? actions.Skip(1) : [];
            var sends = points.Select(point => point.Turn.FindSendEvent(scene.Index)).OfType<TraceEvent>();
            var setters = found.Select(dependency => dependency.StepIndex).Except(followedSteps).ToList();
            followedSteps.UnionWith(setters);
            points = [.. otherActions.Concat(sends).Select(PointAt).Concat(setters.Select(PointAt)).Take(PointsPerDistanceMax)];
        }

        return dependencies;
    }

    private bool SetsOnlyRoutineValues(SliceStep step) =>
        step.Paths.All(path => FieldChange.InStep(step.StepIndex, path, scene.Fields).IsRoutine);

    // Several dependencies may lead to one step. Keep its strongest suspicion, and all the paths that share this suspicion.
    private static SliceStep MergeIntoStep(int stepIndex, IEnumerable<Dependency> dependencies)
    {
        var ordered = dependencies.OrderBy(dependency => dependency.Suspicion).ThenBy(dependency => dependency.Distance).ToList();
        var best = ordered[0];
        var paths = ordered.Where(dependency => dependency.Suspicion == best.Suspicion).Select(dependency => dependency.Path);
        return new SliceStep(stepIndex, [.. paths.Distinct()], best.Suspicion, best.Distance);
    }

    private Point PointAt(TraceEvent action)
    {
        var turn = scene.Turns.OfEvent(action);
        return new Point(turn, scene.Reads.BeforeEvent(action, turn));
    }

    private Point PointAt(int stepIndex)
    {
        var turn = scene.Turns.OfStep(stepIndex);
        return new Point(turn, scene.Reads.UpToStep(stepIndex, turn));
    }

    /// <summary>A vertex of the search: a position within a turn, and the values that the turn had read up to there.</summary>
    private sealed record Point(InputTurn Turn, List<FieldRead> Reads);
}

/// <summary>A step on which a failure depends.</summary>
/// <param name="Paths">The values that the step changed, and on which later code relied.</param>
/// <param name="Distance">The number of reads and messages between the step and the failure, at least 1.</param>
internal sealed record SliceStep(int StepIndex, IReadOnlyList<int> Paths, Suspicion Suspicion, int Distance);
