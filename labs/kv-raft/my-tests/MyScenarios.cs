using Labs.KvRaftLab.Tests;

namespace Labs.KvRaftLab.MyTests;

// Your own tests, which give no points. Run them with: ./lab grade kv-raft --mine
// labs/REFERENCE.md#your-own-tests explains them, and ../tests has many more examples.
public sealed class MyScenarios
{
    [Scenario(Part = "B", Servers = 3)]
    public async Task A_put_survives_the_crash_of_the_leader(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 2);
        await clients[0].PutAsync("fruit", "pear", version: 0);
        (await cluster.LeaderAsync()).Crash();
        var reply = await clients[1].GetAsync("fruit");
        Expect.Safety(reply.Value == "pear", $"after the crash, the get returned {reply}");
    }
}
