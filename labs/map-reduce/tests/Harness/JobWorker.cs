namespace Labs.MapReduceLab.Tests;

/// <summary>A worker, as a scenario uses it. It never exposes the student's object.</summary>
public sealed class JobWorker : NodeHandle
{
    private readonly JobCluster _cluster;

    internal JobWorker(SimulatedNode node, JobCluster cluster)
        : base(node, $"worker {node.Id}") => _cluster = cluster;

    /// <summary>Whether the worker has ended its work since its last start.</summary>
    public bool HasEnded => _cluster.Watch.HasEnded(Node);

    /// <summary>Whether the worker is running a map.</summary>
    public bool IsMapping => _cluster.Watch.Running.Any(task => task.Worker == Node && task.IsMap);

    /// <summary>Whether the worker is running a reduce.</summary>
    public bool IsReducing => _cluster.Watch.Running.Any(task => task.Worker == Node && !task.IsMap);

    /// <summary>Cuts the link from the worker to the coordinator.</summary>
    public void CutRequests() => _cluster.Network.Cut(Node, _cluster.Coordinator);

    /// <summary>Cuts the link from the coordinator to the worker.</summary>
    public void CutAnswers() => _cluster.Network.Cut(_cluster.Coordinator, Node);
}
