namespace Labs.RaftLab.Tests;

/// <summary>Fails the trial if a term has two leaders, if a running server's term goes back, or if a server claims to lead although it
/// can't have won an election.</summary>
/// <remarks>
/// <para>The students design their own messages, so the tests can't count votes. They see only each server's term and whether it leads,
/// after each run of its code. For example, suppose that server 0 of five starts to lead in term 7:
/// 1. If another server has led in term 7, 'election safety' is broken (figure 3 of the Raft paper).
/// 2. If server 0 has sent fewer than two requests since it last won, it can't have collected a majority.
/// 3. If the scenario has cut server 0 off from any majority, it can't have been elected either.
/// 4. If three servers are still in term 6, and have never crashed, no majority can have voted in term 7.</para>
/// <para>A new check must hold for every correct solution, however it is designed. A node's <i>incarnation</i> is the number of its latest
/// start, from 1.</para>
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
    /// <remarks><see cref="RaftCluster.HasNoLeaderAsync"/> sets this and <see cref="BarredAfterTerm"/>, and clears both when it
    /// ends.</remarks>
    public IReadOnlyList<RaftServer> Barred { get; set; } = [];

    /// <summary>The last term that a <see cref="Barred"/> server may still win, because it could collect that term's votes before it was
    /// cut off.</summary>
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
            // This is the first leader of the term. Tell only adds a milestone to the failure report.
            server.Node.World.Tell($"{server} leads in term {term}");
            CheckElection(server, term);
            // CommittedLog shows this event in its report if the leader turns out to lack a committed entry.
            server.ElectionEvent = server.Node.CurrentEvent;
            _electionEventsByTerm[term] = server.ElectionEvent;
            _leadersByTerm[term] = (server, server.Node.Incarnation);
            LastLedTerm = Math.Max(LastLedTerm, term);
            return;
        }

        // The usual case: the known leader still leads, and has not restarted.
        if (leader == (server, server.Node.Incarnation))
            return;

        if (leader.Server != server)
        {
            // The check below will fail. Make its report show both elections.
            leader.Server.Node.Cite(_electionEventsByTerm[term]);
            server.Node.Cite(server.Node.CurrentEvent);
        }

        Rules.OneLeader.Check(leader.Server == server, $"term {term} has two leaders: servers {leader.Server.Id} and {server.Id}");
        // Only one case is left: the term's leader has restarted, and leads in that term again. Suppose that the term is 7. If the server
        // came back in term 7, it may have saved its role, which is allowed. If it came back in term 6, it has forgotten its term, and has
        // won term 7 twice.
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
