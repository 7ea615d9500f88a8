namespace Labs.RaftLab.Tests;

/// <summary>The states of a group's servers in the trace of a run, from which a report explains a needless election.</summary>
/// <remarks>Without a probe, a server doesn't say that it is a candidate. But the first server in a term has begun its election.</remarks>
internal sealed class GroupState(CommittedLog committedLog)
{
    private readonly Dictionary<int, (int Id, int Incarnation)> _firstInTerm = [];
    private readonly HashSet<int> _ledTerms = [];
    private int? _initialTerm;

    /// <summary>Reads a server's state after one of its events.</summary>
    public List<StateValue> Of(SimulatedNode node, IRaft raft)
    {
        if (ShownState.OfProbe(raft, command => Commands.Text(command).TrimEnd('.')) is { } probed)
            return probed;

        var role = RoleInProbe(raft);
        var state = ShownState.Of(role ?? InferRole(node, raft.Status), raft.Status.Term);
        // The probe's members for the log are of no use before the first command.
        if (role is null || committedLog.Offers > 0)
            state.Add(StateValue.MissingProbe(nameof(IRaftProbe)));
        return state;
    }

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
            _ledTerms.Add(status.Term);
            return RaftRole.Leader;
        }

        var isElection = status.Term > _initialTerm && !_ledTerms.Contains(status.Term);
        return isElection && _firstInTerm[status.Term] == (node.Id, node.Incarnation) ? RaftRole.Candidate : RaftRole.Follower;
    }
}
