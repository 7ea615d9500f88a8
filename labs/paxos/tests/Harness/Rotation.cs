namespace Labs.PaxosLab.Tests;

/// <summary>Connects one bare majority after the other, while some of its servers crash in the middle of their work and restart.</summary>
internal static class Rotation
{
    private static readonly EffectKind?[] Kinds = [EffectKind.Reply, EffectKind.Save, EffectKind.Send, null];

    /// <summary>Runs one turn.</summary>
    /// <param name="cluster">The servers.</param>
    /// <param name="random">The turn's random numbers.</param>
    /// <param name="sequence">The instance to start.</param>
    public static async Task TurnAsync(PaxosCluster cluster, Random random, int sequence)
    {
        var servers = cluster.Shuffled(random);
        var turn = servers.Take(cluster.Majority).ToList();
        foreach (var server in turn)
        {
            server.Node.CancelPlannedCrash();
            // A restarted server begins a new attempt immediately, without the pause after a refusal.
            if (random.Next(3) == 0)
                server.Crash();
            server.Restart();
        }

        cluster.ConnectOnly([.. turn]);
        await cluster.PassAsync(100.Microseconds());
        foreach (var server in turn)
        {
            if (random.Next(4) == 0)
                server.CrashAt(Kinds[random.Next(Kinds.Length)], random.Next(1, 8), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
        }

        await cluster.StartAsync(turn.Take(random.Next(1, 3)), sequence, isNeeded: false);
        await cluster.PassAsync(random.Next(3) > 0
            ? random.Between(TimeSpan.Zero, 4.Milliseconds())
            : random.Between(5.Milliseconds(), 150.Milliseconds()));
    }
}
