using Labs.EventualLab.Tests;

namespace Labs.EventualLab.MyTests;

// Your own tests, which give no points. Run them with: ./lab grade eventual --mine
// labs/REFERENCE.md#your-own-tests explains them, and ../tests has many more examples.
public sealed class MyScenarios
{
    [Scenario(Part = "A", Servers = 3)]
    public async Task A_server_that_was_cut_off_is_counted(EventualCluster cluster)
    {
        cluster.Isolate(cluster.Servers[0]);
        await cluster.CountAsync(cluster.Servers[0], 5, isNeeded: true);
        cluster.EndFaults();
        await cluster.AgreeOnTotalAsync();
        Expect.Safety(cluster.Servers[1].Total == 5, $"server 1 shows the total {cluster.Servers[1].Total}");
    }
}
