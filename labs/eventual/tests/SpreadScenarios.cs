namespace Labs.EventualLab.Tests;

/// <summary>Part A: changes must reach all servers, even indirectly, and without wasting requests or bytes.</summary>
/// <remarks>
/// <para>The servers replicate a set, to which <c>AddAsync</c> adds an element, and a total, to which <c>CountAsync</c> adds a number. The
/// <c>AgreeOn...</c> methods fail the trial unless all servers have all these changes in time, by default within 5 s.</para>
/// <para>Sending all data to everyone all the time would make the servers agree too, so two scenarios measure the traffic. The budgets in
/// <see cref="Rules"/> are for one second or one element. <c>Times</c> and <c>Plus</c> scale them, and <c>Check</c> fails the trial if the
/// measured amount is higher.</para>
/// </remarks>
public sealed class SpreadScenarios
{
    /// <summary>All changes reach all servers by being passed on, although only one link works at a time. They also spread while
    /// clients keep some servers busy.</summary>
    /// <remarks>The servers form a chain. Its links work one after the other, each for a second, from one end to the other and back. Usual
    /// bugs: a server passes on only its own changes; it waits for a call to an unreachable server, and misses the second in which it could
    /// reach its neighbour; it neglects some servers for as long as new changes keep coming.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.20.0")]
    public async Task Changes_travel_through_other_servers(EventualCluster cluster)
    {
        // A call to an unreachable server takes up to several seconds to fail.
        cluster.Profile = cluster.Reliable.WithLongDelays();
        // Cut all links, and give each server its own changes. Each server counts a different power of two, so a wrong total shows whose
        // change is missing.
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
            // Link connects these two servers, and cuts all other links. NoteEnd never fails the trial, but remembers the first link that
            // didn't carry an element across, for the message of a later failure.
            var link = cluster.Link(one, other);
            await cluster.PassAsync(Limits.Link);
            cluster.NoteEnd(link);
        }

        cluster.ConnectOnly();
        // Every link has had the time that Rules.Link allows, so the servers must agree already: check that rule with a time limit of zero.
        // WithHints only picks the section of FAILURES.md to which a failure links.
        var immediately = EventualCluster.With(Rules.Link, TimeSpan.Zero);
        await cluster.AgreeOnSetAsync(immediately);
        await cluster.AgreeOnTotalAsync(immediately.WithHints("different-totals"));

