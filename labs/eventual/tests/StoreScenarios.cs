namespace Labs.EventualLab.Tests;

/// <summary>Part B: a replicated key/value store in which the last put wins.</summary>
/// <remarks>
/// <para>Each server accepts puts on its own, and gives each put a number, its <i>stamp</i>. For example, two servers that can't reach each
/// other put x = a with stamp 7 and x = b with stamp 9. Once they are connected, both must show b. A put of <c>null</c> deletes the key.
/// The servers also keep the set (<c>AddAsync</c>) and the total (<c>CountAsync</c>) of part A.</para>
/// <para>A scenario makes changes during faults, ends the faults, and calls an <c>AgreeOn...</c> method. It needs no expected values,
/// because the cluster records every change. The trial fails unless the servers agree with each other and with that record within 5 s. A
/// change on a server that is down, or that crashes during the call, may or may not count. <c>AgreeOnKeysAsync</c> also checks that each
/// put got a new stamp, higher than the stamp that the key had on that server just before.</para>
/// </remarks>
public sealed class StoreScenarios
{
    /// <summary>A later put replaces an earlier one on all servers, whichever server gets it, and even while clients keep putting
    /// other values.</summary>
    /// <remarks>Usual bugs: a merge keeps the server's own value, or takes the one that arrived last; a server sends a key only when the
    /// key has stopped changing.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.20.0")]
    public async Task A_later_put_replaces_an_earlier_one_everywhere(EventualCluster cluster)
    {
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            // There are only two values, so a key often gets the value that it already has. Such a put needs a new stamp too.
            await cluster.PutAsync(cluster.Draw(random, 1)[0], random.Next(2) == 0 ? "other key" : "key", $"value {random.Next(2)}");
            await cluster.AgreeOnKeysAsync();
        }

