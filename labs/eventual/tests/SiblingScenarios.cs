namespace Labs.EventualLab.Tests;

/// <summary>Part D: the values of concurrent writes to a key are kept side by side, as <i>siblings</i>, until a client merges
/// them.</summary>
/// <remarks>
/// <para>A read returns the siblings and a <i>context</i> that describes them. The client passes that context to its next write, which must
/// replace exactly the values that the client has read. A client is not a node here, but only a <see cref="SeenValues"/>: the result of its
/// last read.</para>
/// <para><c>ReplaceAsync(from, to, ...)</c> reads on the first server, and writes on the second with that context. The cluster records
/// every write, and <c>AgreeAsync</c> fails the trial unless, within 5 s, every server has exactly the values that no write has
/// replaced.</para>
/// <para><c>ConnectOnly()</c> without arguments cuts all links between the servers. <c>EndFaults</c> restores the links, and restarts or
/// resumes the servers.</para>
/// </remarks>
public sealed class SiblingScenarios
{
    private const string Cart = "cart";

    /// <summary>A write replaces the values that its client has read, whichever server it read them from, and no other values.</summary>
    /// <remarks>Usual bugs: the last write wins; a server that accepts two concurrent writes treats the second as a replacement of the
    /// first; a server replaces only the values that it already has.</remarks>
    [Scenario(Part = "D")]
    public async Task A_write_replaces_only_what_its_client_has_read(SiblingCluster cluster)
    {
        for (var round = 0; round < 5; round++)
        {
            cluster.World.Announce("a client reads a value from one server, and replaces it on another that hasn't received it yet");
            var servers = cluster.Shuffled(cluster.RandomFor(round));
            cluster.ConnectOnly();
            // The first value reaches servers[1] only after the write that replaces it, and must not become a sibling then.
            await cluster.ReplaceAsync(servers[0], servers[0], Cart, $"{round}: first value");
            await cluster.ReplaceAsync(servers[0], servers[1], Cart, $"{round}: second value");
            cluster.EndFaults();
            await cluster.AgreeAsync();

            cluster.World.Announce("two clients that have read the same values both write on one server");
            // Neither client has read the other's write, so both values must survive.
            var seen = await cluster.ReadAsync(servers[0], Cart) ?? SeenValues.None;
            await cluster.WriteAsync(servers[1], Cart, $"{round}: first client", seen);
            await cluster.WriteAsync(servers[1], Cart, $"{round}: second client", seen);
            await cluster.AgreeAsync();
        }
    }

    /// <summary>If clients write a key on both sides of a partition, all servers have both values later, until one write replaces
    /// them.</summary>
    /// <remarks>Usual bugs: the last write wins; a server that still has a replaced value brings it back.</remarks>
    [Scenario(Part = "D", Servers = 5)]
    public async Task Writes_on_both_sides_of_a_partition_are_kept_until_a_merge(SiblingCluster cluster)
    {
        for (var round = 0; round < 3; round++)
        {
            var servers = cluster.Shuffled(cluster.RandomFor(round));
            cluster.World.Announce("clients write one key on both sides of a partition, which then ends");
            cluster.Partition(servers[..2], servers[2..]);
            await cluster.ReplaceAsync(servers[0], servers[0], Cart, $"{round}: one side");
            await cluster.ReplaceAsync(servers[2], servers[3], Cart, $"{round}: other side");
            await cluster.PassAsync(1.Seconds());
            cluster.EndFaults();
            await cluster.AgreeAsync();

            cluster.World.Announce("a write replaces both values while a server that has them is cut off; then it returns");
            // This server misses the merge, and must not bring the two old values back when it returns.
            cluster.Isolate(servers[4]);
            await cluster.ReplaceAsync(servers[0], servers[1], Cart, $"{round}: merged");
            await cluster.PassAsync(1.Seconds());
            cluster.EndFaults();
            await cluster.AgreeAsync();
        }
    }

    /// <summary>After a storm, which is a random mix of faults, all servers have exactly the values that no write has replaced. This still
    /// holds after they all restart and write again.</summary>
    /// <remarks>Usual bugs: those of the previous scenarios; a restarted server reuses the number that identified an earlier write, or
    /// forgets which values were replaced.</remarks>
    [Scenario(Part = "D", Servers = 5)]
    public async Task No_value_is_lost_and_none_comes_back_in_a_storm(SiblingCluster cluster)
    {
        var kinds = new ServerFaults<SiblingServer>(cluster);
        // The injector always uses the two repairs in the first list, and a random selection of the faults in the second. CrashAtEffect
        // plans a crash at one of a server's next actions, such as a send or a save.
        var faults = new FaultInjector(
            cluster,
            cluster.RandomFor(0),
            [kinds.Heal, kinds.RestartAll],
            [kinds.CutOffSome, kinds.CutOneWay, kinds.PauseSome, kinds.CrashSome, kinds.CrashAtEffect, kinds.ChangeNetwork]);
        // One entry for each client. A client may write long after its last read, or several times with the same context.
        var lastReads = new SeenValues[3];
        Array.Fill(lastReads, SeenValues.None);
        cluster.World.Announce("three clients read and write one key during a random mix of faults");
        for (var round = 1; round <= 40; round++)
        {
            var random = cluster.RandomFor(round);
            var client = random.Next(lastReads.Length);
            // The client tries two random servers. Skip paused ones, because a call would block the scenario until the server resumes. A
            // call to a crashed server is harmless: a read returns null, and a write counts as "may have happened".
            foreach (var server in cluster.Draw(random, 2).Where(server => !server.Node.IsPaused))
            {
                if (random.Next(2) == 0)
                    lastReads[client] = await cluster.ReadAsync(server, Cart) ?? lastReads[client];
                else
                    await cluster.WriteAsync(server, Cart, $"{round} on {server}", lastReads[client]);
            }

            // Inject one fault or repair, and let up to 1.5 s pass.
            await faults.InjectAsync(random);
        }

        cluster.World.Announce("the faults end, and all servers must agree");
        cluster.EndFaults();
        await cluster.AgreeAsync();
        cluster.World.Announce("all servers restart while they are apart; each replaces its values, and they are connected again");
        // With the links cut, each server has only its own disk to tell it which values and write numbers it had before the crash.
        cluster.ConnectOnly();
        cluster.CrashAll();
        cluster.RestartAll();
        foreach (var server in cluster.Servers)
            await cluster.ReplaceAsync(server, server, Cart, $"last on {server}");
        cluster.EndFaults();
        await cluster.AgreeAsync();
    }
}
