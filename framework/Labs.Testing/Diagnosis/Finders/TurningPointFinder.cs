using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the last crash, restart, step-down, pause and cut of the nodes that a failure is about.</summary>
/// <remarks>For example: <c>restarts after its crash at 19.644 s</c>.</remarks>
internal static class TurningPointFinder
{
    private const int NodesMax = 2;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        // A budget has no failing event, so its nodes are only those that happened to run last.
        if (scene is { Run.Failure.Kind: FailureKind.Budget, OffendingEvent: null })
            return [];
        // Equal events of one group and instant share a row. Only that of a crash or a restart names the other nodes.
        return OfNodes(scene).DistinctBy(point => (point.At, point.Event.Event, point.Event.Variant, TracedEvents.GroupOf(point.Node)));
    }

    private static IEnumerable<Evidence> OfNodes(FailureScene scene)
    {
        foreach (string node in scene.Nodes.Take(NodesMax))
        {
            foreach (var point in OfNode(scene, node).OfType<Evidence>().Where(point => !IsInChain(scene, point)))
            {
                var relevance = node == scene.Nodes[0] ? point.Relevance : Relevance.Background;
                yield return point with { Relevance = relevance, Origin = EvidenceOrigin.Suite, Source = null };
            }
        }
    }

    private static IEnumerable<Evidence?> OfNode(FailureScene scene, string node)
    {
        var conditions = scene.Index.ConditionsOf(node).Where(condition => condition.Since.Id <= scene.FocusEvent.Id).ToList();
        var points = conditions.Zip(conditions.Skip(1), (before, after) => ChangeRowOrNull(scene, before, after))
            .OfType<Evidence>().ToList();
        yield return points.LastOrDefault();
        // A step-down doesn't bring back what a restart has lost.
        if (points.FindLast(point => point.Event.Event is EventKind.Crash or EventKind.Start) is { } outage && outage != points[^1])
            yield return outage with { Relevance = Relevance.Background };
        yield return Pause(scene, node);
        // The rows of a stall name the cuts that hold it up.
        if (!scene.IsStall && node == scene.Nodes[0])
            yield return Cut(scene, node);
    }

    private static Evidence? Pause(FailureScene scene, string node)
    {
        var conditions = scene.Index.ConditionsOf(node);
        var changes = conditions.Skip(1).Where((after, place) => after.IsPaused != conditions[place].IsPaused).Select(after => after.Since);
        var pause = FaultPeriod.Last(scene, changes, change => change.Event == EventKind.Pause);
        // Code feels a pause only when it runs again.
        if (pause?.End?.Event != EventKind.Resume)
            return null;
        // The servers of a stall have had their whole time since then.
        var relevance = scene.IsStall ? Relevance.Background : Relevance.Supporting;
        return new Evidence($"is paused{pause.Until}", pause.Begin) { Relevance = relevance };
    }

    private static Evidence? Cut(FailureScene scene, string node)
    {
        var changes = scene.Index.Events.Where(change => change.Node == node && change.CutOff is not null);
        if (FaultPeriod.Last(scene, changes, change => change.CutOff!.Count > 0) is not { } cut)
            return null;
        var others = cut.Begin.CutOff!;
        // The last change may only have restored another link.
        var sinceCutLatestFirst = changes.Where(change => change.Id <= cut.Begin.Id).Reverse()
            .TakeWhile(change => others.All(change.CutOff!.Contains));
        cut = cut with { Begin = sinceCutLatestFirst.Last() };
        var messages = scene.Index.Events.Where(one => one.Id <= scene.FocusEvent.Id && cut.Contains(one))
            .Where(one => (one.Node == node && others.Contains(one.Peer)) || (one.Peer == node && others.Contains(one.Node)))
            .ToList();
        // Code feels a cut only by the messages that are lost.
        if (!messages.Exists(message => message.Variant == EventVariant.AtCut))
            return null;
        var peers = others.Where(other => TracedEvents.AreInSameGroup(other, node)).ToList();
        var named = peers.Count > 0 ? peers : others;
        bool isCrossed = messages.Exists(message => message.Event == EventKind.Receive && message.Cause > cut.Begin.Id);
        string way = isCrossed ? " in at least one direction" : "";
        return new Evidence($"is cut off from {scene.Words.Names(named)}{way}{cut.Until}", cut.Begin) { Relevance = Relevance.Background };
    }

    private static Evidence? ChangeRowOrNull(FailureScene scene, NodeCondition before, NodeCondition after)
    {
        var change = after.Since;
        if (change.Event == EventKind.Crash)
            return new Evidence("crashes", change) { Sequel = scene.Words.AlsoAtOthers(change) };
        if (change.Event == EventKind.Start && before.IsDown)
            return Restart(scene, change);
        // A role that has lasted for no time, at the start of the run, is not worth a row.
        bool hasLostRole = before.Role == StateRole.Leads && after.Role != StateRole.Leads && change.At > TimeSpan.Zero;
        bool isByCrash = after.IsDown || before.IsOutdated || after.Start?.At == change.At;
        bool hasSteppedDown = hasLostRole && !isByCrash && !scene.Index.IsInClientGroup(change.Node);
        return hasSteppedDown ? new Evidence($"steps down as {before.RoleName}", change) : null;
    }

    private static Evidence Restart(FailureScene scene, TraceEvent start)
    {
        var crash = scene.Index.ConditionsOf(start.Node).Select(condition => condition.Since)
            .LastOrDefault(happened => happened.Event == EventKind.Crash && happened.Id < start.Id);
        // Workers and other clients need no disk.
        string disk = start.Variant == EventVariant.WithEmptyDisk && !scene.Index.IsInClientGroup(start.Node) ? " with an empty disk" : "";
        string outage = crash is null || crash.At == start.At ? "" : $" after its crash at {Wording.When(crash)}";
        return new Evidence($"restarts{disk}{outage}", start) { Input = start, Sequel = scene.Words.AlsoAtOthers(start) };
    }

    // Only a restart has an input. Its row stays even if the chain has its event.
    private static bool IsInChain(FailureScene scene, Evidence point) =>
        point.Input is null && scene.Chain?.Clues.Any(clue => clue.Event == point.Event) == true;
}
