namespace Labs.RaftLab;

/// <summary>Connects the optional parts with parts A to D, and has the rules that several of them share.</summary>
/// <remarks>Raft.Reads.cs and Raft.Leases.cs are part E, Raft.Transfer.cs is part F, and Raft.Membership.cs is part G. In these files and
/// their messages, numbers are sections of Ongaro's dissertation, 'Consensus: Bridging Theory and Practice'.</remarks>
public sealed partial class Raft
{
    private long? _leaderNotedAt;

    /// <summary>Whether this server leads, and has committed an entry of its own term. Only then does it know which entries of earlier
    /// terms are committed.</summary>
    private bool HasCommittedInItsTerm => _role == RaftRole.Leader && _log.TermAt(_commitIndex) == _currentTerm;

    /// <summary>Whether this server leads, or has heard from a leader within the shortest election timeout.</summary>
    private bool KnowsLeader =>
        _role == RaftRole.Leader || (_leaderNotedAt is { } noted && _node.Clock.GetElapsedTime(noted) < ElectionTimeoutMin);

    // The service's calls pass through these two members on their way to those of parts B and D.
    Proposal? IRaft.Propose(ReadOnlyMemory<byte> command) => IsTransferring ? null : Propose(Envelope.Seal(members: null, command));

    void IRaft.Snapshot(int index, ReadOnlyMemory<byte> snapshot) => Snapshot(index, Envelope.Seal(LastChange(index).Members, snapshot));

    private void HandleOptionalParts()
    {
        _node.Handle((ConfirmTerm request) => OnConfirmTerm(request));
        _node.Handle((TimeoutNow request) => OnTimeoutNow(request));
        _node.Handle((TransferVote request) =>
        {
            ForgetLeader(request.Vote.Term);
            return OnRequestVote(request.Vote);
        });
    }

    private void NoteLeader() => _leaderNotedAt = _node.Clock.GetTimestamp();

    /// <summary>Whether a request for a vote changes nothing here, not even the term.</summary>
    /// <remarks>A lease rests on this promise (6.4.1). And a server that was removed gets no heartbeats, so it would depose one leader
    /// after the other (4.2.3). Without leases, this server ignores only candidates that are not its members, although 4.2.3 ignores all.
    /// So elections stay as in parts A to D, and a leader without a majority need not step down (6.2). The price is that a follower which
    /// hasn't received a removal yet still adopts the removed server's term, which can cost an election.</remarks>
    private bool IgnoresCandidate(int candidate) => KnowsLeader && (_usesLeases || !Members.Contains(candidate));

    /// <summary>Whether the candidate has an entry of a later term, so that this server must stop ignoring it.</summary>
    /// <remarks>The leader that this server knows has been replaced, and its successor may have added the candidate. If the old leader's
    /// members are down, nothing else ends its leadership. With leases, the promise holds, and that leader resigns by itself.</remarks>
    private bool ShowsLaterLeader(RequestVote request) => !_usesLeases && request.LastLogTerm > _currentTerm;

    /// <summary>Ends this server's leadership, although it knows no newer term.</summary>
    private void Resign(string reason)
    {
        _node.Log($"resigns in term {_currentTerm}: {reason}");
        _role = RaftRole.Follower;
        ResetElectionTimer();
    }

    /// <summary>Takes entries and snapshots out of their envelopes on their way to the service.</summary>
    private sealed class OpeningHost(Raft raft, IRaftHost service) : IRaftHost
    {
        public void Apply(ApplyMessage message)
        {
            var (members, command) = Envelope.Open(message.Command);
            if (members is null)
            {
                service.Apply(message with { Command = command });
                return;
            }

            raft.ResignIfRemoved();
            service.ApplyMembers(new MembersMessage(message.Index, message.Term, [.. members]));
        }

        public void ApplySnapshot(SnapshotMessage message) =>
            service.ApplySnapshot(message with { Snapshot = Envelope.Open(message.Snapshot).Content });
    }
}
