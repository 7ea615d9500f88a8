namespace Labs.RaftLab.Tests;

/// <summary>Tests for races inside one Raft server, by sending it a second message while it may still be handling the first (part
/// B).</summary>
/// <remarks>
/// <para>A handler that awaits something, such as its disk, lets other handlers run, so what it checked before the await may no longer
/// hold. The window is only a few milliseconds wide, so these scenarios try many random timings.</para>
/// <para>The assertions are implicit: the cluster checks that all servers apply the same commands, each only once. <c>AgreeAsync</c>
/// proposes new commands until the given servers (by default, all) apply one, and fails the trial if that takes too long.
/// <c>ProposeToLeadersAsync</c> proposes a number of commands to each server that believes it leads, and doesn't wait for a commit. Each
/// scenario has three servers. Numbers such as 5.3 are sections of the Raft paper.</para>
/// </remarks>
public sealed class AgreementRaceScenarios
{
    /// <summary>A server that is asked for its vote and gets new commands at about the same time doesn't help to commit a command and then
    /// elect a server that lacks it (5.4.1).</summary>
    /// <remarks>The leader and the candidate can reach only this server. Usual bugs: a voter compares the logs, awaits something, and then
    /// votes by the old result; a follower checks the term, awaits something, and then appends entries of a leader whose term is
    /// over.</remarks>
    [Scenario(Part = "B")]
    public async Task A_command_that_arrives_during_a_vote_is_kept(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync(Rules.Election);
            var (candidate, voter) = (cluster.Except(leader)[round % 2], cluster.Except(leader)[1 - (round % 2)]);
            await cluster.PassAsync(Waits.InFlight);

            // Cut the link between leader and candidate. Without heartbeats, the candidate times out, and its first outgoing call is the
            // sign that it has asked for votes. If there is no call within 1 s, the round just goes on.
            cluster.Separate(leader, candidate);
            cluster.Network.SetLatency(candidate.Node, voter.Node, 5.Milliseconds(), 5.Milliseconds());
            var callsBefore = candidate.Node.Calls;
            await cluster.PassUntilAsync(1.Seconds(), () => candidate.Node.Calls > callsBefore);

            // The request takes 5 ms, and PassUntilAsync notices it up to 1 ms after it was sent. So the command is proposed between about
            // 4 ms before the request reaches the voter and 3 ms after.
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 7.Milliseconds()));
            await cluster.ProposeToLeadersAsync([leader], 1);
            await cluster.PassAsync(10.Milliseconds());

            // Continue without the old leader. If it has committed the command, the next leader must have that command too.
            cluster.EndFaults();
            cluster.Isolate(leader);
            await cluster.AgreeAsync(cluster.Except(leader));
            cluster.EndFaults();
        }

        await cluster.AgreeAsync();
    }

    /// <summary>Each entry is in the log only once, although every request arrives twice and new commands follow within milliseconds
    /// (5.3).</summary>
    /// <remarks>Usual bug: a follower determines which entries are new, waits for its disk, and then appends them.</remarks>
    [Scenario(Part = "B")]
    public async Task Immediate_duplicates_append_nothing_twice(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            // Each request's duplicate arrives within 5 ms, about as long as a disk write takes. The commands below come just as quickly.
            cluster.Profile = Networks.TwiceAtOnce;
            for (var i = 0; i < 30; i++)
            {
                await cluster.ProposeToLeadersAsync(random.Next(1, 3));
                await cluster.PassAsync(random.Between(TimeSpan.Zero, 4.Milliseconds()));
            }

            // Sometimes cut the leader off, so that a follower that got the duplicates may take over.
            if (random.Next(2) == 0)
                cluster.Isolate(cluster.Servers.Where(server => server.Leads));
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 700.Milliseconds()));
            cluster.EndFaults();
            await cluster.AgreeAsync();
        }
    }
}
