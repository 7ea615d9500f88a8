namespace Labs.EventualLab.Tests;

/// <summary>Part B: a key/value store in which the last put wins.</summary>
/// <remarks>Before each put, the scenario reads the key on the same server: the put's stamp must be higher.</remarks>
public sealed class StoreScenarios
{
    /// <summary>A later put replaces an earlier one on all servers, whichever server gets it.</summary>
    /// <remarks>Usual bug: a merge keeps the server's own value, or takes the one that arrived last.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_later_put_replaces_an_earlier_one_everywhere(EventualCluster cluster)
    {
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            // A put of the same value is also a new put.
            await cluster.PutAsync(cluster.Draw(random, 1)[0], random.Next(2) == 0 ? "other key" : "key", $"value {random.Next(2)}");
            await cluster.AgreeOnKeysAsync();
        }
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

    /// <summary>A put replaces the value that its server has shown, even if the servers' clocks are hours apart and run at different
    /// speeds.</summary>
    /// <remarks>Usual bug: stamps are times. A server whose clock is an hour slow then loses every put for an hour, and still confirms
    /// them.</remarks>
    [Scenario(Part = "B")]
    public async Task Clocks_do_not_decide_which_put_wins(EventualCluster cluster)
    {
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            foreach (var server in cluster.Servers)
            {
                server.Node.JumpClock(random.Between(-5.Seconds(), 5.Seconds()) * 1000);
                server.ClockDrift = random.Next(-100_000, 100_001);
            }

            var changed = cluster.Draw(random, 1)[0];
            await cluster.PutAsync(changed, "key", $"value {round}");
            await cluster.CountAsync(changed, random.Next(1, 100));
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

        var away = cluster.Draw(cluster.RandomFor(0), 1);
        var others = cluster.Except(away);
        cluster.Partition(away, others);
        await cluster.PutAsync(others[0], keys[0], null);
        await cluster.PutAsync(others[1], keys[1], null);
        await cluster.PutAsync(others[1], keys[1], "new");
        await cluster.PutAsync(others[1], keys[2], "again");
        await cluster.PassAsync(120.Seconds());

        // For servers that look at the time of day, a year passes.
        foreach (var server in others)
            server.Node.JumpClock(TimeSpan.FromDays(365));
        await cluster.PassAsync(1.Seconds());

        // It restarts when the faults end, and must still know of the deletions.
        others[1].Crash();

        cluster.EndFaults();
        await cluster.AgreeOnKeysAsync();
    }

    /// <summary>A server that crashes just before or after it saves a put never gives the same stamp to two puts, and never a lower stamp
    /// than it had seen.</summary>
    /// <remarks>Usual bugs: a server doesn't save the number from which it makes stamps; it saves a put only after it has confirmed it; it
    /// doesn't save what it gets from other servers.</remarks>
    [Scenario(Part = "B")]
    public async Task A_restarted_server_reuses_no_stamp(EventualCluster cluster)
    {
        var server = cluster.Draw(cluster.RandomFor(0), 1)[0];
        cluster.World.Announce("a server that is cut off gets a put, crashes and restarts, twelve times");
        for (var round = 0; round < 12; round++)
        {
            var random = cluster.RandomFor(round);
            cluster.ConnectOnly();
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
        await PutAfterNewerOnesAsync(cluster, server);
    }

    /// <summary>A server that starts late, with an empty disk, catches up with the others, and then its own puts win.</summary>
    /// <remarks>Usual bugs: servers send only new changes; a message has only some of many changes, but the version vector of all; a new
    /// server makes low stamps, and its puts lose to old ones; servers send all values if anything differs.</remarks>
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

        for (var number = 0; number < 300; number++)
            await cluster.AddAsync(others[number % others.Count], $"element {number}");

        cluster.World.Announce("a server starts with an empty disk, after the others got 40 puts and 300 elements");
        late.Restart();
        await cluster.AgreeOnKeysAsync();
        await cluster.AgreeOnSetAsync();
        cluster.World.Announce("the server that started late puts long values in ten keys");
        for (var key = 0; key < 10; key++)
            await cluster.PutAsync(late, $"key {key}", $"late{new string('.', 2000)}");
        await cluster.AgreeOnKeysAsync();
        cluster.World.Announce("one server puts twenty short values beside ten long ones, and the bytes are counted");
        await PutShortValuesAsync(cluster, late);

        cluster.World.Announce("one server deletes fifty keys with long names");
        for (var key = 0; key < 50; key++)
            await cluster.PutAsync(late, $"deleted {key}{new string('.', 100)}", null);
        await cluster.AgreeOnKeysAsync();

        cluster.World.Announce("nothing changes after many puts and deletions, and the bytes are counted");
        // Servers that agree don't send all values and deletions again and again.
        await cluster.PassAsync(1.Seconds());
        var bytes = cluster.Network.Bytes;
        await cluster.PassAsync(5.Seconds());
        Rules.QuietBytes.Times(5).Check(cluster.World, cluster.Network.Bytes - bytes, "bytes in 5 s in which no key was put");
    }

