using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>Runs the student's Raft in a real server process (<c>lab run</c>), and lets <see cref="GroupOperator"/> transfer the leadership
/// or change the members from outside.</summary>
/// <remarks>
/// <para>The student's service knows nothing of those operations, so this class handles the operator's requests itself. For example, when
/// the user types <c>add 3</c>:</para>
/// <list type="number">
/// <item>The operator sends an empty <see cref="GroupRequest"/> to every server, to find the leader and its term.</item>
/// <item>It sends the new members to the leader, where <see cref="Answer"/> passes them to Raft and notes the change's log index.</item>
/// <item>It polls until the leader reports that it has applied that index, which proves that the change is committed.</item>
/// </list>
/// <para><see cref="IRaft"/> doesn't expose the applied index. So applied entries pass through this class on their way to the service:
/// Raft, this class, <see cref="ProposeGuard"/>, service.</para>
/// <para>Even in a real process, a node is one logical thread, so this class needs no locks. Transfers, membership changes and reads that
/// bypass the log are optional parts of the raft lab, so the student's Raft may lack their interfaces.</para>
/// </remarks>
public sealed class DeployedRaft : IRaftHost
{
    private readonly INode _node;
    private readonly IRaftHost _service;
    private (int Index, int Term) _lastApplied;

    // The log position of the latest membership change that this server accepted as leader; null if there was none since it started.
    private Proposal? _lastChange;

    /// <summary>Starts Raft with the user's options, and registers the handler for the operator's requests.</summary>
    /// <param name="subject">The loaded submission, which has the student's Raft class.</param>
    /// <param name="service">The student's service, which gets the committed entries.</param>
    /// <param name="options">The settings from the command line of <c>lab run</c>.</param>
    public DeployedRaft(Subject subject, INode node, IRaftHost service, ServiceOptions options)
    {
        // Raft may apply an entry from inside Propose, before the service knows which index to wait for. The guard prevents that with two
        // wrappers: guard.ForService notices that Propose is running, and guard.ForRaft defers the entries until it has returned.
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
        // With "--reads index" or "--reads lease", let the service answer gets without the log.
        ForService = guard.ForService(Raft, offersReads: options.Reads is KvDeployment.Index or KvDeployment.LeaseReadMode);
        node.Handle((GroupRequest request) => Answer(request));
    }

    /// <summary>The Raft to hand to the service. It implements <see cref="IRaftReads"/> only if the user chose read indexes or
    /// leases.</summary>
    public IRaft ForService { get; }

    private IRaft Raft { get; }

    // In ascending order. If the student's Raft doesn't support membership changes, every node is a member. The operator needs the list
    // even then, because it transfers the leadership only to a member.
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
        // If Raft doesn't support membership changes, the members are always all nodes, so don't show them to the user.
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

        // Raft reports new members before their change is committed. The reply covers both kinds of uncommitted change:
        // 1. A change from an earlier term. It is committed once the leader has applied an entry of its own term (HasCommitted).
        // 2. A change from this term. It is pending until the leader has applied its index (IsPending).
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
