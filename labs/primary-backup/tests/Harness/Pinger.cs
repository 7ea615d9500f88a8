namespace Labs.PrimaryBackupLab.Tests;

/// <summary>A scenario's handle on one of the stand-in servers of part A, which do nothing but ping the view service.</summary>
/// <remarks>The view service answers a ping with the current <i>view</i>: its numbered choice of a primary and a backup. The scenario
/// controls whether the server pings, and whether it <i>acknowledges</i> new views by putting their numbers in its pings.
/// <see cref="PingProgram"/> runs on the node, and reads these settings before each ping. They survive a crash of the node.</remarks>
public sealed class Pinger
{
    internal Pinger(SimulatedNode node, ViewWatch watch) => (Node, Watch) = (node, watch);

    /// <summary>The server's node.</summary>
    public SimulatedNode Node { get; }

    /// <summary>The server's identity in its current life, which lasts from a start to the next crash.</summary>
    /// <remarks>It is a placeholder until the node first runs, and keeps its old value after a crash until the node runs again.</remarks>
    public ServerId Id { get; private set; } = new("", 0);

    /// <summary>Whether the server pings while its node is up. Initially, it doesn't.</summary>
    public bool IsPinging
    {
        get;
        set
        {
            if (field != value)
                Tell(value ? "starts pinging" : "stops pinging");
            field = value;
        }
    }

    /// <summary>Whether the server pings with the number of the newest view that it knows. It is false between <see cref="Freeze"/> and
    /// <see cref="Thaw"/>.</summary>
    public bool IsAcknowledging { get; private set; } = true;

    /// <summary>The highest view number that a ping may carry while <see cref="IsAcknowledging"/> is false.</summary>
    internal long FrozenViewNumber { get; private set; }

    /// <summary>The checker to which the server reports its pings and the views that it gets.</summary>
    internal ViewWatch Watch { get; }

    /// <summary>Makes the server acknowledge no view after the given one, like a primary that can't copy its data to a backup.</summary>
    public void Freeze(long number)
    {
        (IsAcknowledging, FrozenViewNumber) = (false, number);
        Tell($"stops acknowledging views after view {number}");
    }

    /// <summary>Makes the server acknowledge new views again.</summary>
    public void Thaw()
    {
        IsAcknowledging = true;
        Tell("acknowledges views again");
    }

    /// <summary>Crashes the server and restarts it immediately.</summary>
    /// <returns>Whether it really restarted. When a failed trial is rerun with fewer faults, the crash may be left out.</returns>
    public bool Restart()
    {
        // Incarnation counts the node's lives.
        var before = Node.Incarnation;
        Node.Crash();
        Node.Start();
        return Node.Incarnation != before;
    }

    public override string ToString() => Node.Address;

    /// <summary>Records the identity of a life that has just begun.</summary>
    internal void Begin(ServerId id) => Id = id;

    // Adds a line to the account of the trial that a failure report shows.
    private void Tell(string what)
    {
        if (Node.World.Tester.IsLogging)
            Node.World.Tell($"{this} {what}");
    }
}
