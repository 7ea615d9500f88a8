namespace Labs.PrimaryBackupLab.Tests;

/// <summary>A world for one or more key/value services, for parts B and C.</summary>
public sealed class PbCluster : Cluster
{
    private readonly SimulatedNode _observer;
    private int _services;
    private Service? _latest;

    /// <summary>Creates the world.</summary>
    public PbCluster(Trial trial)
        : base(trial)
    {
        Size = trial.Servers;
        ShownState.Show(World);
        _observer = World.AddGroup("observer", 1, (node, _) => new ObserverProgram(node))[0];
    }

    /// <summary>The number of servers that the trial asks for. Only searches use it.</summary>
    internal int Size { get; }

    /// <summary>Creates a service without servers.</summary>
    public Service NewService(ReplicationMode mode = ReplicationMode.Synchronous) =>
        _latest = new Service(this, Subject, _observer, mode, _services++);

    // With Patience, the message already names the operation.
    public override string Describe() => Patience is null && _latest is { } service ? service.History.DescribeWaiting() : "";
}