        cluster.World.Announce("all servers have new puts, and are connected again while clients keep putting on two");
        await SpreadWhileBusyAsync(cluster);
    }

    /// <summary>Keys and values can be empty, or contain any characters.</summary>
    /// <remarks>Usual bug: an empty value counts as a deletion.</remarks>
    [Scenario(Part = "B", AddedIn = "1.5.0")]
    public async Task Keys_and_values_can_be_any_strings(EventualCluster cluster)
    {
        var random = cluster.RandomFor(0);
        foreach (var (key, value) in new[] { ("", "value"), ("key", ""), ("Key", " a|b,c:d\n") })
            await cluster.PutAsync(cluster.Draw(random, 1)[0], key, value);
        await cluster.AgreeOnKeysAsync();
    }

    /// <summary>If servers that can't reach each other put the same key, one value wins on all of them when they are connected.</summary>
    /// <remarks>Usual bugs: two puts have the same stamp, and each server keeps the one that arrived first; each server prefers its own
    /// value.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task Concurrent_puts_of_a_key_settle_on_one_value(EventualCluster cluster)
    {
        for (var round = 0; round < 3; round++)
        {
            var random = cluster.RandomFor(round);
            // Cut all links between the servers, so that each puts both keys without hearing of the others. They all start from the same
            // state and make similar numbers of puts, so stamps that come from a plain counter collide.
            cluster.ConnectOnly();
            foreach (var server in cluster.Shuffled(random))
            {
                for (var put = random.Next(1, 3); put > 0; put--)
                    await cluster.PutAsync(server, "contested", $"{round}, {server}, {put}");
                await cluster.PutAsync(server, $"key {round}", $"{server}");
            }

            cluster.EndFaults();
            await cluster.AgreeOnKeysAsync();
        }
    }

    /// <summary>A put replaces the value that its server had, even if the servers' clocks are hours apart and run at different
    /// speeds.</summary>
    /// <remarks>Usual bug: stamps are times of day. A server whose clock is an hour slow then accepts puts for an hour that all lose to
    /// older puts.</remarks>
    [Scenario(Part = "B")]
    public async Task Clocks_do_not_decide_which_put_wins(EventualCluster cluster)
    {
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            foreach (var server in cluster.Servers)
            {
                // Each server's time of day jumps by up to 5,000 s, and its clock runs up to 10 % fast or slow (in parts per million).
                server.Node.JumpClock(random.Between(-5.Seconds(), 5.Seconds()) * 1000);
                server.ClockDrift = random.Next(-100_000, 100_001);
            }

            var writer = cluster.Draw(random, 1)[0];
            await cluster.PutAsync(writer, "key", $"value {round}");
            // Merging the total must not depend on clocks either.
            await cluster.CountAsync(writer, random.Next(1, 100));
            await cluster.AgreeOnTotalAsync();
            await cluster.AgreeOnKeysAsync();
        }
    }

    /// <summary>A deleted key stays deleted when a server that still has it returns after two minutes.</summary>
    /// <remarks>Usual bugs: a deletion only removes the key, so the next merge brings it back; a server forgets a deletion before all
    /// others know of it.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_deleted_key_stays_deleted(EventualCluster cluster)
    {
        string[] keys = ["deleted", "deleted and put again", "replaced", "untouched"];
        foreach (var key in keys)
            await cluster.PutAsync(cluster.Servers[0], key, "old");
        await cluster.AgreeOnKeysAsync();

        var cutOff = cluster.Draw(cluster.RandomFor(0), 1);
        var others = cluster.Except(cutOff);
        cluster.Partition(cutOff, others);
        await cluster.PutAsync(others[0], keys[0], null);
        await cluster.PutAsync(others[1], keys[1], null);
        await cluster.PutAsync(others[1], keys[1], "new");
        await cluster.PutAsync(others[1], keys[2], "again");
        await cluster.PassAsync(120.Seconds());

        // A server may be cut off for any length of time, so a deletion must never expire. In case the servers expire deletions by the time
        // of day, make a year pass on their clocks.
        foreach (var server in others)
            server.Node.JumpClock(TimeSpan.FromDays(365));
        await cluster.PassAsync(1.Seconds());

        // This server restarts when the faults end, and must still know of the deletions.
        others[1].Crash();

        cluster.EndFaults();
        await cluster.AgreeOnKeysAsync();
    }

    /// <summary>A server that crashes just before or after it saves a put never gives the same stamp to two puts, and never gives a stamp
    /// lower than one it had seen.</summary>
    /// <remarks>Usual bugs: a server doesn't save the counter from which it makes stamps; it saves a put only after <c>Put</c> has
    /// returned; it doesn't save what it gets from other servers; it sends or confirms a put before it saves the put; it saves the puts and
    /// the counter in two steps.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.20.0")]
    public async Task A_restarted_server_reuses_no_stamp(EventualCluster cluster)
    {
        var server = cluster.Draw(cluster.RandomFor(0), 1)[0];
        cluster.World.Announce("a server that is cut off gets a put, crashes and restarts, twelve times");
        for (var round = 0; round < 12; round++)
        {
            var random = cluster.RandomFor(round);
            cluster.ConnectOnly();
            // In about half of the rounds, plan a crash just before or after the server's next save. Otherwise, the server crashes as soon
            // as the put has returned. Crash does nothing if the server is already down.
            if (random.Next(2) == 0)
                server.CrashAt(EffectKind.Save, 1, random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            await cluster.PutAsync(server, "key", $"value {round}");
            server.Crash();
            await cluster.PassAsync(random.Between(0.Milliseconds(), 100.Milliseconds()));
            server.Restart();
        }

        cluster.World.Announce("a server that has crashed around twelve puts is connected again, and all must agree");
        cluster.EndFaults();
        await cluster.AgreeOnKeysAsync();
        cluster.World.Announce("a server learns of another's puts, restarts while it is cut off, puts the same key, and returns");
        await PutAfterMergeAndRestartAsync(cluster, server);
        foreach (var (round, crash) in CrashPoint.Draw(cluster).Index())
            await CrashDuringExchangesAsync(cluster, crash, round);
    }

    /// <summary>A server that starts late, with an empty disk, catches up with the others, and then its own puts win.</summary>
    /// <remarks>The second half of the scenario checks that the servers don't resend data that all of them have: first while short values
    /// are put, and then while nothing changes. Usual bugs:
    /// <list type="bullet">
    /// <item>Servers send only new changes.</item>
    /// <item>A message carries only some of the missing changes, but its version vector (the number of changes that it covers from each
    /// server) claims that it has them all.</item>
    /// <item>A new server makes low stamps, so its puts lose to old puts.</item>
    /// <item>Servers send all values if anything differs.</item>
    /// </list>
    /// </remarks>
    [Scenario(Part = "B")]
    public async Task A_server_that_starts_late_catches_up(EventualCluster cluster)
    {
        var late = cluster.Draw(cluster.RandomFor(0), 1)[0];
        cluster.World.Announce("one server is down from the start, while the others get 40 puts and 300 elements");
        late.Crash();
        var others = cluster.Except(late);
        for (var round = 0; round < 40; round++)
        {
            var random = cluster.RandomFor(round);
            await cluster.PutAsync(
                others[random.Next(others.Count)], $"key {random.Next(10)}", random.Next(5) == 0 ? null : $"value {round}");
            await cluster.PassAsync(random.Between(0.Milliseconds(), 50.Milliseconds()));
        }

        // A large backlog catches servers that limit the size of a message, and never send the rest.
        for (var number = 0; number < 300; number++)
            await cluster.AddAsync(others[number % others.Count], $"element {number}");

        cluster.World.Announce("a server starts with an empty disk, after the others got 40 puts and 300 elements");
        late.Restart();
        await cluster.AgreeOnKeysAsync();
        await cluster.AgreeOnSetAsync();

        cluster.World.Announce("the server that started late puts long values in ten keys");
        // These puts must win over the old values. They also prepare the first byte count: the values total 20,000 bytes, about twice what
        // the servers may send for each short put. So servers that resend them even once for each put exceed the budget.
        for (var key = 0; key < 10; key++)
            await cluster.PutAsync(late, $"key {key}", $"late{new string('.', 2000)}");
        await cluster.AgreeOnKeysAsync();
        cluster.World.Announce("one server puts twenty short values beside ten long ones, and the bytes are counted");
        await PutShortValuesAsync(cluster, late);

        cluster.World.Announce("one server deletes fifty keys with long names");
        // Prepare the second byte count. These keys total about 5,500 bytes, and idle servers may send 60,000 bytes a second (QuietBytes).
        for (var key = 0; key < 50; key++)
            await cluster.PutAsync(late, $"deleted {key}{new string('.', 100)}", null);
        await cluster.AgreeOnKeysAsync();

        cluster.World.Announce("nothing changes after many puts and deletions, and the bytes are counted");
        // Let the last exchanges finish, and then measure for 5 s against five times the budget for one idle second. Servers that keep
        // resending the long values, or the deletions with their long keys, exceed that.
        await cluster.PassAsync(1.Seconds());
        var bytesBefore = cluster.Network.Bytes;
        await cluster.PassAsync(5.Seconds());
        Rules.QuietBytes.Times(5).Check(cluster.World, cluster.Network.Bytes - bytesBefore, "bytes in 5 s in which no key was put");
    }

    /// <summary>All servers agree on the keys, the set and the total after a storm, which is a random mix of all kinds of fault.</summary>
    /// <remarks>Usual bugs: those of the previous scenarios, in combination.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task All_servers_agree_after_a_storm(EventualCluster cluster)
    {
        var faults = cluster.Faults();
        for (var round = 1; round <= 25; round++)
        {
            var random = cluster.RandomFor(round);
            // Skip servers that are down: the cluster would record their changes as "may have happened", and then accept too many different
            // totals. Skip paused servers, because a call would block the scenario until the server resumes.
            foreach (var server in cluster.Draw(random, 3).Where(server => server.IsUp && !server.Node.IsPaused))
            {
                await cluster.PutAsync(server, $"key {random.Next(3)}", $"{round} on {server}");
                // Some elements have the same text as a key. The set and the store must not get in each other's way.
                await cluster.AddAsync(server, random.Next(10) == 0 ? $"key {random.Next(3)}" : $"element {random.Next(50)}");
                await cluster.CountAsync(server, random.Next(-50, 50));
            }

            // Inject one random fault or repair, and let up to 1.5 s pass.
            await faults.InjectAsync(random);
        }

        cluster.EndFaults();
        await cluster.AgreeOnKeysAsync();
        await cluster.AgreeOnSetAsync();
        await cluster.AgreeOnTotalAsync();
    }

    /// <summary>Puts short values one after the other, and checks that the servers don't resend their long values for each put.</summary>
    private static async Task PutShortValuesAsync(EventualCluster cluster, Server server)
    {
        const int Puts = 20;
        await cluster.PassAsync(1.Seconds());
        var (bytesBefore, start) = (cluster.Network.Bytes, cluster.World.Now);
        for (var put = 0; put < Puts; put++)
        {
            await cluster.PutAsync(server, "short", $"{put}");
            // With shorter pauses, more puts share one exchange. With longer pauses, the budget grows.
            await cluster.PassAsync(cluster.RandomFor(put).Between(110.Milliseconds(), 190.Milliseconds()));
        }

        await cluster.AgreeOnKeysAsync();
        // The budget is 1,000 bytes for each put, plus 60,000 bytes of idle traffic for each second, rounded up. At one put every 150 ms,
        // that makes about 10,000 bytes for each put.
        var seconds = (long)Math.Ceiling((cluster.World.Now - start).TotalSeconds);
        Rules.BytesPerPut.Times(Puts).Plus(seconds * Limits.QuietBytes).Check(
            cluster.World, cluster.Network.Bytes - bytesBefore, "bytes while 20 short values were put");
    }

    // Checks that stamps learned from other servers survive a crash:
    // 1. Another server puts the key several times, so that its stamp is clearly higher than any of this server's own.
    // 2. This server merges those puts, and restarts while it is cut off, so it can't learn them again.
    // 3. This server puts the key, and must still give it a higher stamp.
    private static async Task PutAfterMergeAndRestartAsync(EventualCluster cluster, Server server)
    {
        for (var put = 0; put < 3; put++)
            await cluster.PutAsync(cluster.Except(server)[0], "key", $"newer {put}");
        await cluster.AgreeOnKeysAsync();
        var stampBeforeCrash = server.Find("key")?.Stamp;
        cluster.ConnectOnly();
        server.Crash();
        server.Restart();
        var stamp = await cluster.PutAsync(server, "key", "newest");
        // The stamp is null if Labs has skipped the put, in a rerun that simplifies a failed trial. "<=" with null is false, so the check
        // then passes.
        if (stamp <= stampBeforeCrash)
            throw Rules.Stamps.Fail(
                cluster.World,
                $"{server} gave a put the stamp {stamp}, although \"key\" had stamp {stampBeforeCrash} before the server crashed");

        cluster.EndFaults();
        await cluster.AgreeOnKeysAsync();
    }

    // Each server puts its own key, and two of them keep replacing the value. Each first put, or a later one, must reach all servers.
    private static async Task SpreadWhileBusyAsync(EventualCluster cluster)
    {
        cluster.ConnectOnly();
        List<(string Key, long Stamp)> puts = [];
        foreach (var server in cluster.Servers)
            puts.Add((KeyOf(server), await cluster.PutAsync(server, KeyOf(server), "first") ?? 0));
        // Puts get as much time here as anywhere else in this part.
        var link = EventualCluster.With(Rules.Link, Rules.SameValues.Limit).WithHints("different-values");
        await BusyServers.RunAsync(
            cluster,
            [.. cluster.Draw(cluster.World.RandomFor("busy"), 2)],
            (server, number) => cluster.PutAsync(server, KeyOf(server), $"busy {number}"),
            async () =>
            {
                foreach (var (key, stamp) in puts)
                {
                    await cluster.UntilNoneLacksAsync(
                        link,
                        "the puts from before the connection to spread",
                        cluster.Servers,
                        ShownState.NameOfKey(key),
                        server => server.Find(key)?.Stamp >= stamp ? null : $"lacks the put of \"{key}\" with stamp {stamp}");
                }
            });
        await cluster.AgreeOnKeysAsync();

        static string KeyOf(Server server) => $"of {server}";
    }

    private static async Task CrashDuringExchangesAsync(EventualCluster cluster, CrashPoint crash, int round)
    {
        var (victim, peer) = (crash.Victim, crash.Peer);
        cluster.World.Announce($"a server accepts a put, and crashes {crash}");
        await CrashAsync(victim, $"{round}: only put");
        await RecoverAsync();

        // If the peer has a put that the victim has lost, the victim's next put may get the same stamp.
        cluster.World.Announce($"a server accepts a put, crashes {crash}, and puts the same key");
        await CrashAsync(victim, $"{round}: before the crash");
        await cluster.PutAsync(victim, "key", $"{round}: after the crash");
        await RecoverAsync();

        // If the victim has confirmed a put that it then loses, the peer may never send that put again.
        cluster.World.Announce($"a server hears of a put, and crashes {crash}");
        await CrashAsync(peer, $"{round}: of the peer");
        await RecoverAsync();
        cluster.World.Announce($"a server hears of a deletion, and crashes {crash}");
        await CrashAsync(peer, value: null);
        await RecoverAsync();

        // The peer's stamps get well ahead of the victim's. A victim that has saved the puts must also have saved its raised counter.
        cluster.World.Announce($"a server that was cut off hears of four puts, crashes {crash}, and puts a key");
        cluster.ConnectOnly();
        await cluster.PutAsync(peer, "other key", $"{round}: apart");
        for (var put = 0; put < 2; put++)
            await cluster.PutAsync(peer, "key", $"{round}: apart {put}");
        await CrashAsync(peer, $"{round}: newest");
        await cluster.PutAsync(victim, "key", $"{round}: after the merge");
        cluster.History.CheckEachKey();
        await RecoverAsync();

        cluster.World.Announce("a server has crashed during five exchanges with its peer; all are connected again, and must agree");
        cluster.EndFaults();
        await cluster.AgreeOnKeysAsync();

        async Task CrashAsync(Server writer, string? value)
        {
            crash.Plan();
            await cluster.PutAsync(writer, "key", value);
            await crash.PassAsync(() => victim.Find("key") == peer.Find("key"));
            crash.Restart();
        }

        async Task RecoverAsync()
        {
            foreach (var key in cluster.History.Keys)
            {
                await crash.AgreeAsync(Rules.SameValues, "the same values", ShownState.NameOfKey(key), (server, other) =>
                    server.Find(key) == other.Find(key)
                        ? null
                        : $"has {Show(server, key)} in \"{key}\", but {other} has {Show(other, key)}");
            }
        }

        static string Show(Server server, string key) => server.Find(key) is { Stamp: > 0 } found
            ? $"{(found.Value is null ? "null" : $"\"{found.Value}\"")} with stamp {found.Stamp}"
            : "nothing";
    }
}
