using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>Runs the student's Raft in a real server process (<c>lab run</c>), and lets <see cref="GroupOperator"/> transfer the leadership
/// or change the members from outside.</summary>
/// <remarks>The student's service knows nothing of those operations, so this class handles the operator's requests itself.
/// <see cref="IRaft"/> doesn't expose the commit index. To tell whether a change is committed, this class acts as Raft's host, and notes
/// the last applied entry before it forwards each call to the service.</remarks>
public sealed class DeployedRaft : IRaftHost
{
    private readonly INode _node;
    private readonly IRaftHost _service;
    private (int Index, int Term) _lastApplied;

    // The log position of the latest membership change that this server accepted as leader; null if there was none since it started.
    private Proposal? _lastChange;

    /// <summary>Starts Raft with the user's options, and registers the handler for the operator's requests.</summary>
    public DeployedRaft(Subject subject, INode node, IRaftHost service, ServiceOptions options)
    {
        var guard = new ProposeGuard(node);
        _node = node;
        _service = guard.ForRaft(service);
        Raft = subject.Create<IRaft>(node, this);
        if (options.Reads == KvDeployment.Lease)
            (Raft as IRaftReads)?.UseLeases();
        // The nodes beyond options.Servers are spares, which become members only when the operator adds them.
        if (node.GroupSize > options.Servers)
            (Raft as IRaftMembership)?.SetFirstMembers(Enumerable.Range(0, options.Servers).ToHashSet());
        ForService = guard.ForService(Raft, offersReads: options.Reads is KvDeployment.Index or KvDeployment.Lease);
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
        // The operator based its request on an earlier reply, so ignore the request if the term has changed since. The casts rely on
        // KvDeployment.FindMissing, which rules out the commands that the student's Raft doesn't implement.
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
