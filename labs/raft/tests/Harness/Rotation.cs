namespace Labs.RaftLab.Tests;

/// <summary>Connects one bare majority after the other, while commands are proposed to each server that believes it leads.</summary>
/// <remarks>Leaders are mostly cut off in the middle of their work, and servers that were cut off earlier return with their old entries.
/// This combines old and new entries in many ways that crashes rarely produce.</remarks>
internal sealed class Rotation(RaftCluster cluster, bool withCrashes = false)
{
    private IReadOnlyList<RaftServer> _away = [];

    /// <summary>Runs one turn: connects servers, proposes commands and waits, all for random values.</summary>
    public async Task TurnAsync(int round)
    {
        var random = cluster.RandomFor(round);
        var size = random.Next(4) < 3 ? cluster.Majority : random.Next(1, cluster.Servers.Count + 1);
        var connected = random.Next(4) < 3 ? WithoutLeaders(random, size) : cluster.Draw(random, size);
        cluster.ConnectOnly(connected);
        _away = cluster.Except(connected);
        if (withCrashes)
            Crash(random, connected);
        await cluster.ProposeToLeadersAsync(random.Next(3));
        // Often, this is just enough time for an election and one or two heartbeats.
        var most = random.Next(2) == 0 ? 700.Milliseconds() : 1500.Milliseconds();
        await cluster.PassAsync(random.Between(50.Milliseconds(), most));
        await cluster.ProposeToLeadersAsync(random.Next(2));
    }

    // Some disconnected servers crash, some connected ones restart with an empty memory, and one may crash soon.
    private void Crash(Random random, IReadOnlyList<RaftServer> connected)
    {
        foreach (var server in _away.Where(_ => random.Next(3) == 0))
            server.Crash();
        foreach (var server in connected)
        {
            if (random.Next(5) == 0)
                server.Crash();
            server.Restart();
        }

        if (random.Next(3) == 0)
        {
            var boundary = random.Next(2) == 0 ? Boundary.Before : Boundary.After;
            connected[random.Next(connected.Count)].CrashAt(null, random.Next(1, 12), boundary);
        }
    }

    // Prefers servers that were cut off, and avoids current leaders.
    private List<RaftServer> WithoutLeaders(Random random, int size)
    {
        var leaders = cluster.Servers.Where(server => server.Leads && !_away.Contains(server)).ToList();
        var drawn = cluster.Draw(random, cluster.Servers.Count).ToArray();
        random.Shuffle(drawn);
        var chosen = drawn.OrderBy(server => leaders.Contains(server) ? 2 : _away.Contains(server) ? 0 : 1).Take(size);
        return [.. chosen.OrderBy(server => server.Id)];
    }
}
