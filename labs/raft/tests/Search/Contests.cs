namespace Labs.RaftLab.Tests;

/// <summary>Makes some elections of a randomized search contested, by letting a rival run in the same term as the intended
/// winner.</summary>
/// <remarks>The rival is chosen without regard to its log, and gets to ask only a minority. So some servers vote for the loser, and must
/// then follow the winner in the same term. The search has stopped all clocks: <c>steps.TimeOut(server, others)</c> fires a server's timer,
/// and lets its requests reach only the listed servers.</remarks>
internal sealed class Contests(RaftSteps steps, Dice dice)
{
    // Bounds the loop in CatchUp. Each election raises the server's term by at most one.
    private const int CatchUpElectionsMax = 4;

    /// <summary>Sometimes lets a rival run first in the candidate's next term, and take votes that the candidate can replace.</summary>
    /// <remarks>The caller runs the candidate's own election afterwards.</remarks>
    /// <param name="candidate">The server that is about to run for election.</param>
    /// <param name="voters">The other servers that the candidate was going to ask.</param>
    /// <param name="members">All servers that may vote. The rival is the first of them that isn't the candidate, isn't in
    /// <paramref name="voters"/>, and doesn't lead.</param>
    /// <returns>The servers that the candidate should ask instead, which are as many as <paramref name="voters"/>.</returns>
    public IReadOnlyList<RaftServer> MaybeContest(RaftServer candidate, IReadOnlyList<RaftServer> voters, IReadOnlyList<RaftServer> members)
    {
        int largestMinority = (members.Count - 1) / 2;
        var outsiders = members.Except([candidate, .. voters]).ToList();
        var rival = outsiders.Find(server => !server.Leads);
        // Groups of five or more have their own probability, because only there can the rival get a vote besides its own.
        if (rival is null || !dice.Chance(largestMinority > 1 ? Odds.Election.ContestedInALargeGroup : Odds.Election.Contested))
            return voters;

        // Counting its own vote, the rival must stay in the minority. And each voter that it takes from the candidate must be replaced by
        // another outsider, a server that the candidate wasn't going to ask.
        outsiders.Remove(rival);
        RaftServer[] rivalVoters = [.. dice.Shuffled(voters).Take(Math.Min(largestMinority - 1, outsiders.Count))];
        // Bring both servers to the same term, so that their next timeouts make them compete in the term after it.
        int term = members.Max(server => server.Term);
        CatchUp(candidate, term);
        CatchUp(rival, term);
        steps.TimeOut(rival, rivalVoters);
        return [.. voters.Except(rivalVoters), .. outsiders.Take(rivalVoters.Length)];
    }

    /// <summary>Raises a server's term towards <paramref name="term"/> by letting it begin elections that reach no other server.</summary>
    /// <remarks>The term may not be reached: the attempts are limited, and a solution with a pre-vote never raises its term
    /// alone.</remarks>
    public void CatchUp(RaftServer server, int term)
    {
        for (int round = 0; round < CatchUpElectionsMax && !server.Leads && server.Term < term; round++)
            steps.TimeOut(server, []);
    }
}
