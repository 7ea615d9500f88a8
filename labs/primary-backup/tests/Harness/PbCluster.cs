namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The simulated world that the scenarios of the lab's parts B and C get, in which they create primary/backup services.</summary>
/// <remarks>A scenario can create several <see cref="Service"/>s, for example to start afresh after it has stopped one for good. They share
/// the network and the clock, but each has its own view service, servers and clients.</remarks>
public sealed class PbCluster : Cluster
{
    // The node from which the tests ask a view service which servers are the primary and the backup.
    private readonly SimulatedNode _observer;

    private int _serviceCount;
    private Service? _latestService;

    /// <summary>Creates a world without any service.</summary>
    public PbCluster(Trial trial)
        : base(trial)
    {
        Size = trial.Servers;
        // Makes failure reports show each node's view number and role.
        ShownState.Show(World);
        _observer = World.AddGroup("observer", 1, (node, _) => new ObserverProgram(node))[0];
    }

    /// <summary>The number of servers that the trial asks for, which matters only to searches (scenarios with random steps).</summary>
    internal int Size { get; }

    /// <summary>Creates a service and starts its view service. <see cref="Service.StartAsync"/> adds the servers and clients.</summary>
    public Service NewService(ReplicationMode mode = ReplicationMode.Synchronous) =>
        _latestService = new Service(this, Subject, _observer, mode, _serviceCount++);

    /// <summary>Lists the pending operations of the newest service, for the message of a wait that has timed out.</summary>
    /// <remarks>The text is empty while operations have a time limit of their own (<see cref="Cluster.Patience"/>), because the message
    /// then already names the operation.</remarks>
    public override string Describe() => Patience is null && _latestService is { } service ? service.History.DescribeWaiting() : "";
}
