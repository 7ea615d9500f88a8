using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the late servers that have no timer or delay running, and the lines at which their last ones have ended.</summary>
/// <remarks>For example: <c>has no timer or delay running</c>.</remarks>
internal static class TimerFinder
{
    private const int ServersMax = 2;
    private const int EndsMax = 2;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        if (!scene.IsStall || scene.Chain?.Run is not { Expected.Wait.Nodes: { } late } run)
            return [];
        var ends = scene.Index.Events.Where(end => end.Variant is EventVariant.StoppedTimer or EventVariant.LastTimer);
        var idle = ends.Where(end => late.Contains(end.Node)).ToLookup(end => end.Node);
        if (idle.Count == 0)
            return [];
        var rows = idle.Take(ServersMax).SelectMany((server, rank) => Ends(run, server, rank));
        return rows.Prepend(Summary(scene, [.. idle.Select(server => server.Key)]));
    }

    private static Evidence Summary(FailureScene scene, string[] servers) => servers is [var only]
        ? new("has no timer or delay running", scene.FailureEvent) { Node = only, Origin = EvidenceOrigin.Suite }
        : new($"{scene.Words.Names(servers)} have no timer or delay running", scene.FailureEvent) { Origin = EvidenceOrigin.Suite };

    // Loops and timers often end rightly, with the role that needed them. A stop is deliberate, so its line comes first.
    private static IEnumerable<Evidence> Ends(StalledRun run, IGrouping<string, TraceEvent> server, int rank)
    {
        // A server that can reach a leader may rightly wait for it.
        bool isOnItsOwn = run.LeaderOf(server.Key) is not { } leader || leader == server.Key;
        var ordered = server.OrderByDescending(end => end.Variant == EventVariant.StoppedTimer).ThenByDescending(end => end.Id);
        return ordered.Take(EndsMax).Select((end, i) => new Evidence(end.Text, end)
        {
            Kind = isOnItsOwn ? FactKind.LastTimer : FactKind.Other,
            Relevance = rank == 0 && (i == 0 || end.Variant == EventVariant.StoppedTimer) ? Relevance.Supporting : Relevance.Background,
        });
    }
}
