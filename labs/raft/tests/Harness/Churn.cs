namespace Labs.RaftLab.Tests;

/// <summary>Crashes, restarts and cuts off servers continuously, while clients propose commands without a pause.</summary>
/// <remarks>The probabilities are those of 6.5840's churn tests.</remarks>
internal sealed class Churn(RaftCluster cluster)
{
    private const int Clients = 3;

    private bool _isOver;

    /// <summary>Runs the clients during the given number of rounds, each of which takes 0.7 s.</summary>
    public async Task RunAsync(int rounds)
    {
        for (var client = 0; client < Clients; client++)
        {
            var random = cluster.World.RandomFor("client", client);
            cluster.World.Tester.Start(() => RunClientAsync(random));
        }

        for (var round = 0; round < rounds; round++)
        {
            Strike(cluster.RandomFor(round));
            await cluster.PassAsync(700.Milliseconds());
        }

        _isOver = true;
    }

    private async Task RunClientAsync(Random random)
    {
        while (!_isOver)
        {
            await cluster.ProposeToLeadersAsync();
            await cluster.PassAsync(random.Between(10.Milliseconds(), 400.Milliseconds()));
        }
    }

    private void Strike(Random random)
    {
        var drawn = Enumerable.Range(0, 3).Select(_ => cluster.Draw(random, 1)[0]).ToArray();
        if (random.Next(1000) < 200)
            cluster.Isolate(drawn[0]);
        if (random.Next(1000) < 500)
        {
            drawn[1].Restart();
            cluster.Reconnect(drawn[1]);
        }

        if (random.Next(1000) < 200)
            drawn[2].Crash();
    }
}
