namespace Labs.RaftLab.Tests;

/// <summary>Explains failed elections by the state that probes show: a server votes only once in a term, and a leader has the votes of a
/// majority.</summary>
internal sealed class VoteWatch(IReadOnlyList<RaftServer> servers)
{
    private static readonly Rule Votes = Rules.OneLeader.WithHints("votes");

    private readonly Dictionary<(int Term, RaftServer Voter), int> _votes = [];
    private readonly (int Term, int? VotedFor)[] _seen = new (int, int?)[servers.Count];
    private readonly int[] _ledIn = new int[servers.Count];

    public void Check(RaftServer server)
    {
        // Many solutions write -1 for 'no vote'.
        var seen = server.Node.Inspect<IRaftProbe, (RaftRole Role, int Term, int? VotedFor)?>(
            static probe => (probe.Role, probe.CurrentTerm, probe.VotedFor is >= 0 and var vote ? vote : null));
        if (seen is not var (role, term, votedFor))
            return;

        if ((term, votedFor) != _seen[server.Id])
            Check(server, term, votedFor);
        if (role != RaftRole.Leader || _ledIn[server.Id] == term)
            return;

        _ledIn[server.Id] = term;
        CheckElected(server, term);
    }

    private void Check(RaftServer server, int term, int? votedFor)
    {
        Rules.Terms.Check(term >= _seen[server.Id].Term, $"{server} went back from term {_seen[server.Id].Term} to term {term}");
        _seen[server.Id] = (term, votedFor);
        if (votedFor is { } candidate)
            CheckVote(server, term, candidate);
    }

    private void CheckElected(RaftServer leader, int term)
    {
        var voters = leader.Voters(servers);
        var votes = voters.Count(server => MayHaveVotedFor(leader, server, term));
        Rules.Elected.Check(votes > voters.Count / 2, $"{leader} leads in term {term} with only {votes} of {voters.Count} votes");
    }

    // A probe never shows a vote if the server crashed in the same event. Nor does it if the server handled several requests in one event,
    // for example after a pause, and was in a newer term at the end.
    private bool MayHaveVotedFor(RaftServer leader, RaftServer voter, int term) =>
        _votes.TryGetValue((term, voter), out var candidate)
            ? candidate == leader.Id
            : !voter.Node.IsRunning || voter.Node.Incarnation > 1 || _seen[voter.Id].Term > term;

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

    // A probe never shows a term if the server crashed in the event in which it began the election.
    private bool MayHaveBeenIn(int term, RaftServer server) =>
        _seen[server.Id].Term >= term || !server.Node.IsRunning || server.Node.Incarnation > 1;
}
