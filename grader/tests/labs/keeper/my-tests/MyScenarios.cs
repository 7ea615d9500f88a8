using Labs.KeeperLab.Tests;

namespace Labs.KeeperLab.MyTests;

// Your own tests, which give no points. Run them with: ./lab grade keeper --mine
// labs/REFERENCE.md#your-own-tests explains them, and ../tests has more examples.
public sealed class MyScenarios
{
    [Scenario(Part = "A", Servers = 1)]
    public async Task A_second_write_replaces_the_first(KeeperCluster cluster)
    {
        var server = cluster.Servers[0];
        await server.WriteAsync("pear");
        await server.WriteAsync("plum");
        var read = await server.ReadAsync();
        Expect.Safety(read == "plum", $"{server} says '{read}'");
    }
}
