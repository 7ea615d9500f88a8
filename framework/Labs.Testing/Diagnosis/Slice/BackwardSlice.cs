using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Traces a failure, such as a wrong reply, back to the earlier writes to fields that led to it (a dynamic backward
/// slice).</summary>
/// <remarks>
/// <para>The code that fails often just trusts a value that went wrong earlier, perhaps on another node. So this class searches breadth
/// first, from each read to the write before it, and from each handled message to its sender. Each such edge adds 1 to the distance.
/// Suppose that a leader commits wrongly after reading <c>_match[1]</c>:</para>
/// <list type="number">
/// <item>At distance 1 is the write to <c>_match[1]</c>, which the leader made while handling a follower's reply.</item>
/// <item>At distance 2 is the sending of that reply.</item>
/// <item>At distance 3 are the writes to the fields that the follower read before it replied.</item>
/// </list>
/// <para>A <i>turn</i> is a node's handling of one input, such as that reply. Writes are recorded by <i>step</i>, an uninterrupted stretch
/// of code within a turn.</para>
/// <para>A report shows only the top of the result, so a change to the limits or the ranking can change which code it blames. Check with
/// <c>SliceTests</c>.</para>
/// </remarks>
internal sealed class BackwardSlice(FailureScene scene)
{
    // Just enough for the example above.
    private const int DistanceMax = 3;

    // Limits the work for a submission with a large state.
    private const int PointsPerDistanceMax = 40;

    private readonly DependencyRule _rule = new(scene);

    /// <summary>Lists the steps on which some events depend, or none if the fields were not recorded to the end of the run.</summary>
    /// <remarks>The steps are sorted by <see cref="Suspicion"/>, which starts with a value that a late message has set back, then a value
    /// lost in a restart, and ends with ordinary writes. Ties go to the nearer step, then to a step that sets more than Booleans, times and
    /// tasks (<i>routine</i> values), and then to the later step.</remarks>
    /// <param name="events">At least one event, the most important first. The others start one edge further away.</param>
    public List<SliceStep> FindStepsBehind(IReadOnlyList<TraceEvent> events)
    {
        if (!scene.Fields.IsRecordedToEnd)
            return [];
        var steps = DependenciesBehind(events).GroupBy(dependency => dependency.StepIndex, MergeIntoStep);
        var ranked = steps.OrderBy(step => step.Suspicion).ThenBy(step => step.Distance);
        return [.. ranked.ThenBy(SetsOnlyRoutineValues).ThenByDescending(step => step.StepIndex)];
    }

    private List<Dependency> DependenciesBehind(IReadOnlyList<TraceEvent> events)
    {
        List<Point> frontier = [PointAtEvent(events[0])];
        // A turn can also depend on a value that it overwrites, as when a node votes again after a restart has lost its first vote. Such a
        // dependency keeps the default Distance of 1.
        List<Dependency> dependencies = [.. _rule.OfRestartLosses(frontier[0].Turn)];
        HashSet<int> followedSteps = [];
        for (int distance = 1; distance <= DistanceMax; distance++)
        {
            // Find the last write to each value read. A harmless write can hide a harmful one: if a late message sets a counter back from 9
            // to 2, and it is then read as 3, OfReads also returns the write of 2.
            var found = frontier.SelectMany(point => _rule.OfReads(point.Reads)).ToList();
            dependencies.AddRange(found.Select(dependency => dependency with { Distance = distance }));

            // Go one edge further back: to the senders of the messages that the frontier handled, and to the writes just found. The less
            // important starting events join after the first round. If the frontier gets too large, the writes are cut first.
            var otherEvents = distance == 1 ? events.Skip(1) : [];
            var sends = frontier.Select(point => point.Turn.FindSendEvent(scene.Index)).OfType<TraceEvent>();
            var writes = found.Select(dependency => dependency.StepIndex).Except(followedSteps).ToList();
            followedSteps.UnionWith(writes);
            frontier = [.. otherEvents.Concat(sends).Select(PointAtEvent).Concat(writes.Select(PointAtStep)).Take(PointsPerDistanceMax)];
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

    private Point PointAtEvent(TraceEvent happened)
    {
        var turn = scene.Turns.OfEvent(happened);
        return new Point(turn, scene.Reads.BeforeEvent(happened, turn));
    }

    private Point PointAtStep(int stepIndex)
    {
        var turn = scene.Turns.OfStep(stepIndex);
        return new Point(turn, scene.Reads.UpToStep(stepIndex, turn));
    }

    /// <summary>A vertex of the search: a position within a turn, and the values that the turn had read up to there.</summary>
    private sealed record Point(InputTurn Turn, List<FieldRead> Reads);
}

/// <summary>A step on which a failure depends.</summary>
/// <param name="Paths">The values that the step changed, and on which later code relied. Each is an index into
/// <see cref="FieldHistory.Paths"/>, the table of names such as <c>_match[1]</c>.</param>
/// <param name="Distance">The number of reads and messages between the step and the failure, at least 1.</param>
internal sealed record SliceStep(int StepIndex, IReadOnlyList<int> Paths, Suspicion Suspicion, int Distance);
