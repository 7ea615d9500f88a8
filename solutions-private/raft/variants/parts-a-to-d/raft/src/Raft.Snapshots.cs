namespace Labs.RaftLab;

/// <summary>Replaces the beginning of the log with snapshots (7).</summary>
public sealed partial class Raft
{
    /// <summary>Replaces the log up to an index with a snapshot: see <see cref="IRaft.Snapshot"/>.</summary>
    public void Snapshot(int index, ReadOnlyMemory<byte> snapshot)
    {
        // A newer snapshot may have arrived from the leader.
        if (index <= _log.LastIncludedIndex)
            return;

        _log.DropUpTo(index, _log.TermAt(index));
        _node.Persister.Save(State, snapshot);
        _node.Log($"snapshot up to {index}");
    }

    // Doesn't run in the constructor, because the service isn't ready yet.
    private Task ApplySavedSnapshotAsync()
    {
        ApplyCommitted();
        return Task.CompletedTask;
    }

    private async Task<bool> SendSnapshotAsync(Follower follower, int term)
    {
        var index = _log.LastIncludedIndex;
        var request = new InstallSnapshot(term, _node.Id, index, _log.LastIncludedTerm, _node.Persister.Snapshot);
        var reply = await follower.Peer.CallAsync(request);
        if (reply is null)
            return false;

        ObserveTerm(reply.Term);
        if (!LeadsIn(term))
            return false;

        follower.Matches(index);
        AdvanceCommitIndex();
        return true;
    }

    private InstallSnapshotReply OnInstallSnapshot(InstallSnapshot request)
    {
        // An old or duplicated message must not take the server back to an older state. Its log or snapshot already has everything that is
        // committed here.
        if (AcceptsLeader(request.Term) && request.LastIncludedIndex > _commitIndex)
        {
            _log.DropUpTo(request.LastIncludedIndex, request.LastIncludedTerm);
            _node.Persister.Save(State, request.Data);
            _node.Log($"snapshot of server {request.LeaderId} up to {request.LastIncludedIndex}");
            CommitUpTo(request.LastIncludedIndex);
        }

        return new InstallSnapshotReply(_currentTerm);
    }
}
