using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Adds the latest crash, restart, loss of leadership, pause and network cut to a failure report, so that the student sees what
/// the nodes had just been through.</summary>
/// <remarks>
/// <para>A run may inject hundreds of faults, so the job is to leave most of them out. For example, server 0 sends a wrong reply at 21 s,
/// after ten crashes. The report shows only <c>restarts after its crash at 19.644 s</c>, and perhaps <c>is cut off from servers 1 and
/// 2</c>. Faults after the moment that the report examines (<c>FocusEvent</c>, here the reply) are ignored. A pause or a cut must also have
/// affected the node's code, and must not have ended long before the failed operation began.</para>
/// <para>These rows are context, and are never marked as the cause. A row's relevance is <c>Supporting</c> by default, so that it survives
/// in a long report. Less useful rows are demoted to <c>Background</c>, which a long report drops.</para>
/// <para>A <i>stall</i> is a failure by timeout. Its report already explains who was waiting for whom (<c>scene.Chain</c>), and this class
/// avoids repeating that. After a change, run <c>FaultRowTests</c> and <c>TimelineTruthTests</c>.</para>
/// </remarks>
internal static class RecentFaultFinder
{
    // A heuristic: more nodes would give more context, but a longer report. scene.Nodes lists the most important node first.
    private const int NodesMax = 2;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        // If no particular event has exceeded the budget, scene.Nodes are only the nodes that happened to run last.
        if (scene is { Run.Failure.Kind: FailureKind.Budget, OffendingEvent: null })
            return [];
        // If both nodes are in one group and have the same kind of event at the same instant, keep only the first row. The row of a crash
        // or a restart names the other node in its SoDoOthersClause. The row of a pause or a step-down does not.
        return RowsOfNodes(scene).DistinctBy(row => (row.At, row.Event.Event, row.Event.Variant, TracedEvents.GroupOf(row.Node)));
    }

    private static IEnumerable<Evidence> RowsOfNodes(FailureScene scene)
    {
        foreach (string node in scene.Nodes.Take(NodesMax))
        {
            foreach (var row in RowsOfNode(scene, node).OfType<Evidence>().Where(row => !IsRepeatOfChain(scene, row)))
            {
                var relevance = node == scene.Nodes[0] ? row.Relevance : Relevance.Background;
                // The row says only what the suite did or saw, so it has no source line and reveals nobody's code.
                yield return row with { Relevance = relevance, Origin = EvidenceOrigin.Suite, Source = null };
            }
        }
    }

    // Yields the node's last crash, restart or step-down, its last pause, and its last cut. Some of the rows may be null.
    private static IEnumerable<Evidence?> RowsOfNode(FailureScene scene, string node)
    {
        // A condition is the node's status (down, paused, role) from the event Since until its next condition.
        var conditions = scene.Index.ConditionsOf(node).Where(condition => condition.Since.Id <= scene.FocusEvent.Id).ToList();
        var changeRows = conditions.Zip(conditions.Skip(1), (before, after) => ChangeRowOrNull(scene, before, after))
            .OfType<Evidence>().ToList();
        yield return changeRows.LastOrDefault();
        // If the last change is a step-down, also show the crash or restart before it, because whatever was lost there is still lost.
        if (changeRows.FindLast(row => row.Event.Event is EventKind.Crash or EventKind.Start) is { } outage && outage != changeRows[^1])
            yield return outage with { Relevance = Relevance.Background };
        yield return PauseRow(scene, node);
        // A stall's chain already names the cuts that prevent progress. Otherwise, the cut of the most important node has to suffice.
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

    // Describes the node's last network cut; null if it is long past or has cost no message. For example, on server 0:
    // 1. At 2 s, the links to servers 1, 2 and 3 are cut.
    // 2. At 3 s, the link to server 3 is restored.
    // 3. At 4 s, a message to server 1 is lost.
    // The row says "is cut off from servers 1 and 2", and has the time 2 s.
    private static Evidence? CutRow(FailureScene scene, string node)
    {
        // An event that changes a node's links carries the complete list of the nodes from which it is now cut off.
        var changes = scene.Index.Events.Where(change => change.Node == node && change.CutOff is not null);
        if (FaultPeriod.FindLast(scene, changes, change => change.CutOff!.Count > 0) is not { } cut)
            return null;
        var unreachable = cut.Begin.CutOff!;
        // FindLast returns the period since the last change (3 s in the example). Move its start back over the changes after which all of
        // these nodes were already unreachable (to 2 s).
        var changesDuringCutLatestFirst = changes.Where(change => change.Id <= cut.Begin.Id).Reverse()
            .TakeWhile(change => unreachable.All(change.CutOff!.Contains));
        cut = cut with { Begin = changesDuringCutLatestFirst.Last() };
        var messagesOnCutLinks = scene.Index.Events.Where(one => one.Id <= scene.FocusEvent.Id && cut.Contains(one))
            .Where(one => (one.Node == node && unreachable.Contains(one.Peer)) || (one.Peer == node && unreachable.Contains(one.Node)))
            .ToList();
        // A cut affects a node's code only if a message is lost to it.
        if (!messagesOnCutLinks.Exists(message => message.Variant == EventVariant.AtCut))
            return null;
        // Name only the unreachable nodes of the node's own group, if there are any. The full list may include clients, too.
        var peers = unreachable.Where(other => TracedEvents.AreInSameGroup(other, node)).ToList();
        var named = peers.Count > 0 ? peers : unreachable;
        // A cut can be one-way. That shows if a request arrived although its Send event (Cause) came after the start of the cut.
        bool hasRequestGotThrough =
            messagesOnCutLinks.Exists(message => message.Event == EventKind.Receive && message.Cause > cut.Begin.Id);
        string direction = hasRequestGotThrough ? " in at least one direction" : "";
        return new Evidence($"is cut off from {scene.Formatter.NameNodes(named)}{direction}{cut.UntilClause}", cut.Begin)
        {
            Relevance = Relevance.Background,
        };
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
        // Losing the role through a crash is not a step-down. The trace can record that loss at three moments, tested in this order:
        // - While the node is down.
        // - Some time after a restart with an empty disk. Until then, the condition still has the old role (IsOutdated).
        // - At the very instant of the restart, when the node comes up as a follower.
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
        // Setting Input merges this row with other finders' rows about the same restart, such as one that lists the lost fields.
        return new Evidence($"restarts{disk}{outage}", start) { Input = start, TextSuffix = scene.Formatter.SoDoOthersClause(start) };
    }

    // Whether a stall's chain already shows the row's event. A restart, the only row here that has an Input, never counts as a repetition.
    private static bool IsRepeatOfChain(FailureScene scene, Evidence row) =>
        row.Input is null && scene.Chain?.Clues.Any(clue => clue.Event == row.Event) == true;
}
