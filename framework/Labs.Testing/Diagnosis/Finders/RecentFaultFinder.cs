using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Gives a failure report its context: the last crash, restart, step-down, pause and network cut of the nodes involved.</summary>
/// <remarks>
/// <para>A row is, for example, <c>restarts after its crash at 19.644 s</c>. A run may contain many faults, so only the latest ones up to
/// <see cref="FailureScene.FocusEvent"/>, the moment that the report examines, are shown. A pause or a cut is shown only if the node's code
/// can have noticed it, and <c>FaultPeriod.FindLast</c> skips one that ended well before the failing work began.</para>
/// <para>Most faults are found by comparing a node's successive <see cref="NodeCondition"/>s, which say whether it is up, paused or
/// leading. A condition's <c>Since</c> is the event that brought it about. A <i>stall</i> is a failure by timeout, and its <c>Chain</c> of
/// clues already tells who was waiting for whom.</para>
/// </remarks>
internal static class RecentFaultFinder
{
    private const int NodesMax = 2;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        // If no particular event has exceeded the budget, scene.Nodes are only the nodes that happened to run last.
        if (scene is { Run.Failure.Kind: FailureKind.Budget, OffendingEvent: null })
            return [];
        // If several nodes of a group have the same event at the same instant, keep one row. For a crash or a restart, that row names the
        // other nodes in its SoDoOthersClause.
        return RowsOfNodes(scene).DistinctBy(row => (row.At, row.Event.Event, row.Event.Variant, TracedEvents.GroupOf(row.Node)));
    }

    private static IEnumerable<Evidence> RowsOfNodes(FailureScene scene)
    {
        foreach (string node in scene.Nodes.Take(NodesMax))
        {
            foreach (var row in RowsOfNode(scene, node).OfType<Evidence>().Where(row => !IsInChain(scene, row)))
            {
                // The first node is the most important. A long report drops Background rows.
                var relevance = node == scene.Nodes[0] ? row.Relevance : Relevance.Background;
                // The row says only what the suite did or saw, so it has no source line and reveals nobody's code.
                yield return row with { Relevance = relevance, Origin = EvidenceOrigin.Suite, Source = null };
            }
        }
    }

    // Yields the node's last crash, restart or step-down, its last pause, and its last cut. Some of the rows may be null.
    private static IEnumerable<Evidence?> RowsOfNode(FailureScene scene, string node)
    {
        var conditions = scene.Index.ConditionsOf(node).Where(condition => condition.Since.Id <= scene.FocusEvent.Id).ToList();
        var changeRows = conditions.Zip(conditions.Skip(1), (before, after) => ChangeRowOrNull(scene, before, after))
            .OfType<Evidence>().ToList();
        yield return changeRows.LastOrDefault();
        // If the last change is a step-down, also show the crash or restart before it, because whatever was lost there is still lost.
        if (changeRows.FindLast(row => row.Event.Event is EventKind.Crash or EventKind.Start) is { } outage && outage != changeRows[^1])
            yield return outage with { Relevance = Relevance.Background };
        yield return PauseRow(scene, node);
        // A cut is shown only outside a stall, because a stall's chain already names the cuts that prevent progress.
        if (!scene.IsStall && node == scene.Nodes[0])
            yield return CutRow(scene, node);
    }

    private static Evidence? PauseRow(FailureScene scene, string node)
    {
        var conditions = scene.Index.ConditionsOf(node);
        // The events at which the node became paused or stopped being paused. After Skip(1), conditions[i] is the previous condition.
        var changes = conditions.Skip(1).Where((after, i) => after.IsPaused != conditions[i].IsPaused).Select(after => after.Since);
        var pause = FaultPeriod.FindLast(scene, changes, change => change.Event == EventKind.Pause);
        // A pause affects a node's code only once the node resumes. So skip a pause that still lasts, or that a crash has ended.
        if (pause?.End?.Event != EventKind.Resume)
            return null;
        // In a stall, the servers have had their full time limit since the pause, so it matters less.
        var relevance = scene.IsStall ? Relevance.Background : Relevance.Supporting;
        return new Evidence($"is paused{pause.UntilClause}", pause.Begin) { Relevance = relevance };
    }

    private static Evidence? CutRow(FailureScene scene, string node)
    {
        // An event that changes a node's links carries the complete list of the nodes from which it is now cut off.
        var changes = scene.Index.Events.Where(change => change.Node == node && change.CutOff is not null);
        if (FaultPeriod.FindLast(scene, changes, change => change.CutOff!.Count > 0) is not { } cut)
            return null;
        var unreachable = cut.Begin.CutOff!;
        // The last change may merely have restored some other link, so go back to when these nodes first were all unreachable.
        var sinceCutLatestFirst = changes.Where(change => change.Id <= cut.Begin.Id).Reverse()
            .TakeWhile(change => unreachable.All(change.CutOff!.Contains));
        cut = cut with { Begin = sinceCutLatestFirst.Last() };
        var messages = scene.Index.Events.Where(one => one.Id <= scene.FocusEvent.Id && cut.Contains(one))
            .Where(one => (one.Node == node && unreachable.Contains(one.Peer)) || (one.Peer == node && unreachable.Contains(one.Node)))
            .ToList();
        // A cut affects a node's code only if a message is lost to it.
        if (!messages.Exists(message => message.Variant == EventVariant.AtCut))
            return null;
        var peers = unreachable.Where(other => TracedEvents.AreInSameGroup(other, node)).ToList();
        var named = peers.Count > 0 ? peers : unreachable;
        // If a request that was sent during the cut has arrived, the link still worked in one direction. Cause is the ID of its sending.
        bool isCrossed = messages.Exists(message => message.Event == EventKind.Receive && message.Cause > cut.Begin.Id);
        string direction = isCrossed ? " in at least one direction" : "";
        return new Evidence($"is cut off from {scene.Formatter.NameNodes(named)}{direction}{cut.UntilClause}", cut.Begin)
            { Relevance = Relevance.Background };
    }

    // Describes the change between two successive conditions of a node if it is a crash, a restart or a step-down.
    private static Evidence? ChangeRowOrNull(FailureScene scene, NodeCondition before, NodeCondition after)
    {
        var change = after.Since;
        if (change.Event == EventKind.Crash)
            return new Evidence("crashes", change) { TextSuffix = scene.Formatter.SoDoOthersClause(change) };
        if (change.Event == EventKind.Start && before.IsDown)
            return RestartRow(scene, change);
        // A role that a node gives up at time zero never took effect, and is not worth a row.
        bool hasLostRole = before.Role == StateRole.Leads && after.Role != StateRole.Leads && change.At > TimeSpan.Zero;
        // Losing the role through a crash is not a step-down, even if the loss shows only at or after the restart. IsOutdated means that
        // the role was left over from before a restart with an empty disk.
        bool isByCrash = after.IsDown || before.IsOutdated || after.Start?.At == change.At;
        // The roles of clients and workers serve only to color the diagram.
        bool hasSteppedDown = hasLostRole && !isByCrash && !scene.Index.IsInClientGroup(change.Node);
        return hasSteppedDown ? new Evidence($"steps down as {before.RoleName}", change) : null;
    }

    private static Evidence RestartRow(FailureScene scene, TraceEvent start)
    {
        var crash = scene.Index.ConditionsOf(start.Node).Select(condition => condition.Since)
            .LastOrDefault(happened => happened.Event == EventKind.Crash && happened.Id < start.Id);
        // Clients, including workers, need no disk, so an empty disk is worth mentioning only for a server.
        string disk = start.Variant == EventVariant.WithEmptyDisk && !scene.Index.IsInClientGroup(start.Node) ? " with an empty disk" : "";
        string outage = crash is null || crash.At == start.At ? "" : $" after its crash at {PhraseFormatter.FormatTime(crash)}";
        return new Evidence($"restarts{disk}{outage}", start) { Input = start, TextSuffix = scene.Formatter.SoDoOthersClause(start) };
    }

    // Whether a stall's chain already shows the row's event. It is always false for a restart, the only row here that has an Input, so that
    // restarts are kept.
    private static bool IsInChain(FailureScene scene, Evidence row) =>
        row.Input is null && scene.Chain?.Clues.Any(clue => clue.Event == row.Event) == true;
}
