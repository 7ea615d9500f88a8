namespace Labs.RaftLab.Tests;

/// <summary>Supplies each server's state for the trace of a run, so that a failure report can show it and explain a needless
/// election.</summary>
/// <remarks>The state comes from the student's optional <see cref="IRaftProbe"/>. Without a probe, only <see cref="IRaft.Status"/> is
/// known, which doesn't tell a candidate from a follower. So this class infers the role: the first server to enter a term must have started
/// that term's election, and is a candidate until the term has a leader. For that to work, one instance must see the events of all servers,
/// in order.</remarks>
internal sealed class GroupState(CommittedLog committedLog)
{
    // The first server that was seen in each term. The incarnation changes at a restart, after which the server is no longer a candidate.
    private readonly Dictionary<int, (int Id, int Incarnation)> _firstInTerm = [];
    private readonly HashSet<int> _termsWithLeader = [];

    // The term in which the servers start, which has no election. It is null until the first role is inferred.
    private int? _initialTerm;

    /// <summary>Reads a server's state after one of its events.</summary>
    public List<StateValue> Of(SimulatedNode node, IRaft raft)
    {
        // OfProbe returns null unless the probe is complete. The tests pad long commands with dots, which are not worth showing.
        if (ShownState.OfProbe(raft, command => Commands.Text(command).TrimEnd('.')) is { } probed)
            return probed;

        var role = RoleInProbe(raft);
        var state = ShownState.Of(role ?? InferRole(node, raft.Status), raft.Status.Term);
        // The probe is missing or incomplete. This marker makes the report suggest writing it. But Role alone is enough while no command
        // has been proposed, because the logs are empty until then.
        if (role is null || committedLog.ProposalCount > 0)
            state.Add(StateValue.MissingProbe(nameof(IRaftProbe)));
        return state;
    }

    // Returns null if the server has no probe, or the student has not written its Role yet.
    private static RaftRole? RoleInProbe(IRaft raft)
    {
        try
        {
            return (raft as IRaftProbe)?.Role;
        }
        catch (NotImplementedException)
        {
            return null;
        }
    }

    private RaftRole InferRole(SimulatedNode node, RaftStatus status)
    {
        _initialTerm ??= status.Term;
        _firstInTerm.TryAdd(status.Term, (node.Id, node.Incarnation));
        if (status.IsLeader)
        {
            _termsWithLeader.Add(status.Term);
            return RaftRole.Leader;
        }

        var isElection = status.Term > _initialTerm && !_termsWithLeader.Contains(status.Term);
        return isElection && _firstInTerm[status.Term] == (node.Id, node.Incarnation) ? RaftRole.Candidate : RaftRole.Follower;
    }
}
