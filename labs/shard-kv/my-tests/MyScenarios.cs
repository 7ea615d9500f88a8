using Labs.ShardKvLab.Tests;

namespace Labs.ShardKvLab.MyTests;

// Your own tests, which give no points. Run them with: ./lab grade shard-kv --mine
// labs/REFERENCE.md#your-own-tests explains them, and ../tests has many more examples.
public sealed class MyScenarios
{
    [Scenario(Part = "A")]
    public async Task A_value_survives_the_departure_of_a_group(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(groups: 2, clients: 1);
        await cluster.Clients[0].PutAsync("fruit", "pear", version: 0);
        await cluster.LeaveAsync(controller, cluster.Groups[0]);
        var reply = await cluster.Clients[0].GetAsync("fruit");
        Expect.Safety(reply.Value == "pear", $"after the group has left, the get returned {reply}");
    }
}
