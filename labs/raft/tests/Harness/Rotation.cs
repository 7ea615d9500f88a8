namespace Labs.RaftLab.Tests;

/// <summary>Makes the servers' logs diverge, by connecting one bare majority after another while commands are proposed to each server that
/// believes it leads.</summary>
/// <remarks>
/// <para>A bare majority is the smallest one, such as three of five servers. Leaders are mostly cut off in the middle of their work, and
/// servers that were cut off earlier return with their old entries. This mixes entries of different terms in many ways that crashes alone
/// rarely produce. The class checks nothing itself and demands no progress: the cluster checks every applied command in the
/// background.</para>
/// <para>The odds and counts only vary the trials; no check depends on them.</para>
/// <para>Adding or reordering a call of <c>random</c> changes the trial that a stored seed produces.</para>
/// </remarks>
internal sealed class Rotation(RaftCluster cluster, bool withCrashes = false)
{
    // The servers that are cut off. While the next majority is being chosen, these are still those of the previous round.
    private IReadOnlyList<RaftServer> _disconnected = [];

    /// <summary>Runs one round: connects a random set of servers, proposes a few commands, waits, and may propose another.</summary>
    /// <param name="round">The round's number, which selects its sequence of random numbers.</param>
    public async Task TurnAsync(int round)
    {
        var random = cluster.RandomFor(round);
        // Usually connect a bare majority that needs a new leader. Sometimes connect any number of servers, or let Draw pick them uniformly
        // at random. ConnectOnly also cuts the other servers off from each other.
        var size = random.Next(4) < 3 ? cluster.Majority : random.Next(1, cluster.Servers.Count + 1);
        var connected = random.Next(4) < 3 ? ChooseAvoidingLeaders(random, size) : cluster.Draw(random, size);
        cluster.ConnectOnly(connected);
        _disconnected = cluster.Except(connected);
        if (withCrashes)
            CrashAndRestart(random, connected);
        // The argument is the number of commands for each leader. The call doesn't wait for commits.
        await cluster.ProposeToLeadersAsync(random.Next(3));
        // With election timeouts of 300 to 600 ms, which the README suggests, the wait often ends before or soon after an election.
        var longestWait = random.Next(2) == 0 ? 700.Milliseconds() : 1500.Milliseconds();
        await cluster.PassAsync(random.Between(50.Milliseconds(), longestWait));
        await cluster.ProposeToLeadersAsync(random.Next(2));
    }

    // Crashes some disconnected servers, reboots some connected ones, and starts all connected servers that are down.
    private void CrashAndRestart(Random random, IReadOnlyList<RaftServer> connected)
    {
        foreach (var server in _disconnected.Where(_ => random.Next(3) == 0))
            server.Crash();
        foreach (var server in connected)
        {
            if (random.Next(5) == 0)
                server.Crash();
            server.Restart();
        }

        if (random.Next(3) == 0)
        {
            // Plan one more crash, just before or after one of a server's next few effects, such as a send or a save. The null stands for
            // any kind of effect, and the number says which effect, where 1 is the next.
            var boundary = random.Next(2) == 0 ? Boundary.Before : Boundary.After;
            connected[random.Next(connected.Count)].CrashAt(null, random.Next(1, 12), boundary);
        }
    }

    // Takes the servers that were cut off first, then the connected followers, and the connected leaders last. Ties are broken at random.
    private List<RaftServer> ChooseAvoidingLeaders(Random random, int size)
    {
        var leaders = cluster.Servers.Where(server => server.Leads && !_disconnected.Contains(server)).ToList();
        // Draw sorts its result by id, so shuffle it. OrderBy is stable, and keeps that order among equals.
        var shuffled = cluster.Draw(random, cluster.Servers.Count).ToArray();
        random.Shuffle(shuffled);
        var chosen = shuffled.OrderBy(server => leaders.Contains(server) ? 2 : _disconnected.Contains(server) ? 0 : 1).Take(size);
        return [.. chosen.OrderBy(server => server.Id)];
    }
}
