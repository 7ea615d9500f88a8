namespace Labs.MapReduceLab.Tests;

/// <summary>A scenario's handle on one worker, through which it sees what the worker is doing and injects faults. It never exposes the
/// student's object.</summary>
public sealed class JobWorker : NodeHandle
{
    private readonly JobCluster _cluster;

    internal JobWorker(SimulatedNode node, JobCluster cluster)
        : base(node, $"worker {node.Id}") => _cluster = cluster;

    /// <summary>Whether the worker's <c>RunAsync</c> has completed since the worker last started.</summary>
    public bool HasEnded => _cluster.Watch.HasWorkerEnded(Node);

    /// <summary>Whether the worker is inside a call of the map function. Reading and writing files doesn't count.</summary>
    public bool IsMapping => _cluster.Watch.Running.Any(task => task.Worker == Node && task.IsMap);

    /// <summary>Whether the worker is inside a call of the reduce function.</summary>
    public bool IsReducing => _cluster.Watch.Running.Any(task => task.Worker == Node && !task.IsMap);

    /// <summary>Cuts the link from the worker to the coordinator.</summary>
    public void CutRequests() => _cluster.Network.Cut(Node, _cluster.Coordinator);

    /// <summary>Cuts the link from the coordinator to the worker, so that replies are lost even if the requests arrive.</summary>
    public void CutAnswers() => _cluster.Network.Cut(_cluster.Coordinator, Node);
}
