namespace Labs.RaftLab.Tests;

/// <summary>Checks that a server's term never goes back while it stays up, that each term has at most one leader ('election safety' in
/// figure 3 of the Raft paper), and that each leader can have been elected.</summary>
/// <remarks>
/// <para>It sees only each server's status after every event, and no votes. So it tests conditions that any real election must meet, such
/// as a majority having reached the leader's term. These conditions must hold for every correct solution, however it is designed.</para>
/// <para>An <i>incarnation</i> is a node's life from one start to the next crash, numbered from 1. <c>Tell</c> and <c>Cite</c> only add a
/// milestone or an earlier event to the failure report.</para>
/// </remarks>
internal sealed class ElectionWatch(IReadOnlyList<RaftServer> servers)
{
    private readonly Dictionary<int, (RaftServer Server, int Incarnation)> _leadersByTerm = [];
    private readonly (int Incarnation, int Term)[] _lastSeen = new (int, int)[servers.Count];

    // The trace event in which each term's leader was first seen, for the report of a second leader.
    private readonly Dictionary<int, int> _electionEventsByTerm = [];

    // By server id: the first term seen in its current incarnation, and the number of requests that it had sent when it last won.
    private readonly int[] _termAtStart = new int[servers.Count];
    private readonly long[] _callsAtLastWin = new long[servers.Count];

    /// <summary>The servers that the scenario has cut off from any majority, so none of them may be elected.</summary>
    public IReadOnlyList<RaftServer> Barred { get; set; } = [];

    /// <summary>The last term in which the <see cref="Barred"/> servers could still reach a majority. They may still win terms up to this
    /// one.</summary>
    public int BarredAfterTerm { get; set; }

    /// <summary>The highest term in which any server has led; 0 before the first election.</summary>
    public int LastLedTerm { get; private set; }

    /// <summary>Whether more than one server has led.</summary>
    public bool HasChangedLeader => _leadersByTerm.Values.DistinctBy(leader => leader.Server).Count() > 1;

    /// <summary>Returns the last term in which a server has led; 0 if it never has.</summary>
    public int LastTermOf(RaftServer server) =>
        _leadersByTerm.Where(led => led.Value.Server == server).Select(led => led.Key).DefaultIfEmpty().Max();

    /// <summary>Checks a server's status. Call it after every event in which the server's code ran.</summary>
    public void Check(RaftServer server, RaftStatus status)
    {
        CheckTerm(server, status.Term);
        if (status.IsLeader)
            CheckLeader(server, status.Term);
    }

    private void CheckTerm(RaftServer server, int term)
    {
        var seen = _lastSeen[server.Id];
        var now = (server.Node.Incarnation, term);
        if (seen == now)
            return;

        _lastSeen[server.Id] = now;
        // Terms are compared only within an incarnation. After a restart, the term is just recorded, for CheckLeader.
        if (seen.Incarnation == now.Incarnation)
            Rules.Terms.Check(seen.Term < term, $"{server} went back from term {seen.Term} to term {term}");
        else
            _termAtStart[server.Id] = term;
    }

    private void CheckLeader(RaftServer server, int term)
    {
        if (!_leadersByTerm.TryGetValue(term, out var leader))
        {
            server.Node.World.Tell($"{server} leads in term {term}");
            CheckElection(server, term);
            server.ElectionEvent = server.Node.CurrentEvent;
            _electionEventsByTerm[term] = server.ElectionEvent;
            _leadersByTerm[term] = (server, server.Node.Incarnation);
            LastLedTerm = Math.Max(LastLedTerm, term);
            return;
        }

        if (leader == (server, server.Node.Incarnation))
            return;

        if (leader.Server != server)
        {
            leader.Server.Node.Cite(_electionEventsByTerm[term]);
            server.Node.Cite(server.Node.CurrentEvent);
        }

        Rules.OneLeader.Check(leader.Server == server, $"term {term} has two leaders: servers {leader.Server.Id} and {server.Id}");
        // The same server leads this term again after a restart. That is allowed if it has saved its role and just carries on. But if it
        // restarted in a lower term, it has forgotten its term, and has been elected a second time.
        Rules.Terms.Check(
            _termAtStart[server.Id] >= term,
            $"{server} led in term {term}, restarted in term {_termAtStart[server.Id]}, and became leader of term {term} again");
        _leadersByTerm[term] = (server, server.Node.Incarnation);
    }

    // Checks the first leader of a term: it must have sent enough requests, must not be barred, and a majority must have reached its term.
    private void CheckElection(RaftServer server, int term)
    {
        // Besides its own vote, a winner needs those of half the voters, rounded down, and each of them takes a request. Node.Calls counts
        // all requests that the node has ever sent. The voters are all servers, unless the scenario changes the members.
        var calls = server.Node.Calls - _callsAtLastWin[server.Id];
        _callsAtLastWin[server.Id] = server.Node.Calls;
        var voters = server.Voters(servers);
        Rules.Elected.Check(
            calls >= voters.Count / 2,
            $"{server} leads in term {term}, but sent only {calls} requests before, too few for a majority of votes");
        // Shrinking reruns a failed trial with some faults suppressed. A barred server may then have reached a majority after all.
        Rules.Elected.Check(
            term <= BarredAfterTerm || !Barred.Contains(server) || server.Node.World.IsFaultSuppressed,
            $"{server} became leader in term {term} while it could not reach a majority");
        var behind = voters.Where(voter => !MayHaveReached(voter, term)).ToList();
        Rules.Elected.Check(
            voters.Count - behind.Count > voters.Count / 2,
            $"{server} leads in term {term} without the votes of a majority: {behind.Count} of {voters.Count} servers ({RaftServer.FormatIds(behind)}) have not reached that term");
    }

    // A server enters a term before it votes in it. But a server that has ever crashed may have voted and crashed in a single event, before
    // its status was read, so it gets the benefit of the doubt.
    private bool MayHaveReached(RaftServer voter, int term) =>
        _lastSeen[voter.Id].Term >= term || !voter.Node.IsRunning || voter.Node.Incarnation > 1;
}
