using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the elections of one group, without knowing its messages.</summary>
/// <remarks>A server that sends a request while it can reach a majority, but no leader, is taken to ask for votes. This includes a
/// pre-vote, which begins no term.</remarks>
/// <param name="nodes">The group's servers, by number.</param>
/// <param name="statusOf">Reads the status of the server with a number; null if it has none.</param>
/// <param name="countVoters">Returns the number of servers of which a candidate needs a majority.</param>
internal sealed class ElectionObserver(
    IReadOnlyList<SimulatedNode> nodes, Func<int, (int Term, bool IsLeader)?> statusOf, Func<int> countVoters, ElectionLog log)
{
    // Rival candidates, and the vote after a pre-vote, belong to one election.
    private static readonly TimeSpan GapMin = TimeSpan.FromMilliseconds(100);

    // A candidate may resend its requests. Only after this time is that another election, even without a new term.
    private static readonly TimeSpan GapInSameTermMin = TimeSpan.FromSeconds(1);

    private readonly long[] _calls = new long[nodes.Count];
    private Election? _open;
    private int _askedTerm;
    private int _ledTerm = -1;

    /// <summary>Looks at a node after one of its events.</summary>
    public void Observe(SimulatedNode node)
    {
        if (node.Id >= _calls.Length || nodes[node.Id] != node)
            return;
        bool hasSent = node.CallsSent > _calls[node.Id];
        _calls[node.Id] = node.CallsSent;
        if (!hasSent && _open is null)
            return;

        if (Read(node) is not { } status)
            return;
        if (status.IsLeader)
            NoteLeader(status.Term);
        else if (hasSent && NeedsElection(node, status.Term))
            NoteCandidate(status.Term, node.World.Now);
    }

    private void NoteLeader(int term)
    {
        if (term <= _ledTerm)
            return;
        _ledTerm = term;
        _open?.HasWinner = true;
        _open = null;
    }

    private void NoteCandidate(int term, TimeSpan now)
    {
        bool isNewTerm = term > _askedTerm;
        var gap = isNewTerm ? GapMin : GapInSameTermMin;
        _askedTerm = term;
        if (_open is not null && now - _open.At < gap)
            return;
        _open = new Election { At = now, IsRepeat = _open is not null, FollowsFailure = _open is not null && isNewTerm };
        log.Add(_open);
    }

    private bool NeedsElection(SimulatedNode node, int term)
    {
        var network = node.World.Network;
        int reached = 1;
        foreach (var other in nodes)
        {
            if (other == node || !other.IsUp || other.IsPaused || network.IsCut(node, other) || network.IsCut(other, node))
                continue;
            if (Read(other) is { IsLeader: true } leader && leader.Term >= term)
                return false;
            reached++;
        }

        return reached > countVoters() / 2;
    }

    // The submission's steps decide how far a large trial grows, so looking must not add any.
    private (int Term, bool IsLeader)? Read(SimulatedNode node)
    {
        long left = StepBudget.Left;
        var status = statusOf(node.Id);
        StepBudget.Charge(StepBudget.Left - left);
        return status;
    }
}
