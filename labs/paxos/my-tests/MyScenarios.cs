using Labs.PaxosLab.Tests;

namespace Labs.PaxosLab.MyTests;

// Your own tests, which give no points. Run them with: ./lab grade paxos --mine
// labs/REFERENCE.md#your-own-tests explains them, and ../tests has many more examples.
public sealed class MyScenarios
{
    [Scenario(Part = "A", Servers = 3)]
    public async Task Two_of_three_servers_choose_a_value(PaxosCluster cluster)
    {
        var down = cluster.Servers[2];
        down.Crash();
        await cluster.Servers[0].StartAsync(sequence: 0, "pear");
        await cluster.DecidesAsync(cluster.Except(down));
        Expect.Safety(cluster.Decided() == "pear", $"the servers chose {cluster.Decided()}");
    }
}
