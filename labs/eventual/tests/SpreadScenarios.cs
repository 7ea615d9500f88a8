namespace Labs.EventualLab.Tests;

/// <summary>Part A: changes spread to all servers with few messages.</summary>
public sealed class SpreadScenarios
{
    /// <summary>All changes reach all servers, through others, although only one link works at a time.</summary>
    /// <remarks>Each link works for a second. Usual bugs: a server passes on only its own changes; it waits for a server that is cut off,
    /// and misses the second in which it could reach another one.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task Changes_travel_through_other_servers(EventualCluster cluster)
    {
        // A caller learns only after some seconds that a server can't be reached.
        cluster.Profile = cluster.Reliable.WithLongDelays();
        cluster.ConnectOnly();
        var chain = cluster.Shuffled(cluster.RandomFor(0));
        foreach (var server in chain)
        {
            await cluster.AddAsync(server, $"from {server.Id}");
            await cluster.CountAsync(server, 1 << server.Id);
        }

        cluster.World.Announce(
            $"changes must travel along the chain of servers {string.Join('-', chain.Select(server => server.Id))} and back: "
            + "one link after the other works for 1 s, and at the end none does");
        var links = chain.Zip(chain.Skip(1)).ToList();
        foreach (var (one, other) in links.Concat(links.AsEnumerable().Reverse()))
        {
            var link = cluster.Link(one, other);
            await cluster.PassAsync(Limits.Link);
            cluster.NoteEnd(link);
        }

        cluster.ConnectOnly();
        // Each link has had its time.
        var now = EventualCluster.With(Rules.Link, TimeSpan.Zero);
        await cluster.AgreeOnSetAsync(now);
        await cluster.AgreeOnTotalAsync(now.WithHints("different-totals"));
    }

    /// <summary>Two halves that were separated for half a minute soon agree, and send only the elements that differ.</summary>
    /// <remarks>Usual bugs: servers always send all their data; they send all their data whenever anything differs.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.9.0")]
    public async Task Reconnected_halves_send_only_what_differs(EventualCluster cluster)
    {
        const int Each = 10;
        cluster.World.Announce("the servers get a hundred long elements, and must agree");
        await FillAsync(cluster);
        // A server may send an element until the receiver confirms it, even if that one has got it from a third server.
        await cluster.PassAsync(2.Seconds());
        var half = cluster.Draw(cluster.RandomFor(0), 2);
        cluster.World.Announce("the servers are split for half a minute, and each side gets ten elements");
        cluster.Partition(half, cluster.Except(half));
        for (var round = 0; round < Each; round++)
        {
            var random = cluster.RandomFor(round);
            await cluster.AddAsync(half[random.Next(half.Count)], $"one half, {round}");
            await cluster.AddAsync(cluster.Except(half)[random.Next(3)], $"other half, {round}");
            await cluster.PassAsync(3.Seconds());
        }

        cluster.World.Announce("two sides that differ in twenty elements are connected again, and the bytes are counted");
        cluster.EndFaults();
        var bytes = cluster.Network.Bytes;
        var start = cluster.World.Now;
        await cluster.AgreeOnSetAsync();
        await cluster.PassAsync(1.Seconds());
        var seconds = (long)Math.Ceiling((cluster.World.Now - start).TotalSeconds);
        Rules.BytesPerElement.Times(2 * Each).Plus(seconds * Limits.QuietBytes).Check(
            cluster.World, cluster.Network.Bytes - bytes, "bytes to reconcile two partitions that differed in 20 elements");
    }

    /// <summary>Servers that agree send few messages and few bytes.</summary>
    /// <remarks>Usual bugs: servers always send all their data; there is no pause between two messages.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task Servers_that_agree_send_little(EventualCluster cluster)
    {
        cluster.World.Announce("the servers get a hundred long elements, and must agree");
        await FillAsync(cluster);
        cluster.World.Announce("nothing changes for six seconds, and the requests and bytes are counted");
        await cluster.PassAsync(1.Seconds());
        var (calls, bytes) = (cluster.Network.Calls, cluster.Network.Bytes);
        await cluster.PassAsync(5.Seconds());
        Rules.QuietCalls.Times(5).Check(cluster.World, cluster.Network.Calls - calls, "requests in 5 s in which nothing changed");
        Rules.QuietBytes.Times(5).Check(cluster.World, cluster.Network.Bytes - bytes, "bytes in 5 s in which nothing changed");

        cluster.World.Announce("one server gets an element after six quiet seconds");
        await cluster.AddAsync(cluster.Servers[0], "after the pause");
        await cluster.AgreeOnSetAsync();
    }

    private static async Task FillAsync(EventualCluster cluster)
    {
        // Five copies of the whole set must exceed the limit for two halves that differ.
        var filling = new string('.', 300);
        for (var number = 0; number < 100; number++)
            await cluster.AddAsync(cluster.Servers[number % cluster.Servers.Count], $"{number}{filling}");
        await cluster.AgreeOnSetAsync();
    }
}
