using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>Runs the student's Raft in a real server process (<c>lab run</c>), and lets <see cref="GroupOperator"/> transfer the leadership
/// or change the members from outside.</summary>
/// <remarks>
/// <para>The student's service knows nothing of those operations, so this class handles the operator's requests itself. Transfers
/// (<see cref="IRaftTransfer"/>), membership changes (<see cref="IRaftMembership"/>) and reads that bypass the log
/// (<see cref="IRaftReads"/>) are optional parts of the raft lab, so the student's Raft may lack those interfaces.</para>
/// <para><see cref="IRaft"/> doesn't expose the commit index. To tell whether a change is committed, this class acts as Raft's <i>host</i>,
/// the object to which Raft delivers committed entries. It notes the position of each entry, and then forwards it to the service.</para>
/// </remarks>
public sealed class DeployedRaft : IRaftHost
{
    private readonly INode _node;
    private readonly IRaftHost _service;
    private (int Index, int Term) _lastApplied;

    // The log position of the latest membership change that this server accepted as leader; null if there was none since it started.
    private Proposal? _lastChange;

    /// <summary>Starts Raft with the user's options, and registers the handler for the operator's requests.</summary>
    /// <param name="service">The student's service, which gets the committed entries.</param>
    /// <param name="options">The settings from the command line of <c>lab run</c>.</param>
    public DeployedRaft(Subject subject, INode node, IRaftHost service, ServiceOptions options)
    {
        // The guard wraps both sides. It defers any entry that Raft delivers from inside Propose, because the service can't wait for an
        // index before Propose has returned it.
        var guard = new ProposeGuard(node);
        _node = node;
        _service = guard.ForRaft(service);
        Raft = subject.Create<IRaft>(node, this);
        // Raft's contract requires that UseLeases and SetFirstMembers are called right after its constructor.
        if (options.Reads == KvDeployment.LeaseReadMode)
            (Raft as IRaftReads)?.UseLeases();
        // The nodes beyond options.Servers are spares, which become members only when the operator adds them.
        if (node.GroupSize > options.Servers)
            (Raft as IRaftMembership)?.SetFirstMembers(Enumerable.Range(0, options.Servers).ToHashSet());
        ForService = guard.ForService(Raft, offersReads: options.Reads is KvDeployment.Index or KvDeployment.LeaseReadMode);
        node.Handle((GroupRequest request) => Answer(request));
    }

    /// <summary>The Raft to hand to the service. It implements <see cref="IRaftReads"/> only if the user chose read indexes or
    /// leases.</summary>
    public IRaft ForService { get; }

    private IRaft Raft { get; }

    // In ascending order. If the student's Raft doesn't support membership changes, every node is a member.
    private int[] Members => [.. Raft is IRaftMembership group ? group.Members.Order() : Enumerable.Range(0, _node.GroupSize)];

    public void Apply(ApplyMessage message)
    {
        _lastApplied = (message.Index, message.Term);
        _service.Apply(message);
    }

    public void ApplySnapshot(SnapshotMessage message)
    {
        _lastApplied = (message.LastIncludedIndex, message.LastIncludedTerm);
        _service.ApplySnapshot(message);
    }

    public void ApplyMembers(MembersMessage message)
    {
        _lastApplied = (message.Index, message.Term);
        _service.ApplyMembers(message);
    }

    /// <summary>Returns the server's role, term and members, as shown to the user.</summary>
    public ServerStatus Describe()
    {
        var (term, isLeader) = Raft.Status;
        var role = isLeader ? "leads" : "follows";
        return new ServerStatus($"{role} in term {term}", isLeader, term) { Members = Raft is IRaftMembership ? Members : [] };
    }

    private GroupReply Answer(GroupRequest request)
    {
        // Act only in the term in which the operator saw this server lead. The casts are safe, because KvDeployment.FindMissing rules out
        // the commands whose interface the student's Raft lacks. ChangeMembers returns null if Raft declines the change; the operator then
        // asks again.
        if (Raft.Status.IsLeader && request.Term == Raft.Status.Term)
        {
            if (request.Successor is { } successor)
                ((IRaftTransfer)Raft).TransferLeadership(successor);
            else if (request.Members is { } wanted)
                _lastChange = ((IRaftMembership)Raft).ChangeMembers(wanted.ToHashSet()) ?? _lastChange;
        }

        // Once a leader has applied an entry of its own term, all changes from earlier terms are committed. So HasCommitted and IsPending
        // together tell whether the reported members are committed.
        var (term, isLeader) = Raft.Status;
        var isPending = _lastChange is { } last && last.Term == term && last.Index > _lastApplied.Index;
        return new GroupReply(_node.Id, isLeader, term, Members, HasCommitted: _lastApplied.Term == term, isPending);
    }

    /// <summary>Asks for a server's state, and optionally tells the leader to begin a transfer or a membership change first.</summary>
    /// <param name="Term">The server acts only if it leads in this term. The default matches no term, and so makes a plain query.</param>
    /// <param name="Successor">The server that should take over the leadership; null for no transfer.</param>
    /// <param name="Members">All members after the change; null for no change.</param>
    public sealed record GroupRequest(int Term = -1, int? Successor = null, IReadOnlyList<int>? Members = null) : IRequest<GroupReply>;

    /// <summary>A server's state after it has handled a <see cref="GroupRequest"/>.</summary>
    /// <remarks><paramref name="Members"/> may include an uncommitted change. <paramref name="HasCommitted"/> says that the server has
    /// applied an entry of its current term, and <paramref name="IsPending"/> that a change which it accepted in that term is not applied
    /// yet.</remarks>
    public sealed record GroupReply(int Server, bool IsLeader, int Term, IReadOnlyList<int> Members, bool HasCommitted, bool IsPending);
}
