using Labs.KvServerLab.Tests;

namespace Labs.KvServerLab.MyTests;

// Your own tests, which give no points. Run them with: ./lab grade kv-server --mine
// labs/REFERENCE.md#your-own-tests explains them, and ../tests has many more examples.
public sealed class MyScenarios
{
    [Scenario(Part = "A")]
    public async Task Only_one_of_two_puts_with_the_same_version_succeeds(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 2);
        var results = await Task.WhenAll(
            clients[0].PutAsync("fruit", "pear", version: 0),
            clients[1].PutAsync("fruit", "plum", version: 0));
        Expect.Safety(results.Count(result => result == PutResult.Ok) == 1, $"the puts returned {results[0]} and {results[1]}");
    }
}