        cluster.World.Announce("all servers have new changes, and are connected again while clients keep changing the total on two");
        await SpreadWhileBusyAsync(cluster, round: 1, (server, _) => cluster.CountAsync(server, 1));
        cluster.World.Announce("all servers have new changes, and are connected again while clients keep adding elements on two");
        await SpreadWhileBusyAsync(cluster, round: 2, (server, number) => cluster.AddAsync(server, $"busy {number}"));
    }

    /// <summary>Two halves that were separated for half a minute soon agree, and send only the elements that differ.</summary>
    /// <remarks>Usual bugs: servers always send all their data; they send all their data whenever anything differs.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.9.0")]
    public async Task Reconnected_halves_send_only_what_differs(EventualCluster cluster)
    {
        const int ElementsPerSide = 10;
        cluster.World.Announce("the servers get a hundred long elements, and must agree");
        await AddLongElementsAsync(cluster);
        // A correct server may resend an element until the receiver acknowledges it, even if the receiver already got it from a third
        // server. Let that finish before the partition, or these long elements would be counted when it ends.
        await cluster.PassAsync(2.Seconds());
        var half = cluster.Draw(cluster.RandomFor(0), 2);
        cluster.World.Announce("the servers are split for half a minute, and each side gets ten elements");
        cluster.Partition(half, cluster.Except(half));
        for (var round = 0; round < ElementsPerSide; round++)
        {
            var random = cluster.RandomFor(round);
            await cluster.AddAsync(half[random.Next(half.Count)], $"one half, {round}");
            await cluster.AddAsync(cluster.Except(half)[random.Next(3)], $"other half, {round}");
            await cluster.PassAsync(3.Seconds());
        }

        cluster.World.Announce("two sides that differ in twenty elements are connected again, and the bytes are counted");
        cluster.EndFaults();
        var bytesBefore = cluster.Network.Bytes;
        var start = cluster.World.Now;
        await cluster.AgreeOnSetAsync();
        await cluster.PassAsync(1.Seconds());
        // The budget is an allowance for each element that differed, plus the allowance for idle traffic for each second, rounded up.
        var seconds = (long)Math.Ceiling((cluster.World.Now - start).TotalSeconds);
        Rules.BytesPerElement.Times(2 * ElementsPerSide).Plus(seconds * Limits.QuietBytes).Check(
            cluster.World, cluster.Network.Bytes - bytesBefore, "bytes to reconcile two partitions that differed in 20 elements");
    }

    /// <summary>Servers that agree send few messages and few bytes, but still spread a new change.</summary>
    /// <remarks>Usual bugs: servers always send all their data; there is no pause between two messages.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task Servers_that_agree_send_little(EventualCluster cluster)
    {
        cluster.World.Announce("the servers get a hundred long elements, and must agree");
        await AddLongElementsAsync(cluster);
        cluster.World.Announce("nothing changes for six seconds, and the requests and bytes are counted");
        await cluster.PassAsync(1.Seconds());
        var (callsBefore, bytesBefore) = (cluster.Network.Calls, cluster.Network.Bytes);
        await cluster.PassAsync(5.Seconds());
        Rules.QuietCalls.Times(5).Check(cluster.World, cluster.Network.Calls - callsBefore, "requests in 5 s in which nothing changed");
        Rules.QuietBytes.Times(5).Check(cluster.World, cluster.Network.Bytes - bytesBefore, "bytes in 5 s in which nothing changed");

        cluster.World.Announce("one server gets an element after six quiet seconds");
        await cluster.AddAsync(cluster.Servers[0], "after the pause");
        await cluster.AgreeOnSetAsync();
    }

    // Gives each server an element and a change of the total, which must reach all servers while two of them keep getting other changes.
    private static async Task SpreadWhileBusyAsync(EventualCluster cluster, int round, Func<Server, int, Task> change)
    {
        // The busy servers count far less than this, so their changes can't make up for a missing one.
        const int Amount = 100_000;
        var totalMin = cluster.Servers[0].Total + (cluster.Servers.Count * Amount);
        string[] elements = [.. cluster.Servers.Select(server => $"{round}, from {server.Id}")];
        cluster.ConnectOnly();
        foreach (var server in cluster.Servers)
        {
            await cluster.AddAsync(server, elements[server.Id], isNeeded: true);
            await cluster.CountAsync(server, Amount, isNeeded: true);
        }

        // The links are slower than usual, and a correct exchange may need several calls. So allow twice the rule's time.
        var link = Rules.Link.Plus(Limits.Link);
        await BusyServers.RunAsync(cluster, [.. cluster.Draw(cluster.RandomFor(round), 2)], change, async () =>
        {
            await cluster.UntilNoneLacksAsync(
                link, "the elements from before the connection to spread", cluster.Servers, "set", server => server.FindLack(elements));
            await cluster.UntilNoneLacksAsync(
                link.WithHints("different-totals"),
                "the changes of the total from before the connection to spread",
                cluster.Servers,
                "total",
                server => server.Total >= totalMin
                    ? null
                    : $"shows {server.Total}, but with those changes, the total is at least {totalMin}");
        });
        await cluster.AgreeOnSetAsync();
        await cluster.AgreeOnTotalAsync();
    }

    // Makes the set so large (about 30,000 bytes) that resending it breaks the budgets. In particular, five copies of the whole set must
    // exceed the budget for reconnecting two halves.
    private static async Task AddLongElementsAsync(EventualCluster cluster)
    {
        var padding = new string('.', 300);
        for (var number = 0; number < 100; number++)
            await cluster.AddAsync(cluster.Servers[number % cluster.Servers.Count], $"{number}{padding}");
        await cluster.AgreeOnSetAsync();
    }
}
