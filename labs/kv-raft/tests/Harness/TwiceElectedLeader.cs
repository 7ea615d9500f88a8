namespace Labs.KvRaftLab.Tests;

/// <summary>The paper's figure 8, with one server as two of the leaders. Its older entries replace its newer ones.</summary>
/// <remarks>Both times, the server has just restarted, has a log of the same length, and gets the same number of commands. So the entries
/// have the same server, indexes and counters, and only their terms tell them apart.</remarks>
internal static class TwiceElectedLeader
{
    // In this time, a leader has sent its entries to a follower, even if their logs differ.
    private static readonly TimeSpan Replication = 500.Milliseconds();

    // The scenario looks at a server every millisecond, so it can act before a message on such a link arrives.
    private static readonly TimeSpan SlowLink = 2.Milliseconds();

    /// <summary>Stages the run. The group needs five servers, and no faults.</summary>
    public static async Task ReplaceOwnEntriesAsync(MachineCluster cluster, Random random)
    {
        int earlier = random.Next(1, 4);
        int commands = random.Next(1, 5);
        var leader = await cluster.LeaderAsync();
        var keeper = cluster.Except(leader)[0];
        var rest = cluster.Except(leader, keeper);

        // While the keeper is down, it can't raise its term.
        keeper.Crash();
        cluster.ConnectOnly([]);
        await cluster.PassAsync(Limits.InFlight);
        cluster.Submit(leader, earlier);
        await cluster.PassAsync(Limits.InFlight);

        // The older entries reach only the keeper.
        await RestartAsLeaderAsync(cluster, leader, [.. rest.Take(2)]);
        cluster.ConnectOnly(leader, keeper);
        keeper.Restart();
        cluster.Submit(leader, commands);
        await cluster.PassAsync(Replication);

        // A rival replaces all that the leader has not committed, and leaves as many entries as came before the older ones.
        cluster.ConnectOnly(rest);
        cluster.RestartAll();
        var rival = await cluster.LeaderAsync(rest);
        cluster.ConnectOnly(leader, rival);
        await cluster.PassAsync(Limits.InFlight);
        var lost = cluster.Submit(rival, earlier);
        await cluster.PassAsync(Replication);

        // The newer entries reach no other server, and the keeper commits the older ones.
        var voters = cluster.Except(leader, keeper, rival);
        await RestartAsLeaderAsync(cluster, leader, voters);
        cluster.ConnectOnly([]);
        var newer = cluster.Submit(leader, commands);
        await cluster.PassAsync(Limits.InFlight);
        cluster.RestartAll();
        await ElectAsync(cluster, keeper, voters);
        cluster.ConnectOnly([keeper, .. voters]);
        await cluster.AnswerAsync([keeper, .. voters]);

        await EndFaultsAtHeartbeatAsync(cluster, keeper, leader);
        await cluster.OverAsync([.. lost, .. newer], Rules.Agreement, "the leaders that were cut off");
        await cluster.AgreeAsync(cluster.Servers);
    }

    // The voters crash before they get any of the new leader's entries.
    private static async Task RestartAsLeaderAsync(MachineCluster cluster, Server server, IReadOnlyList<Server> voters)
    {
        server.Crash();
        server.Restart();
        foreach (var voter in voters)
            cluster.Network.SetLatency(server.Node, voter.Node, SlowLink, SlowLink);
        await ElectAsync(cluster, server, voters);
        foreach (var voter in voters)
            voter.Crash();
    }

    // The old leader learns the new term from a heartbeat, and gets the entries right afterwards. If it learned the term from a reply, it
    // would have time to release its callers.
    private static async Task EndFaultsAtHeartbeatAsync(MachineCluster cluster, Server leader, Server old)
    {
        await cluster.PassAsync(Limits.InFlight);
        cluster.Network.Join(leader.Node, old.Node);
        cluster.Network.SetLatency(leader.Node, old.Node, SlowLink, SlowLink);
        long calls = leader.Node.Calls;
        await cluster.PassUntilAsync(Replication, () => leader.Node.Calls > calls);
        cluster.EndFaults();
    }

    // Only the candidate reaches a majority. No rule says that it must win, so the run goes on even if it doesn't.
    private static Task ElectAsync(MachineCluster cluster, Server candidate, IReadOnlyList<Server> voters)
    {
        cluster.ConnectOnly([candidate, .. voters]);
        cluster.Separate(voters[0], voters[1]);
        return cluster.PassUntilAsync(Rules.Election.Limit, () => candidate.Leads);
    }
}
