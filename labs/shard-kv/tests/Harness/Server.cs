using Labs.RaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>A server of a group, as a scenario uses it. It never exposes the student's object.</summary>
public sealed class Server : NodeHandle
{
    internal Server(SimulatedNode node)
        : base(node, $"server {node.Address}")
    {
    }

    /// <summary>The current status of the server's Raft; <see langword="null"/> while the server is down or has no Raft.</summary>
    public RaftStatus? Status => Node.Inspect<object, RaftStatus>(_ => Raft?.Status!);

    /// <summary>Whether the server is up and its Raft believes that it leads.</summary>
    public bool Leads => Status is { IsLeader: true };

    /// <summary>The student's Raft in the server's current incarnation.</summary>
    internal IRaft? Raft { get; set; }

    /// <summary>The index of the last command that the server has executed.</summary>
    internal int AppliedIndex { get; set; }
}
