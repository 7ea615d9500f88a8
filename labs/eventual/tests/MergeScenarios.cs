namespace Labs.EventualLab.Tests;

/// <summary>Part A: each server accepts changes to a shared set and a shared total on its own, and all servers must converge.</summary>
/// <remarks>
/// <para>A scenario calls the servers directly, usually during faults: <c>AddAsync</c> adds an element to the set, and <c>CountAsync</c>
/// adds a number to the total. The cluster records every change. Its <c>AgreeOn...</c> methods fail the trial unless the servers agree
/// within 5 s, with nothing lost, invented or counted twice. A change on a server that is down, or that crashes during the call, may or may
/// not count.</para>
/// <para><c>ConnectOnly()</c> without arguments cuts all links between the servers. <c>EndFaults</c> restores the links and the reliable
/// network, cancels planned crashes, and restarts crashed servers.</para>
/// <para>There are three servers by default.</para>
/// </remarks>
public sealed class MergeScenarios
{
    /// <summary>An element that is added on one server is soon on all servers.</summary>
    /// <remarks>Usual bugs: a server never calls the others; it calls only one of them.</remarks>
    [Scenario(Part = "A")]
    public async Task A_change_soon_reaches_all_servers(EventualCluster cluster)
    {
        for (var round = 0; round < 5; round++)
        {
            var random = cluster.RandomFor(round);
            await cluster.AddAsync(cluster.Draw(random, 1)[0], $"element {random.Next(1000)}");
            await cluster.AgreeOnSetAsync();
        }
    }

    /// <summary>A server that can reach no other server still shows its own changes at once, and shares them when it is
    /// reconnected.</summary>
    /// <remarks>Usual bugs: a server waits for the others before it answers; it forgets changes that it could not send.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.5.0")]
    public async Task An_isolated_server_answers_from_its_own_data(EventualCluster cluster)
    {
        cluster.ConnectOnly();
        var random = cluster.RandomFor(0);
        foreach (var server in cluster.Servers)
        {
            // Every server adds "common" twice, and must still show it only once.
            // Labs simplifies a failed trial by rerunning it with some changes left out. ShowsOnly below asserts that the server has
            // exactly these changes, so they are marked as needed: a failed assertion then doesn't count in a rerun that lacks one of them.
            string[] elements = [$"{server.Id} a", $"{server.Id} b", "common"];
            foreach (var element in elements)
                await cluster.AddAsync(server, element, isNeeded: true);
            await cluster.AddAsync(server, "common", isNeeded: true);
            // Most of these numbers need more than 32 bits, which catches a total that is stored in an int.
            var change = random.NextInt64(-5_000_000_000_000, 5_000_000_000_000);
            await cluster.CountAsync(server, change, isNeeded: true);
            await cluster.CountAsync(server, 1, isNeeded: true);
            await cluster.PassAsync(random.Between(0.Seconds(), 12.Seconds()));
            server.ShowsOnly(elements, change + 1);
        }

        cluster.EndFaults();
        await cluster.AgreeOnSetAsync();
        await cluster.AgreeOnTotalAsync();
    }

    /// <summary>An element can be empty, or contain any characters. Elements that differ only in case are different.</summary>
    /// <remarks>Usual bug: the empty string is treated as "no element".</remarks>
    [Scenario(Part = "A", AddedIn = "1.5.0")]
    public async Task Elements_can_be_any_strings(EventualCluster cluster)
    {
        var random = cluster.RandomFor(0);
        foreach (var element in new[] { "", "common", "Common", "Capital", " a|b,c:d\n" })
            await cluster.AddAsync(cluster.Draw(random, 1)[0], element);
        await cluster.AgreeOnSetAsync();
    }

