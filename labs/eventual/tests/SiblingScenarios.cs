namespace Labs.EventualLab.Tests;

/// <summary>Part D: the values of concurrent writes stay side by side until a client merges them.</summary>
public sealed class SiblingScenarios
{
    private const string Cart = "cart";

    /// <summary>A write replaces the values that its client has read, on any server, and no others.</summary>
    /// <remarks>Usual bugs: the last write wins; a server that accepts two concurrent writes takes the second for a replacement; a server
    /// replaces only the values that it already has.</remarks>
    [Scenario(Part = "D")]
    public async Task A_write_replaces_only_what_its_client_has_read(SiblingCluster cluster)
    {
        for (var round = 0; round < 5; round++)
        {
            cluster.World.Announce("a client reads a value from one server, and replaces it on another that hasn't received it yet");
            var servers = cluster.Shuffled(cluster.RandomFor(round));
            cluster.ConnectOnly();
            await cluster.ReplaceAsync(servers[0], servers[0], Cart, $"{round}: first value");
            await cluster.ReplaceAsync(servers[0], servers[1], Cart, $"{round}: second value");
            cluster.EndFaults();
            await cluster.AgreeAsync();

            cluster.World.Announce("two clients that have read the same values both write on one server");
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
            cluster.Isolate(servers[4]);
            await cluster.ReplaceAsync(servers[0], servers[1], Cart, $"{round}: merged");
            await cluster.PassAsync(1.Seconds());
            cluster.EndFaults();
            await cluster.AgreeAsync();
        }
    }

    /// <summary>After a random mix of all faults, all servers have exactly the values that no write has replaced, and also after a
    /// restart.</summary>
    /// <remarks>Usual bugs: those of the previous scenarios; a server that restarts uses a number again, or forgets which values were
    /// replaced.</remarks>
    [Scenario(Part = "D", Servers = 5)]
    public async Task No_value_is_lost_and_none_comes_back_in_a_storm(SiblingCluster cluster)
    {
        var kinds = new ServerFaults<SiblingServer>(cluster);
        var faults = new FaultInjector(
            cluster,
            cluster.RandomFor(0),
            [kinds.Heal, kinds.RestartAll],
            [kinds.CutOffSome, kinds.CutOneWay, kinds.PauseSome, kinds.CrashSome, kinds.CrashAtEffect, kinds.ChangeNetwork]);
        var seen = new SeenValues[3];
        Array.Fill(seen, SeenValues.None);
        cluster.World.Announce("three clients read and write one key during a random mix of faults");
        for (var round = 1; round <= 40; round++)
        {
            var random = cluster.RandomFor(round);
            var client = random.Next(seen.Length);
            foreach (var server in cluster.Draw(random, 2).Where(server => !server.Node.IsPaused))
            {
                if (random.Next(2) == 0)
                    seen[client] = await cluster.ReadAsync(server, Cart) ?? seen[client];
                else
                    await cluster.WriteAsync(server, Cart, $"{round} on {server}", seen[client]);
            }

            await faults.InjectAsync(random);
        }

        cluster.World.Announce("the faults end, and all servers must agree");
        cluster.EndFaults();
        await cluster.AgreeAsync();
        cluster.World.Announce("all servers restart while they are apart; each replaces its values, and they are connected again");
        cluster.ConnectOnly();
        cluster.CrashAll();
        cluster.RestartAll();
        foreach (var server in cluster.Servers)
            await cluster.ReplaceAsync(server, server, Cart, $"last on {server}");
        cluster.EndFaults();
        await cluster.AgreeAsync();
    }
}
