namespace Labs.RaftLab.Tests;

/// <summary>Checks that Raft delivers snapshots intact: each snapshot that it gives to a service must be one that some service has
/// made.</summary>
/// <remarks>
/// <para>The service is the tests' state machine on top of each server. A snapshot's bytes depend only on its index, its length, and the
/// service's state at that index, which <see cref="CommittedLog"/> knows. So only index and length are stored, and the bytes are computed
/// again for comparison.</para>
/// <para>The class also records whether this trial has seen a log shortened, a snapshot restored from the disk, and a snapshot installed
/// from a leader. A scenario can then go on to force whichever is missing.</para>
/// </remarks>
internal sealed class SnapshotWatch(CommittedLog committedLog)
{
    private readonly HashSet<(int Index, int Bytes)> _made = [];

    /// <summary>Whether a server's persisted state has shrunk during a call of <see cref="IRaft.Snapshot"/>. False proves nothing, because
    /// a server may also compact its log after the call.</summary>
    public bool HasShortenedLog { get; private set; }

    /// <summary>Whether a restarted service has begun with a snapshot of commands that it had applied before.</summary>
    public bool WasRestored { get; private set; }

    /// <summary>Whether a service has got a snapshot of commands that it had never applied, which only a leader can have sent.</summary>
    public bool WasInstalled { get; private set; }

    /// <summary>Makes a snapshot of a service's state at an index, padded to <paramref name="bytes"/>, and remembers it as valid.</summary>
    /// <remarks>The snapshot of a service without data is empty, whatever size is requested.</remarks>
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

    /// <summary>Passes a service's snapshot to its server, and notes whether that compacts the log. Call it on the server's node.</summary>
    public void PassToRaft(RaftServer server, IRaft raft, int index, ReadOnlyMemory<byte> snapshot)
    {
        var sizeBefore = server.Node.PersistedSize;
        using (server.Node.ShowSnapshot(index, snapshot))
            raft.Snapshot(index, snapshot);
        HasShortenedLog |= server.Node.PersistedSize < sizeBefore;
    }

    /// <summary>Checks a snapshot that a server is giving to its service. Call it before the server's applied indexes are
    /// updated.</summary>
    public void Check(RaftServer server, SnapshotMessage message)
    {
        var (index, term, snapshot) = message;
        // Both checks fail the trial. The first demands that some server has applied this index, with this term.
        committedLog.CheckSnapshotEnd(server, index, term);
        bool wasMade = WasMade(index, snapshot);
        if (!wasMade)
            server.Node.Cite(server.SnapshotEvent);
        Rules.Snapshots.Check(
            wasMade,
            $"{server} applied a snapshot up to index {index}, but no service has made these {snapshot.Length} bytes at that index");
        // Both are indexes that this server's service has applied. HighestApplied survives restarts, whereas LastApplied begins again at 0.
        if (index > server.HighestApplied)
            WasInstalled = true;
        else if (server.LastApplied == 0)
            WasRestored = true;
    }
}