    /// <summary>All servers agree on keys, set and total after a random mix of all faults.</summary>
    /// <remarks>Usual bugs: those of the previous scenarios, in combination.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task All_servers_agree_after_a_storm(EventualCluster cluster)
    {
        var faults = cluster.Faults();
        for (var round = 1; round <= 25; round++)
        {
            var random = cluster.RandomFor(round);
            // A change on a server that is down would count as uncertain, and too many totals would be possible.
            foreach (var server in cluster.Draw(random, 3).Where(server => server.IsUp && !server.Node.IsPaused))
            {
                await cluster.PutAsync(server, $"key {random.Next(3)}", $"{round} on {server}");
                // An element can have the same text as a key.
                await cluster.AddAsync(server, random.Next(10) == 0 ? $"key {random.Next(3)}" : $"element {random.Next(50)}");
                await cluster.CountAsync(server, random.Next(-50, 50));
            }

            await faults.InjectAsync(random);
        }

        cluster.EndFaults();
        await cluster.AgreeOnKeysAsync();
        await cluster.AgreeOnSetAsync();
        await cluster.AgreeOnTotalAsync();
    }

    /// <summary>Puts short values one after the other. The servers must not send their long values again each time.</summary>
    private static async Task PutShortValuesAsync(EventualCluster cluster, Server server)
    {
        const int Puts = 20;
        await cluster.PassAsync(1.Seconds());
        var (bytes, start) = (cluster.Network.Bytes, cluster.World.Now);
        for (var put = 0; put < Puts; put++)
        {
            await cluster.PutAsync(server, "short", $"{put}");
            await cluster.PassAsync(cluster.RandomFor(put).Between(110.Milliseconds(), 190.Milliseconds()));
        }

        await cluster.AgreeOnKeysAsync();
        var seconds = (long)Math.Ceiling((cluster.World.Now - start).TotalSeconds);
        Rules.BytesPerPut.Times(Puts).Plus(seconds * Limits.QuietBytes).Check(
            cluster.World, cluster.Network.Bytes - bytes, "bytes while 20 short values were put");
    }

    // Another server puts the key several times, so its stamps are clearly higher. This server gets these puts, and then crashes.
    private static async Task PutAfterNewerOnesAsync(EventualCluster cluster, Server server)
    {
        for (var put = 0; put < 3; put++)
            await cluster.PutAsync(cluster.Except(server)[0], "key", $"newer {put}");
        await cluster.AgreeOnKeysAsync();
        var seen = server.Find("key")?.Stamp;
        cluster.ConnectOnly();
        server.Crash();
        server.Restart();
        var stamp = await cluster.PutAsync(server, "key", "newest");
        if (stamp <= seen)
            throw Rules.Stamps.Fail(
                cluster.World, $"{server} gave a put the stamp {stamp}, although \"key\" had stamp {seen} before the server crashed");

        cluster.EndFaults();
        await cluster.AgreeOnKeysAsync();
    }
}
