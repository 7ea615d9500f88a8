namespace Labs.RaftLab.Tests;

/// <summary>Draws a rival for an election, whatever the logs are. So some servers vote for the loser, and then follow the winner.</summary>
internal sealed class Contests(RaftSteps steps, Dice dice)
{
    private const int CatchUpElectionsMax = 4;

    /// <summary>May let a rival run in the same term as a candidate, and take all the votes that the candidate can spare.</summary>
    /// <param name="candidate">The candidate.</param>
    /// <param name="voters">The servers that the candidate is about to ask.</param>
    /// <param name="members">All servers that may vote. The first that suits becomes the rival.</param>
    /// <returns>The servers that the candidate should ask now.</returns>
    public IReadOnlyList<RaftServer> MaybeContest(RaftServer candidate, IReadOnlyList<RaftServer> voters, IReadOnlyList<RaftServer> members)
    {
        int minority = (members.Count - 1) / 2;
        var outsiders = members.Except([candidate, .. voters]).ToList();
        var rival = outsiders.Find(server => !server.Leads);
        if (rival is null || !dice.Chance(minority > 1 ? Odds.Election.ContestedInALargeGroup : Odds.Election.Contested))
            return voters;

        // Each vote that the rival takes must be replaced by that of another outsider.
        outsiders.Remove(rival);
        RaftServer[] taken = [.. dice.Shuffled(voters).Take(Math.Min(minority - 1, outsiders.Count))];
        int term = members.Max(server => server.Term);
        CatchUp(candidate, term);
        CatchUp(rival, term);
        steps.TimeOut(rival, taken);
        return [.. voters.Except(taken), .. outsiders.Take(taken.Length)];
    }

    /// <summary>Lets a server time out alone until it has reached a term. In some designs, it never does.</summary>
    public void CatchUp(RaftServer server, int term)
    {
        for (int round = 0; round < CatchUpElectionsMax && !server.Leads && server.Term < term; round++)
            steps.TimeOut(server, []);
    }
}