    /// <summary>All servers end up with exactly the elements that were added, although one message in five is lost, and others are late or
    /// duplicated.</summary>
    /// <remarks>Usual bugs: a server sends each change only once; a late message replaces newer data.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task Nothing_is_lost_and_nothing_is_invented(EventualCluster cluster)
    {
        cluster.Profile = cluster.Awful;
        for (var round = 0; round < 40; round++)
        {
            var random = cluster.RandomFor(round);
            await cluster.AddAsync(cluster.Draw(random, 1)[0], $"element {random.Next(60)}");
            await cluster.PassAsync(random.Between(0.Milliseconds(), 300.Milliseconds()));
        }

        cluster.EndFaults();
        await cluster.AgreeOnSetAsync();
    }

    /// <summary>Each change of the total counts exactly once although all servers change it at the same time on a bad network.</summary>
    /// <remarks>Usual bugs: a server adds totals when it merges, so a duplicated message counts twice; two servers write to one number, and
    /// one of the changes is lost; a merge keeps the greater total, so clients can't subtract.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task Each_change_of_the_total_counts_once(EventualCluster cluster)
    {
        cluster.World.Announce("one server adds 5 to the total, and later subtracts it again");
        await cluster.CountAsync(cluster.Servers[0], 5);
        await cluster.AgreeOnTotalAsync();
        await cluster.CountAsync(cluster.Servers[0], -5);
        await cluster.AgreeOnTotalAsync();

        cluster.World.Announce("servers change the total at the same time, while messages are lost, late or duplicated");
        cluster.Profile = cluster.Awful;
        for (var round = 0; round < 30; round++)
        {
            var random = cluster.RandomFor(round);
            await Task.WhenAll(cluster.Draw(random, 3).Select(server => cluster.CountAsync(server, random.Next(-100, 100))).ToList());
            await cluster.PassAsync(random.Between(0.Milliseconds(), 300.Milliseconds()));
        }

        cluster.World.Announce("the network is reliable again after ninety changes of the total, and all servers must agree");
        cluster.EndFaults();
        await cluster.AgreeOnTotalAsync();
    }

