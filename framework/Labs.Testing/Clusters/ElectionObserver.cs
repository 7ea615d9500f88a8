using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Detects the leader elections of one group of servers and adds them to an <see cref="ElectionLog"/>, so that a wait can get more
/// time when elections fail by chance.</summary>
/// <remarks>
/// <para>As in Raft, each election has a number, its <i>term</i>. A server that hears no leader for its election timeout becomes a
/// candidate in the next term, and needs the votes of a majority. It may first ask whether it would win, in a <i>pre-vote</i>, which begins
/// no term.</para>
/// <para>Students define their own messages, so a request for votes can't be recognized by its type. Instead, a server counts as a
/// candidate if it sends any request while it can reach a majority, but no leader. This also catches a pre-vote. An election stays open
/// until a new leader appears or the next election begins. For example, during a wait of 5 s for a leader:</para>
/// <code>
/// 0.30 s  Server 0 sends requests in term 1.   The first election opens.
/// 0.32 s  Server 1 sends requests in term 1.   It is a rival in the same election, so nothing is logged.
/// 0.60 s  Server 1 sends requests in term 2.   The first election had no winner, so a second opens, as a repeat.
/// 0.62 s  Server 1 leads term 2.               The second election has a winner, and closes.
/// </code>
/// <para>A wait's limit starts again at each election, except a first attempt that finds a winner. So this wait could have lasted until
/// 5.6 s. Missing an election can thus fail correct code, and logging too many gives slow code extra time. After a change, run
/// <c>RepeatedElectionTests</c>.</para>
/// </remarks>
/// <param name="nodes">The group's servers, indexed by id.</param>
/// <param name="statusOf">Reads the status of the server with an id; null if the server has no status.</param>
/// <param name="countVoters">Returns the number of servers of which a candidate needs a majority.</param>
internal sealed class ElectionObserver(
    IReadOnlyList<SimulatedNode> nodes, Func<int, (int Term, bool IsLeader)?> statusOf, Func<int> countVoters, ElectionLog log)
{
    // Requests within this time of an election's start belong to that election. They come from rivals, or are the vote after a pre-vote.
    // Keep it below the shortest election timeout that a lab allows (150 ms in Raft), or two elections would count as one.
    private static readonly TimeSpan GapMin = TimeSpan.FromMilliseconds(100);

    // Without a new term, a candidate may just be resending its requests, so it takes this long before they count as another election.
    private static readonly TimeSpan GapInSameTermMin = TimeSpan.FromSeconds(1);

    // How many requests each server had sent when it was last observed.
    private readonly long[] _callsSentBefore = new long[nodes.Count];

    // The latest election, as long as it has no winner; otherwise null.
    private Election? _openElection;

    // The term of the candidate that was seen last, which need not be the highest term. If a lagging candidate lowers it, the next request
    // of a newer candidate counts as a new term again.
    private int _lastCandidateTerm;

    // The highest term in which a leader was seen.
    private int _lastLeaderTerm = -1;

    /// <summary>Checks whether a node has just begun or won an election. Call it after each event in which a node's code ran.</summary>
    public void Observe(SimulatedNode node)
    {
        // Ids are unique only within a group, and this is also called for clients and for the servers of other groups.
        if (node.Id >= _callsSentBefore.Length || nodes[node.Id] != node)
            return;
        bool hasSent = node.CallsSent > _callsSentBefore[node.Id];
        _callsSentBefore[node.Id] = node.CallsSent;
        if (!hasSent && _openElection is null)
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
        // A leader that is already known, or one of an older term, has not won the open election.
        if (term <= _lastLeaderTerm)
            return;
        _lastLeaderTerm = term;
        _openElection?.HasWinner = true;
        _openElection = null;
    }

    private void NoteCandidate(int term, TimeSpan now)
    {
        bool isNewTerm = term > _lastCandidateTerm;
        var gap = isNewTerm ? GapMin : GapInSameTermMin;
        _lastCandidateTerm = term;
        if (_openElection is not null && now - _openElection.At < gap)
            return;
        // IsRepeat makes the election restart a wait's limit even if it finds a winner. FollowsFailure only chooses the wording of a
        // timeout's message. Only a new term proves that an election has failed, because in the same term a candidate may just be resending
        // its requests.
        _openElection =
            new Election { At = now, IsRepeat = _openElection is not null, FollowsFailure = _openElection is not null && isNewTerm };
        log.Add(_openElection);
    }

    // Whether the node can reach a majority, itself included, but no leader of its own term or a newer one.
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

    // Reading the status runs the submission's code. StepBudget counts that code's steps (calls and loop iterations), and the count decides
    // how far a stress test grows. Observing must not change the run, so the steps are refunded.
    private (int Term, bool IsLeader)? Read(SimulatedNode node)
    {
        long stepsLeftBefore = StepBudget.StepsLeft;
        var status = statusOf(node.Id);
        // If the read took 30 steps, this charges -30.
        StepBudget.Charge(StepBudget.StepsLeft - stepsLeftBefore);
        return status;
    }
}
