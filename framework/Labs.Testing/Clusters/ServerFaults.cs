using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The usual faults and repairs of a group of servers, from which a scenario picks those for its
/// <see cref="FaultInjector"/>.</summary>
/// <remarks>The injector takes any <c>Action&lt;Random&gt;</c>, so each method has that signature even if it needs no random numbers, and a
/// lab can add its own faults. Changing how a method uses its random numbers changes the trials of stored seeds.
/// <c>cluster.Draw(random, n)</c> picks n distinct servers, and sorts them by id.</remarks>
/// <typeparam name="TServer">The lab's handle on a server.</typeparam>
public sealed class ServerFaults<TServer>(Cluster<TServer> cluster)
    where TServer : NodeHandle
{
    /// <summary>Restores all links.</summary>
    public void Heal(Random random) => cluster.Network.Heal();

    /// <summary>Starts all servers that are down.</summary>
    public void RestartAll(Random random) => cluster.RestartAll();

    /// <summary>Connects a random group of at least two servers, and cuts every other server off from all its peers.</summary>
    public void CutOffSome(Random random) => cluster.ConnectOnly(cluster.Draw(random, random.Next(2, cluster.Servers.Count + 1)));

    /// <summary>Cuts the link between two servers in one direction.</summary>
    public void CutOneWay(Random random)
    {
        var pair = cluster.Draw(random, 2);
        var (from, to) = random.Next(2) == 0 ? (pair[0], pair[1]) : (pair[1], pair[0]);
        cluster.CutOneWay(from, to);
    }

    /// <summary>Crashes some servers, at least one.</summary>
    public void CrashSome(Random random)
    {
        foreach (var server in cluster.Draw(random, random.Next(1, cluster.Servers.Count + 1)))
            server.Crash();
    }

    /// <summary>Plans the crash of a server at one of its next nineteen effects, such as sending or saving.</summary>
    public void CrashAtEffect(Random random)
    {
        var boundary = random.Next(2) == 0 ? Boundary.Before : Boundary.After;
        foreach (var victim in cluster.Draw(random, 1).Where(server => server.IsUp))
            // Null means that effects of every kind count.
            victim.CrashAt(null, random.Next(1, 20), boundary);
    }

    /// <summary>Pauses one or two servers, or resumes them if they are paused.</summary>
    public void PauseSome(Random random)
    {
        foreach (var server in cluster.Draw(random, random.Next(1, 3)))
            server.PauseOrResume();
    }

    /// <summary>Makes each clock run up to 10 % too fast or too slow.</summary>
    public void DriftClocks(Random random)
    {
        foreach (var server in cluster.Servers)
            // The unit is parts per million.
            server.ClockDrift = random.Next(-100_000, 100_001);
    }

    /// <summary>Makes the network reliable or lossy, or makes messages arrive late, out of order or twice.</summary>
    public void ChangeNetwork(Random random) => cluster.Profile = random.Next(4) switch
    {
        0 => cluster.Reliable,
        1 => cluster.Unreliable,
        2 => cluster.Unreliable.WithLongReordering(),
        // The argument is the chance of each duplicate or delay, per thousand messages.
        _ => cluster.Reliable.WithDuplicatesAndLateMessages(random.Next(100, 500)),
    };
}