    /// <summary>A server that crashes and restarts still has all changes that it has accepted.</summary>
    /// <remarks>Usual bugs:
    /// <list type="bullet">
    /// <item>A server saves a change only after it has returned to the caller, or not at all.</item>
    /// <item>A restarted server numbers its changes from 0 again, so the others ignore its new changes as old.</item>
    /// <item>Changes that are loaded from disk count twice.</item>
    /// <item>Adding an existing element uses up a change number, but the number is not saved.</item>
    /// <item>A server sends a change, or confirms another server's change, before it has saved that change.</item>
    /// <item>A server saves a change and its version vector in two steps.</item>
    /// </list>
    /// </remarks>
    [Scenario(Part = "A", Servers = 3, ChangedIn = "1.20.0")]
    public async Task Accepted_changes_survive_a_crash(EventualCluster cluster)
    {
        cluster.World.Announce("in each of twenty rounds, a server gets two changes, and may be cut off or crash");
        for (var round = 0; round < 20; round++)
        {
            var random = cluster.RandomFor(round);
            var servers = cluster.Shuffled(random);
            var server = servers[0];
            var (change, pause) = (random.Next(1, 1000), random.Between(0.Milliseconds(), 500.Milliseconds()));
            if (random.Next(2) == 0)
            {
                // Give the server up to a second to merge another server's element, and then cut all links. The server's own changes then
                // come right after a merge, and no other server gets a copy that could hide their loss in a crash.
                var earlier = $"before element {round}";
                await cluster.AddAsync(servers[1], earlier);
                await cluster.PassUntilAsync(1.Seconds(), () => server.Elements?.Contains(earlier) == true);
                cluster.ConnectOnly();
            }

            // Sometimes plan a crash just before or after one of the server's next three effects (externally visible actions, such as a
            // save or a send). null means any kind of effect.
            if (random.Next(2) == 0)
                server.CrashAt(null, random.Next(1, 4), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            await cluster.CountAsync(server, change);
            await cluster.AddAsync(server, $"element {round}");
            // Crash at once, or after a pause in which the changes may spread, or not at all. Crash does nothing if the server is down.
            if (random.Next(2) == 0)
                server.Crash();
            await cluster.PassAsync(pause);
            if (random.Next(2) == 0)
                server.Crash();
            cluster.EndFaults();
        }

        cluster.World.Announce("all servers are up and connected after twenty rounds of changes and crashes, and must agree");
        await cluster.AgreeOnSetAsync();
        await cluster.AgreeOnTotalAsync();

        cluster.World.Announce("a server adds one element twice, restarts while it is cut off, adds another, and returns");
        // This catches servers that number their changes. The second Add leaves the set unchanged, but may still use up a number, which the
        // others learn during the following second. A server that hasn't saved that number reuses it after the crash. The others then
        // ignore the new element, because they believe that they already have that change.
        var target = cluster.Servers[0];
        await cluster.AddAsync(target, "twice");
        await cluster.AddAsync(target, "twice");
        await cluster.PassAsync(1.Seconds());
        cluster.ConnectOnly();
        target.Crash();
        target.Restart();
        await cluster.AddAsync(target, "after the crash");
        cluster.EndFaults();
        await cluster.AgreeOnSetAsync();

        await CrashDuringExchangesAsync(cluster);
    }

    private static async Task CrashDuringExchangesAsync(EventualCluster cluster)
    {
        var number = 0;
        Task AddAsync(Server server) => cluster.AddAsync(server, $"exchanged {++number}");
        Task CountAsync(Server server) => cluster.CountAsync(server, ++number);
        // Each kind of change gets its own crashes, because the save of one kind could hide that the other is saved too late.
        (string Name, Func<Server, Task> MakeAsync)[] changes = [("an element", AddAsync), ("a change of the total", CountAsync)];
        foreach (var crash in CrashPoint.Draw(cluster))
        {
            foreach (var (name, makeAsync) in changes)
            {
                cluster.World.Announce($"a server accepts {name}, and crashes {crash}");
                await CrashAsync(crash, () => makeAsync(crash.Victim));
                await RecoverAsync(crash);

                // If the peer has a change that the victim has lost, the victim's next change may get the same number.
                cluster.World.Announce($"a server accepts {name}, crashes {crash}, and accepts another");
                await CrashAsync(crash, () => makeAsync(crash.Victim));
                await makeAsync(crash.Victim);
                await RecoverAsync(crash);

                // If the victim has confirmed a change that it then loses, the peer may never send that change again.
                cluster.World.Announce($"a server hears of {name}, and crashes {crash}");
                await CrashAsync(crash, () => makeAsync(crash.Peer));
                await RecoverAsync(crash);
            }

            cluster.World.Announce($"a server that was cut off hears of three changes, and crashes {crash}");
            cluster.ConnectOnly();
            await AddAsync(crash.Peer);
            await CountAsync(crash.Peer);
            await CrashAsync(crash, () => AddAsync(crash.Peer));
            await RecoverAsync(crash);

            cluster.World.Announce("a server has crashed during seven exchanges with its peer; all are connected again, and must agree");
            cluster.EndFaults();
            await cluster.AgreeOnSetAsync();
            await cluster.AgreeOnTotalAsync();
        }
    }

    private static async Task CrashAsync(CrashPoint crash, Func<Task> changeAsync)
    {
        crash.Plan();
        await changeAsync();
        await crash.PassAsync(() => crash.Victim.Elements?.Count == crash.Peer.Elements?.Count && crash.Victim.Total == crash.Peer.Total);
        crash.Restart();
    }

    private static async Task RecoverAsync(CrashPoint crash)
    {
        await crash.AgreeAsync(Rules.SameSet, "the same set", "set", (server, other) => server.FindLack(other.Elements ?? []));
        // While a server is cut off, only Rules.Link demands that the total spreads. A restarted server gets the usual time to agree.
        var link = EventualCluster.With(Rules.Link, Rules.SameTotal.Limit).WithHints("different-totals");
        await crash.AgreeAsync(link, "the same total", "total", (server, other) =>
            server.Total == other.Total ? null : $"shows {server.Total}, but {other} shows {other.Total}");
    }
}
