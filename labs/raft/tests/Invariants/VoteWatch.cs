namespace Labs.RaftLab.Tests;

/// <summary>Finds the first event in which an election went wrong, such as a second vote in one term or a leader without a majority, so
/// that the report of a failed trial can begin with the cause.</summary>
/// <remarks>
/// <para>After each event in which a server ran, this class reads the server's role, term and vote through the optional
/// <see cref="IRaftProbe"/>. These checks only explain a failure; they can't fail a trial.</para>
/// <para>The probe is read only between events, so some terms and votes are never seen. The <c>MayHave</c> methods give a server the
/// benefit of the doubt in those cases, or the report would blame correct code.</para>
/// </remarks>
internal sealed class VoteWatch(IReadOnlyList<RaftServer> servers)
{
    private static readonly Rule Votes = Rules.OneLeader.WithHints("votes");

    // The id of the candidate for each vote that was seen.
    private readonly Dictionary<(int Term, RaftServer Voter), int> _votes = [];

    // Both arrays are indexed by server id, and are kept across restarts, because a term and a vote must survive a crash.
    private readonly (int Term, int? VotedFor)[] _lastSeen = new (int, int?)[servers.Count];
    private readonly int[] _lastLedTerm = new int[servers.Count];

    public void Check(RaftServer server)
    {
        // Many solutions write -1 for 'no vote'.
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
        var voters = leader.Voters(servers);
        var votes = voters.Count(server => MayHaveVotedFor(leader, server, term));
        Rules.Elected.Check(votes > voters.Count / 2, $"{leader} leads in term {term} with only {votes} of {voters.Count} votes");
    }

    // If the voter's vote in this term was not seen, it may still have been cast. The voter may have crashed in the event in which it voted
    // (an incarnation above 1 means that it has restarted). Or it may have handled several requests in one event, for example after a
    // pause, and ended up in a newer term.
    private bool MayHaveVotedFor(RaftServer leader, RaftServer voter, int term) =>
        _votes.TryGetValue((term, voter), out var candidate)
            ? candidate == leader.Id
            : !voter.Node.IsRunning || voter.Node.Incarnation > 1 || _lastSeen[voter.Id].Term > term;

    private void CheckVote(RaftServer voter, int term, int candidate)
    {
        if (!_votes.TryAdd((term, voter), candidate))
        {
            Votes.Check(
                _votes[(term, voter)] == candidate,
                $"{voter} voted twice in term {term}: for server {_votes[(term, voter)]} and for server {candidate}");
        }
        else if (candidate < servers.Count)
        {
            Votes.Check(
                MayHaveBeenIn(term, servers[candidate]),
                $"{voter} voted in term {term} for server {candidate}, which was never in that term; its request had an older term");
        }
    }

    // A candidate's term is never seen if the candidate crashed in the event in which it began the election. So a server that has ever
    // crashed may have been in any term.
    private bool MayHaveBeenIn(int term, RaftServer server) =>
        _lastSeen[server.Id].Term >= term || !server.Node.IsRunning || server.Node.Incarnation > 1;
}
