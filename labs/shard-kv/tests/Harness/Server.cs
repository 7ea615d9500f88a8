using Labs.RaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>A scenario's handle on one server of a <see cref="Group"/>. It shows the state of the server's Raft, but never exposes the
/// student's objects to the scenario.</summary>
public sealed class Server : NodeHandle
{
    internal Server(SimulatedNode node)
        : base(node, $"server {node.Address}")
    {
    }

    /// <summary>The current status of the server's Raft; <see langword="null"/> while the server is down or has no Raft.</summary>
    /// <remarks><c>Inspect</c> skips the lambda while the node is down, so the Raft from before a crash is not read. It also fails the
    /// trial if the student's getter sends or saves anything.</remarks>
    public RaftStatus? Status => Node.Inspect<object, RaftStatus>(_ => Raft?.Status!);

    /// <summary>Whether the server is up and its Raft believes that it leads.</summary>
    public bool Leads => Status is { IsLeader: true };

    /// <summary>The Raft instance, the student's or the suite's stand-in, that the server created most recently.</summary>
    internal IRaft? Raft { get; set; }

    /// <summary>The log index of the last command or snapshot that the server has applied.</summary>
    internal int AppliedIndex { get; set; }

    /// <summary>The trace event in which the server last got a snapshot, for a failed check to cite; 0 if there is none.</summary>
    internal int SnapshotEvent { get; set; }
}
