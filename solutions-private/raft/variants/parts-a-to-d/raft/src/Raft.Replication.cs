// Differs from the reference: all other nodes are followers.
using Labs.Framework;

namespace Labs.RaftLab;

/// <summary>Heartbeats and log replication (5.2, 5.3).</summary>
public sealed partial class Raft
{
    private static readonly TimeSpan HeartbeatInterval = 100.Milliseconds();

    private List<Follower> _followers = [];

    /// <summary>Appends a command to the log if this server leads: see <see cref="IRaft.Propose"/>.</summary>
    public Proposal? Propose(ReadOnlyMemory<byte> command)
    {
        if (_role != RaftRole.Leader)
            return null;

        // The log needs a copy, because the service may reuse its buffer.
        _log.Append(new LogEntry(_currentTerm, command.ToArray()));
        Save();
        // A follower that hasn't replied yet gets the entry right after its reply, together with others that have arrived since.
        foreach (var follower in _followers.Where(follower => follower.IsIdle))
            StartReplication(follower);
        return new Proposal(_log.LastIndex, _currentTerm);
    }

    private void BecomeLeader()
    {
        _role = RaftRole.Leader;
        _followers = [.. _node.Others.Select(peer => new Follower(peer, _log.LastIndex + 1))];
        var term = _currentTerm;
        _node.Log($"leader in term {term}, votes of {string.Join(", ", _votes)}");
        _node.Start(() => SendHeartbeatsAsync(term));
    }

    private bool LeadsIn(int term) => _role == RaftRole.Leader && _currentTerm == term;

    private async Task SendHeartbeatsAsync(int term)
    {
        while (LeadsIn(term))
        {
            // All followers get a heartbeat, even if they haven't replied yet: the last request may be lost, and such a call may take
            // seconds to return.
            foreach (var follower in _followers)
                StartReplication(follower);
            // This is for a group of one server, which never gets a reply.
            AdvanceCommitIndex();
            await _node.Delay(HeartbeatInterval);
        }
    }

    private void StartReplication(Follower follower)
    {
        follower.IsIdle = false;
        var term = _currentTerm;
        _node.Start(() => ReplicateAsync(follower, term));
    }

    /// <summary>Sends a follower the entries that it lacks, or a heartbeat if it lacks none, and continues while it replies and lacks
    /// more.</summary>
    private async Task ReplicateAsync(Follower follower, int term)
    {
        while (LeadsIn(term))
        {
            var request = ++follower.Requests;
            var isAnswered = follower.NextIndex > _log.LastIncludedIndex
                ? await SendEntriesAsync(follower, term)
                : await SendSnapshotAsync(follower, term);
            // Only the latest request continues, so there is only one sequence of requests to each follower, however slow it is.
            if (request != follower.Requests)
                return;

            if (!isAnswered || follower.NextIndex > _log.LastIndex)
            {
                follower.IsIdle = true;
                return;
            }
        }
    }

    private async Task<bool> SendEntriesAsync(Follower follower, int term)
    {
        var next = follower.NextIndex;
        var request = new AppendEntries(term, _node.Id, next - 1, _log.TermAt(next - 1), _log.From(next), _commitIndex);
        var reply = await follower.Peer.CallAsync(request);
        if (reply is null)
            return false;

        ObserveTerm(reply.Term);
        if (!LeadsIn(term))
            return false;

        if (reply.Success)
        {
            follower.Matches(request.PrevLogIndex + request.Entries.Count);
            AdvanceCommitIndex();
        }
        else if (follower.NextIndex == next)
        {
            // The end of section 5.3 skips a whole term of the follower at a time. This also skips terms of the leader, so logs that differ
            // in many short terms are compared quickly.
            follower.GoBack(_log.LastPossibleMatch(reply.HintIndex, reply.HintTerm) + 1);
        }

        return true;
    }

    private AppendEntriesReply OnAppendEntries(AppendEntries request)
    {
        if (!AcceptsLeader(request.Term))
            return new AppendEntriesReply(_currentTerm, Success: false);

        if (!_log.Has(request.PrevLogIndex, request.PrevLogTerm))
        {
            var hint = _log.LastPossibleMatch(request.PrevLogIndex, request.PrevLogTerm);
            return new AppendEntriesReply(_currentTerm, Success: false, hint, _log.TermAt(hint));
        }

        if (_log.Merge(request.PrevLogIndex, request.Entries))
            Save();
        // Commits no further than this message reached, because later entries in this log may be those of an old leader.
        CommitUpTo(Math.Min(request.LeaderCommit, request.PrevLogIndex + request.Entries.Count));
        return new AppendEntriesReply(_currentTerm, Success: true);
    }
}
