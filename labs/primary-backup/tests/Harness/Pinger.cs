namespace Labs.PrimaryBackupLab.Tests;

/// <summary>A server of part A, as a scenario uses it. The scenario can stop its pings, or its acknowledgements.</summary>
public sealed class Pinger
{
    internal Pinger(SimulatedNode node, ViewWatch watch) => (Node, Watch) = (node, watch);

    /// <summary>The server's node.</summary>
    public SimulatedNode Node { get; }

    /// <summary>The server's identity in its current life.</summary>
    public ServerId Id { get; private set; } = new("", 0);

    /// <summary>Whether the server pings.</summary>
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

    /// <summary>Whether the server pings with the number of the newest view that it was told.</summary>
    public bool IsAcknowledging { get; private set; } = true;

    internal long Frozen { get; private set; }

    internal ViewWatch Watch { get; }

    /// <summary>Makes the server ping with at most this view number, whatever it is told.</summary>
    public void Freeze(long number)
    {
        (IsAcknowledging, Frozen) = (false, number);
        Tell($"stops acknowledging views after view {number}");
    }

    /// <summary>Makes the server acknowledge new views again.</summary>
    public void Thaw()
    {
        IsAcknowledging = true;
        Tell("acknowledges views again");
    }

    /// <summary>Crashes the server and restarts it immediately.</summary>
    /// <returns>Whether it restarted. A shrunk run may leave the crash out.</returns>
    public bool Restart()
    {
        var before = Node.Incarnation;
        Node.Crash();
        Node.Start();
        return Node.Incarnation != before;
    }

    public override string ToString() => Node.Address;

    internal void Begin(ServerId id) => Id = id;

    private void Tell(string what)
    {
        if (Node.World.Tester.IsLogging)
            Node.World.Tell($"{this} {what}");
    }
}
