namespace Labs.KeeperLab.Tests;

/// <summary>Part A: one server that crashes.</summary>
public sealed class KeeperScenarios
{
    /// <summary>A value that was written before a crash can be read after it, five times in a row.</summary>
    /// <remarks>Usual bugs: the value is kept only in memory; it is saved after the answer; it is not read back.</remarks>
    [Scenario(Part = "A", Servers = 1)]
    public async Task A_written_value_survives_a_crash(KeeperCluster cluster)
    {
        var server = cluster.Servers[0];
        for (var round = 0; round < 5; round++)
        {
            var random = cluster.RandomFor(round);
            var value = $"value {random.Next()}";
            await server.WriteAsync(value);
            server.Crash();
            await cluster.PassAsync(random.Between(10.Milliseconds(), 500.Milliseconds()));
            server.Restart();
            var read = await server.ReadAsync();
            Expect.Safety(
                read == value, $"{server} says '{read}' after a crash, but '{value}' was written; see labs/keeper/README.md#forgotten");
        }
    }

    /// <summary>Each read returns the last value, in whatever order writes, reads and crashes come.</summary>
    [Scenario(Part = "A", Servers = 1)]
    public Task Search_in_crashes(KeeperCluster cluster) => new KeeperSearch(cluster).RunAsync();
}
