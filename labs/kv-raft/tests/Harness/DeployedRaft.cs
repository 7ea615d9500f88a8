using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>The student's Raft in a real process. It stands between Raft and the service, and carries out an operator's changes.</summary>
public sealed class DeployedRaft : IRaftHost
{
    private readonly INode _node;
    private readonly IRaftHost _service;
    private (int Index, int Term) _applied;
    private Proposal? _lastChange;

    /// <summary>Starts Raft.</summary>
    public DeployedRaft(Subject subject, INode node, IRaftHost service, ServiceOptions options)
    {
        var guard = new ProposeGuard(node);
        _node = node;
        _service = guard.ForRaft(service);
        Raft = subject.Create<IRaft>(node, this);
        if (options.Reads == KvDeployment.Lease)
            (Raft as IRaftReads)?.UseLeases();
        if (node.GroupSize > options.Servers)
            (Raft as IRaftMembership)?.SetFirstMembers(Enumerable.Range(0, options.Servers).ToHashSet());
        ForService = guard.ForService(Raft, offersReads: options.Reads is KvDeployment.Index or KvDeployment.Lease);
        node.Handle((GroupRequest request) => Answer(request));
    }

    /// <summary>The Raft that the service gets. It offers reads without the log only if the user has chosen them.</summary>
    public IRaft ForService { get; }

    private IRaft Raft { get; }

    private int[] Members => [.. Raft is IRaftMembership group ? group.Members.Order() : Enumerable.Range(0, _node.GroupSize)];

    public void Apply(ApplyMessage message)
    {
        _applied = (message.Index, message.Term);
        _service.Apply(message);
    }

    public void ApplySnapshot(SnapshotMessage message)
    {
        _applied = (message.LastIncludedIndex, message.LastIncludedTerm);
        _service.ApplySnapshot(message);
    }

    public void ApplyMembers(MembersMessage message)
    {
        _applied = (message.Index, message.Term);
        _service.ApplyMembers(message);
    }

    /// <summary>Returns the server's state for the operator.</summary>
    public ServerStatus Describe()
    {
        var (term, isLeader) = Raft.Status;
        var role = isLeader ? "leads" : "follows";
        return new ServerStatus($"{role} in term {term}", isLeader, term) { Members = Raft is IRaftMembership ? Members : [] };
    }

    private GroupReply Answer(GroupRequest request)
    {
        if (Raft.Status.IsLeader && request.Term == Raft.Status.Term)
        {
            if (request.Successor is { } successor)
                ((IRaftTransfer)Raft).TransferLeadership(successor);
            else if (request.Members is { } wanted)
                _lastChange = ((IRaftMembership)Raft).ChangeMembers(wanted.ToHashSet()) ?? _lastChange;
        }

        // Once a leader has applied an entry of its term, only a change that it has made itself can be uncommitted.
        var (term, isLeader) = Raft.Status;
        var isPending = _lastChange is { } last && last.Term == term && last.Index > _applied.Index;
        return new GroupReply(_node.Id, isLeader, term, Members, HasCommitted: _applied.Term == term, isPending);
    }

    /// <summary>Asks for a server's state. If the server leads in the given term, it first begins a transfer or a change.</summary>
    public sealed record GroupRequest(int Term = -1, int? Successor = null, IReadOnlyList<int>? Members = null) : IRequest<GroupReply>;

    /// <summary>A server's state, with whether it has applied an entry of its term, and whether its last change is uncommitted.</summary>
    public sealed record GroupReply(int Server, bool IsLeader, int Term, IReadOnlyList<int> Members, bool HasCommitted, bool IsPending);
}
