namespace Labs.RaftLab.Tests;

/// <summary>Checks that a service gets only snapshots that a service has made, and notes what the servers have done with them.</summary>
internal sealed class SnapshotWatch(CommittedLog committedLog)
{
    private readonly HashSet<(int Index, int Bytes)> _made = [];

    /// <summary>Whether a call of Snapshot has made a saved state smaller. A server may also do that later, unnoticed.</summary>
    public bool HasShortenedLog { get; private set; }

    /// <summary>Whether a restarted service has begun with a snapshot of commands that it had applied before.</summary>
    public bool WasRestored { get; private set; }

    /// <summary>Whether a service has got a snapshot of commands that it had never applied, which only a leader can have sent.</summary>
    public bool WasInstalled { get; private set; }

    /// <summary>Makes the snapshot of a service's state at an index.</summary>
    public ReadOnlyMemory<byte> Make(int index, ulong state, int bytes)
    {
        var snapshot = ServiceState.Snapshot(index, state, bytes);
        _made.Add((index, snapshot.Length));
        return snapshot;
    }

    /// <summary>Whether these bytes are a whole snapshot that a service has made at an index.</summary>
    public bool WasMade(int index, ReadOnlyMemory<byte> snapshot) =>
        index <= committedLog.Count
        && _made.Contains((index, snapshot.Length))
        && ServiceState.Snapshot(index, committedLog[index].State, snapshot.Length).Span.SequenceEqual(snapshot.Span);

    /// <summary>Passes a snapshot to a server. This runs on the server's node.</summary>
    public void HandOver(RaftServer server, IRaft raft, int index, ReadOnlyMemory<byte> snapshot)
    {
        var before = server.Node.PersistedSize;
        raft.Snapshot(index, snapshot);
        HasShortenedLog |= server.Node.PersistedSize < before;
    }

    /// <summary>Checks a snapshot that a service was given.</summary>
    public void Check(RaftServer server, SnapshotMessage message)
    {
        var (index, term, snapshot) = message;
        committedLog.CheckSnapshotEnd(server, index, term);
        Rules.Snapshots.Check(
            WasMade(index, snapshot),
            $"{server} applied a snapshot up to index {index}, but no service has made these {snapshot.Length} bytes at that index");
        if (index > server.HighestApplied)
            WasInstalled = true;
        else if (server.LastApplied == 0)
            WasRestored = true;
    }
}
