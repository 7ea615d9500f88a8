using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the last crash, restart or step-down of the nodes that a failure is about.</summary>
internal static class TurningPointFinder
{
    private const int NodesMax = 2;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        // A budget has no failing event, so its nodes are only those that happened to run last.
        if (scene is { Run.Failure.Kind: FailureKind.Budget, Breach: null })
            return [];
        // The row of a crash or a restart also names the other nodes that have it at the same instant.
        return OfNodes(scene).DistinctBy(point => (point.At, point.Event.Event, point.Event.Variant, TracedEvents.GroupOf(point.Node)));
    }

    private static IEnumerable<Evidence> OfNodes(FailureScene scene)
    {
        foreach (string node in scene.Nodes.Take(NodesMax))
        {
            var conditions = scene.Index.ConditionsOf(node).Where(condition => condition.Since.Id <= scene.Moment.Id).ToList();
            var points = conditions.Zip(conditions.Skip(1), (before, after) => Describe(scene, before, after));
            if (points.OfType<Evidence>().LastOrDefault() is not { } last || IsInChain(scene, last))
                continue;
            var relevance = node == scene.Nodes[0] ? Relevance.Supporting : Relevance.Background;
            yield return last with { Relevance = relevance, Origin = EvidenceOrigin.Suite, Source = null };
        }
    }

    private static Evidence? Describe(FailureScene scene, NodeCondition before, NodeCondition after)
    {
        var change = after.Since;
        // A node that crashes before the run has begun has nothing to lose.
        if (change.At == TimeSpan.Zero && !after.IsDown)
            return null;
        if (change.Event == EventKind.Crash)
            return new Evidence("crashes", change) { Sequel = scene.Words.AlsoAtOthers(change) };
        if (change.Event == EventKind.Start && before.IsDown)
            return Restart(scene, change);
        bool hasLostRole = before.Role == StateRole.Leads && after.Role != StateRole.Leads;
        bool isByCrash = after.IsDown || before.IsOutdated || after.Start?.At == change.At;
        bool hasSteppedDown = hasLostRole && !isByCrash && IsServer(scene, change.Node);
        return hasSteppedDown ? new Evidence($"steps down as {before.RoleName}", change) : null;
    }

    // The roles of nodes that serve no calls, such as workers, are just colours in the picture.
    private static bool IsServer(FailureScene scene, string node) => scene.Index.Calls.Any(call => call.Target == node);

    private static Evidence Restart(FailureScene scene, TraceEvent start)
    {
        var crash = scene.Index.ConditionsOf(start.Node).Select(condition => condition.Since)
            .LastOrDefault(happened => happened.Event == EventKind.Crash && happened.Id < start.Id);
        string disk = start.Variant == EventVariant.WithEmptyDisk && IsServer(scene, start.Node) ? " with an empty disk" : "";
        string outage = crash is null || crash.At == start.At ? "" : $" after its crash at {Wording.When(crash)}";
        return new Evidence($"restarts{disk}{outage}", start) { Input = start, Sequel = scene.Words.AlsoAtOthers(start) };
    }

    private static bool IsInChain(FailureScene scene, Evidence point) =>
        point.Input is null && scene.Chain?.Links.Any(link => link.Event == point.Event) == true;
}
