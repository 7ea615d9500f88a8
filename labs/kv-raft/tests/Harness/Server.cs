using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>A scenario's handle on one server of the group, which shows its Raft's state but never exposes the student's objects.</summary>
/// <remarks>The handle survives crashes. Each start of the server is a new <i>incarnation</i>, with a new service and a new Raft.</remarks>
public sealed class Server(SimulatedNode node) : NodeHandle(node, $"server {node.Id}")
{
    /// <summary>The current status of the server's Raft; <see langword="null"/> while the server is down or has no Raft.</summary>
    /// <remarks><c>Inspect</c> runs the lambda only if the node is up and its service has been constructed, so the adapter exists by
    /// then.</remarks>
    public RaftStatus? Status => Node.Inspect<object, RaftStatus>(_ => RaftAdapter!.Status!);

    /// <summary>Whether the server is up and its Raft believes that it leads.</summary>
    public bool Leads => Status is { IsLeader: true };

    /// <summary>The term of the server's Raft; 0 while the server is down.</summary>
    public int Term => Status?.Term ?? 0;

    /// <summary>The last index that the server's Raft has applied in this incarnation; 0 while the server is down.</summary>
    public int LastApplied => IsUp ? RaftAdapter?.LastApplied ?? 0 : 0;

    /// <summary>The number of snapshots that the service has passed to its Raft, in all incarnations.</summary>
    public int Snapshots { get; internal set; }

    /// <summary>How long each entry that Raft applies is held back before the service gets it, as if Raft applied entries in a slow
    /// background task.</summary>
    /// <remarks>It has an effect only in the lab's optional part D, in which the service answers gets without putting them in the
    /// log.</remarks>
    public TimeSpan ApplyDelay { get; set; }

    /// <summary>How often the service has called Raft's <c>ReadIndexAsync</c> (part D), in all incarnations.</summary>
    internal int ReadIndexCalls { get; set; }

    /// <summary>The adapter between the service and its Raft in the latest incarnation; <see langword="null"/> before the first
    /// start.</summary>
    internal RaftAdapter? RaftAdapter { get; set; }
}
