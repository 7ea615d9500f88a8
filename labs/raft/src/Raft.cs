using Labs.Framework;

namespace Labs.RaftLab;

/// <summary>One server of a Raft group. Numbers such as 5.2 are sections of the paper 'In Search of an Understandable Consensus
/// Algorithm (Extended Version)'. Its figure 2 is the specification.</summary>
public sealed class Raft : IRaft, IRaftProbe
{
    private readonly INode _node;
    private readonly IRaftHost _host;

    /// <summary>Starts a server, for the first time or after a crash.</summary>
    public Raft(INode node, IRaftHost host)
    {
        _node = node;
        _host = host;

        // TODO(A): load what this server saved before a crash (node.Persister.Load), or begin with term 0 and no vote.
        // TODO(A): register a handler for each request: node.Handle((RequestVote request) => OnRequestVote(request)); and so on.
        // TODO(A): start an activity (node.Start) that begins an election if the server hasn't heard from a leader for a while.
        // TODO(D): the service needs the saved snapshot (node.Persister.Snapshot) before any command, but isn't ready in the constructor.
        // A request can be handled before any activity begins, so pass the snapshot on in the method that applies commands.
    }

    // ---- Calls of the service ------------------------------------------------------------------------------------------------

    /// <inheritdoc/>
    // TODO(A): return the term, and whether this server leads. The tests read it after every event, so it must not change anything.
    public RaftStatus Status => throw new NotImplementedException("Raft.Status: part A is not written yet");

    /// <inheritdoc/>
    // TODO(B): if this server leads, append the command to the log and start to replicate it. Don't wait for the other servers.
    public Proposal? Propose(ReadOnlyMemory<byte> command) =>
        throw new NotImplementedException("Raft.Propose: part B is not written yet");

    /// <inheritdoc/>
    // TODO(D): remove the log up to the index, and save the snapshot together with the state, in one Save. Ignore the call if your
    // snapshot already covers the index.
    public void Snapshot(int index, ReadOnlyMemory<byte> snapshot) =>
        throw new NotImplementedException("Raft.Snapshot: part D is not written yet");

    // ---- State (figure 2, 'State') -------------------------------------------------------------------------------------------

    // TODO(A): add the fields: current term, vote, role, and the time of the last message from a leader. Put those that must survive a
    // crash into one record. Save it (node.Persister.Save) in one place, before any other server can learn of the change.

    // TODO(A): return these fields here, too. The tests use them to explain failures; no points depend on them.
    RaftRole IRaftProbe.Role => throw new NotImplementedException();

    int IRaftProbe.CurrentTerm => throw new NotImplementedException();

    int? IRaftProbe.VotedFor => throw new NotImplementedException();

    // TODO(B): add the log, the commit index and the last applied index; on a leader also the next and match index of each follower.

    // TODO(B): return these, too.
    int IRaftProbe.LastLogIndex => throw new NotImplementedException();

    int IRaftProbe.CommitIndex => throw new NotImplementedException();

    int IRaftProbe.LastApplied => throw new NotImplementedException();

    int IRaftProbe.TermAt(int index) => throw new NotImplementedException();

    ReadOnlyMemory<byte> IRaftProbe.CommandAt(int index) => throw new NotImplementedException();

    // TODO(C): save the log, too.

    // TODO(D): add the last index and term that the snapshot covers, and save them, too. The log's first entry is no longer entry 1, so
    // convert indexes to list positions in one place.
    int IRaftProbe.LastIncludedIndex => 0;

    // ---- Elections (5.2) -----------------------------------------------------------------------------------------------------

    // TODO(A): write the activity. It waits for a random time (_node.Delay, _node.Random.Between), and begins an election if no leader was
    // heard meanwhile. Heartbeats come about ten times a second, and README.md says how long an election may take.

    // TODO(A): write the election: enter a new term, vote for yourself, and send a RequestVote to all of _node.Others at once. Count the
    // votes as they arrive. After each await, check that you are still a candidate in the same term. In a group of one server,
    // your own vote is the majority, and no reply ever arrives.

    private RequestVoteReply OnRequestVote(RequestVote request)
    {
        // TODO(A): follow figure 2: 'RequestVote RPC, receiver implementation' and 'rules for all servers'.
        throw new NotImplementedException("Raft.OnRequestVote: part A is not written yet");
    }

    // ---- Heartbeats and replication (5.2, 5.3) -------------------------------------------------------------------------------

    // TODO(A): while you lead, send an AppendEntries without entries to all of _node.Others at once, about ten times a second.

    // TODO(B): include the entries that the follower lacks, and send immediately after a proposal. Commands that arrive together share a
    // request. After the await, check that you still lead in that term, and that the reply isn't older than what you know. Then update the
    // follower's next and match index.

    // TODO(B): decide which entries are committed (the last rule for leaders in figure 2; 5.4.2). A single server gets no replies, so
    // also do this in an activity that Propose starts.

    // TODO(B): pass committed entries to _host.Apply, in order, each one once.
    // TODO(D): if the last applied index is below the last one that the snapshot covers, first call _host.ApplySnapshot.

    private AppendEntriesReply OnAppendEntries(AppendEntries request)
    {
        // TODO(A): follow figure 2, 'AppendEntries RPC, receiver implementation': the parts about terms and elections.
        // TODO(B): add the rest: the consistency check, the entries, the commit index.
        // TODO(B): if the check fails, tell the leader how far to go back.
        throw new NotImplementedException("Raft.OnAppendEntries: part A is not written yet");
    }

    // ---- Snapshots (7) -------------------------------------------------------------------------------------------------------

    // TODO(D): while you lead, send an InstallSnapshot to each follower whose next entry is no longer in your log.

    private InstallSnapshotReply OnInstallSnapshot(InstallSnapshot request)
    {
        // TODO(D): follow figure 13, 'receiver implementation'. Treat the term and the election timer as in OnAppendEntries. Save the
        // snapshot, and pass it to the service. Never undo a committed command.
        throw new NotImplementedException("Raft.OnInstallSnapshot: part D is not written yet");
    }
}
