using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains a timeout by pointing out servers that have no timer or delay left to wake them, such as a server whose election timer
/// is never set again.</summary>
/// <remarks>Only the servers that the scenario was still waiting for are considered. The report gets a summary row, <c>has no timer or
/// delay running</c>, and rows for the source lines at which their last timers ended. The simulator records these ends only for nodes that
/// have no timer left, so this class needn't check that again.</remarks>
internal static class TimerFinder
{
    private const int ServersMax = 2;
    private const int EndsMax = 2;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        if (!scene.IsStall || scene.Chain?.Run is not { ScenarioWait.Wait.Nodes: { } lateServers } run)
            return [];
        var timerEnds = scene.Index.Events.Where(end => end.Variant is EventVariant.StoppedTimer or EventVariant.LastTimer);
        var endsByServer = timerEnds.Where(end => lateServers.Contains(end.Node)).ToLookup(end => end.Node);
        if (endsByServer.Count == 0)
            return [];
        var rows = endsByServer.Take(ServersMax).SelectMany((server, rank) => EndRows(run, server, rank));
        return rows.Prepend(Summary(scene, [.. endsByServer.Select(server => server.Key)]));
    }

    private static Evidence Summary(FailureScene scene, string[] servers) => servers is [var only]
        ? new("has no timer or delay running", scene.FailureEvent) { Node = only, Origin = EvidenceOrigin.Suite }
        : new($"{scene.Formatter.NameNodes(servers)} have no timer or delay running", scene.FailureEvent) { Origin = EvidenceOrigin.Suite };

    // Loops and timers often expire for a good reason, together with the role that needed them. Stopping a timer is a deliberate act, so
    // stops are listed first. "rank" is the server's position among those shown, and only the first server's rows are prominent.
    private static IEnumerable<Evidence> EndRows(StalledRun run, IGrouping<string, TraceEvent> server, int rank)
    {
        // A server that can reach a leader may be right to wait for it, so its timers are not offered as the cause (FactKind.LastTimer).
        bool isOnItsOwn = run.LeaderOf(server.Key) is not { } leader || leader == server.Key;
        var ordered = server.OrderByDescending(end => end.Variant == EventVariant.StoppedTimer).ThenByDescending(end => end.Id);
        return ordered.Take(EndsMax).Select((end, i) => new Evidence(end.Text, end)
        {
            Kind = isOnItsOwn ? FactKind.LastTimer : FactKind.Other,
            Relevance = rank == 0 && (i == 0 || end.Variant == EventVariant.StoppedTimer) ? Relevance.Supporting : Relevance.Background,
        });
    }
}
