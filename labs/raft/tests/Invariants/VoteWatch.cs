namespace Labs.RaftLab.Tests;

/// <summary>Finds the first event in which an election went wrong, such as a second vote in one term or a leader without a majority, so
/// that the report of a failed trial can begin with the cause.</summary>
/// <remarks>
/// <para>After each event in which a server ran, this class reads the server's role, term and vote through the optional
/// <see cref="IRaftProbe"/>. A rule's <c>Check</c> throws if its condition is false, but here that doesn't fail the trial. The simulator
/// catches the exception, and puts the first such message into the report if the trial fails for another reason.</para>
/// <para>The probe is read only between events, so some terms and votes are never seen. The <c>MayHave</c> methods give a server the
/// benefit of the doubt in those cases, or the report would blame correct code.</para>
/// </remarks>
internal sealed class VoteWatch(IReadOnlyList<RaftServer> servers)
{
    // The rule that a term has at most one leader, but linked to the hints on votes in FAILURES.md.
    private static readonly Rule Votes = Rules.OneLeader.WithHints("votes");

    // The candidate's id for each vote that was seen.
    private readonly Dictionary<(int Term, RaftServer Voter), int> _votes = [];

    // Both arrays are indexed by server id, and are kept across restarts, because a term and a vote must survive a crash.
    private readonly (int Term, int? VotedFor)[] _lastSeen = new (int, int?)[servers.Count];
    private readonly int[] _lastLedTerm = new int[servers.Count];

    public void Check(RaftServer server)
    {
        // Inspect returns null if the server is down or has no probe. Many solutions write -1 for 'no vote', so treat that as null.
        var seen = server.Node.Inspect<IRaftProbe, (RaftRole Role, int Term, int? VotedFor)?>(
            static probe => (probe.Role, probe.CurrentTerm, probe.VotedFor is >= 0 and var vote ? vote : null));
        if (seen is not var (role, term, votedFor))
            return;

        if ((term, votedFor) != _lastSeen[server.Id])
            Check(server, term, votedFor);
        if (role != RaftRole.Leader || _lastLedTerm[server.Id] == term)
            return;

        _lastLedTerm[server.Id] = term;
        CheckElected(server, term);
    }

    // Checks a server's term and vote after either has changed, and records both.
    private void Check(RaftServer server, int term, int? votedFor)
    {
        Rules.Terms.Check(
            term >= _lastSeen[server.Id].Term, $"{server} went back from term {_lastSeen[server.Id].Term} to term {term}");
        _lastSeen[server.Id] = (term, votedFor);
        if (votedFor is { } candidate)
            CheckVote(server, term, candidate);
    }

    private void CheckElected(RaftServer leader, int term)
    {
        // All servers may vote, unless the scenario changes the group's members. Then only the members that the leader knows count.
        var voters = leader.Voters(servers);
        var votes = voters.Count(server => MayHaveVoteOf(leader, server, term));
        Rules.Elected.Check(votes > voters.Count / 2, $"{leader} leads in term {term} with only {votes} of {voters.Count} votes");
    }

    // A vote that was not seen may still have been cast, in two cases:
    // - The voter crashed in the event in which it voted. It is then down, or has restarted, which raises its incarnation above 1.
    // - The voter handled several requests in one event, for example after a pause, and ended up in a newer term.
    private bool MayHaveVoteOf(RaftServer leader, RaftServer voter, int term) =>
        _votes.TryGetValue((term, voter), out var candidate)
            ? candidate == leader.Id
            : !voter.Node.IsRunning || voter.Node.Incarnation > 1 || _lastSeen[voter.Id].Term > term;

    private void CheckVote(RaftServer voter, int term, int candidate)
    {
        // A later vote in the same term must be for the same candidate. A first vote must be for a server that has reached this term, which
        // can't be checked if no server has that id.
        if (!_votes.TryAdd((term, voter), candidate))
        {
            Votes.Check(
                _votes[(term, voter)] == candidate,
                $"{voter} voted twice in term {term}: for server {_votes[(term, voter)]} and for server {candidate}");
        }
        else if (candidate < servers.Count)
        {
            Votes.Check(
                MayHaveBeenReachedBy(term, servers[candidate]),
                $"{voter} voted in term {term} for server {candidate}, which was never in that term; its request had an older term");
        }
    }

    // A candidate's term is never seen if the candidate crashed in the event in which it began the election. So a server that has ever
    // crashed may have been in any term.
    private bool MayHaveBeenReachedBy(int term, RaftServer server) =>
        _lastSeen[server.Id].Term >= term || !server.Node.IsRunning || server.Node.Incarnation > 1;
}
