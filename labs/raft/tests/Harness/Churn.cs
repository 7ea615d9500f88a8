namespace Labs.RaftLab.Tests;

/// <summary>A stress test that keeps crashing, restarting and cutting off random servers while clients propose commands.</summary>
/// <remarks>The clients don't wait for their commands, and this class checks nothing itself: the cluster checks Raft's safety after every
/// event. The probabilities are those of the churn tests in MIT's course 6.5840.</remarks>
internal sealed class Churn(RaftCluster cluster)
{
    private const int Clients = 3;

    private bool _isOver;

    /// <summary>Injects the given number of rounds of faults while clients propose commands.</summary>
    /// <remarks>It doesn't wait for the clients to stop, and the caller must end the faults that remain.</remarks>
    public async Task RunAsync(int rounds)
    {
        for (var client = 0; client < Clients; client++)
        {
            var random = cluster.World.RandomFor("client", client);
            cluster.World.Tester.Start(() => RunClientAsync(random));
        }

        for (var round = 0; round < rounds; round++)
        {
            InjectFaults(cluster.RandomFor(round));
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

    private void InjectFaults(Random random)
    {
        // One random server for each of the three actions below, so a server may be picked twice. Restart ignores a server that is up.
        var targets = Enumerable.Range(0, 3).Select(_ => cluster.Draw(random, 1)[0]).ToArray();
        if (random.Next(1000) < 200)
            cluster.Isolate(targets[0]);
        if (random.Next(1000) < 500)
        {
            targets[1].Restart();
            cluster.Reconnect(targets[1]);
        }

        if (random.Next(1000) < 200)
            targets[2].Crash();
    }
}
