namespace Labs.PaxosLab.Tests;

/// <summary>Leaves many ballots half finished, by connecting one random bare majority after another and crashing some of its
/// servers.</summary>
/// <remarks>Each new majority then has to deal with the promises and votes that earlier majorities left behind. This class checks nothing
/// itself: the cluster notices if two values are decided.</remarks>
internal static class Rotation
{
    // The kinds of effect (externally visible action) at which a server may crash; null stands for any kind.
    private static readonly EffectKind?[] Kinds = [EffectKind.Reply, EffectKind.Save, EffectKind.Send, null];

    /// <summary>Connects the next majority, lets one or two of its servers propose, and gives them a short time to work.</summary>
    /// <remarks>The faults stay in place afterwards, including planned crashes that haven't happened yet.</remarks>
    /// <param name="sequence">The instance in which the servers propose.</param>
    public static async Task TurnAsync(PaxosCluster cluster, Random random, int sequence)
    {
        var servers = cluster.Shuffled(random);
        var majority = servers.Take(cluster.Majority).ToList();
        foreach (var server in majority)
        {
            server.Node.CancelPlannedCrash();
            // Restart does nothing to a server that is up, so crash some of those first. After a restart, Start begins a new attempt,
            // whereas a refused proposer may still be backing off.
            if (random.Next(3) == 0)
                server.Crash();
            server.Restart();
        }

        cluster.ConnectOnly([.. majority]);
        // Let the restarted servers boot. Then plan some crashes: CrashAt(kind, n, boundary) crashes a server just before or after its n-th
        // effect of that kind from now.
        await cluster.PassAsync(100.Microseconds());
        foreach (var server in majority)
        {
            if (random.Next(4) == 0)
                server.CrashAt(Kinds[random.Next(Kinds.Length)], random.Next(1, 8), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
        }

        // No check relies on these proposals, so a failure still counts if a simplified rerun leaves them out (isNeeded).
        await cluster.StartAsync(majority.Take(random.Next(1, 3)), sequence, isNeeded: false);
        // Usually, move on so soon that the next majority interrupts the ballot. An undisturbed ballot takes up to 2 ms.
        await cluster.PassAsync(random.Next(3) > 0
            ? random.Between(TimeSpan.Zero, 4.Milliseconds())
            : random.Between(5.Milliseconds(), 150.Milliseconds()));
    }
}
