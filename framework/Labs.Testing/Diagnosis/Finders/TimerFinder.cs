using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains a timeout by pointing out servers that have no timer or delay left to wake them, such as a server whose election timer
/// is never set again.</summary>
/// <remarks>
/// <para>The report gets a summary row, <c>has no timer or delay running</c>, and rows for the source lines at which the servers' last
/// timers ended. A timer ends either because the code stops it for good (<c>StoppedTimer</c>), or because it expires and is never set again
/// (<c>LastTimer</c>). The simulator records these events only for nodes that have no timer left, so this class needn't check that.</para>
/// <para>Only the servers that the scenario was still waiting for are considered.</para>
/// </remarks>
internal static class TimerFinder
{
    // These only limit the length of the report.
    private const int ServersMax = 2;
    private const int EndsPerServerMax = 2;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        // A stall is a failure for lack of progress. ScenarioWait is the wait that timed out, and lists the nodes that it still awaited.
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

    // Stops are listed first, because stopping a timer is a deliberate act, whereas a timer often expires for a good reason, together with
    // the role that needed it. "rank" is the server's position among those shown. Only the first server's first row and its stops are
    // Supporting. The other rows are Background, which a long report leaves out.
    private static IEnumerable<Evidence> EndRows(StalledRun run, IGrouping<string, TraceEvent> server, int rank)
    {
        // The kind LastTimer lets the report mark a row as the likely cause. Use it only if the server leads, or can reach no leader. A
        // server that can reach another leader may be right to wait for that leader.
        bool isOnItsOwn = run.LeaderOf(server.Key) is not { } leader || leader == server.Key;
        var ordered = server.OrderByDescending(end => end.Variant == EventVariant.StoppedTimer).ThenByDescending(end => end.Id);
        return ordered.Take(EndsPerServerMax).Select((end, i) => new Evidence(end.Text, end)
        {
            Kind = isOnItsOwn ? FactKind.LastTimer : FactKind.Other,
            Relevance = rank == 0 && (i == 0 || end.Variant == EventVariant.StoppedTimer) ? Relevance.Supporting : Relevance.Background,
        });
    }
}
