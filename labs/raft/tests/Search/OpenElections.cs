namespace Labs.RaftLab.Tests;

/// <summary>Draws elections without sides. Several candidates ask all servers in one term, before any server hears of a winner.</summary>
internal sealed class OpenElections(Drawing drawing, Disturbances disturbances, Turns turns) : Moves(drawing)
{
    private readonly Contests _contests = new(drawing.Steps, drawing.Dice);

    /// <summary>Draws a round of a few elections, in a group of at least three servers.</summary>
    public void Draw()
    {
        for (int left = Dice.Pick(Odds.OpenElection.Elections); left > 0; left--)
        {
            var leader = Steps.HasCommands ? turns.AnyLeader(Drawing.Leader ?? Witness) : null;
            if (leader is not null && Dice.Chance(Odds.OpenElection.LogsConflict))
                LetLogsConflict(leader);
            else if (leader is not null && Dice.Chance(Odds.OpenElection.CommandFirst))
                Propose(leader, SomeFollowers(leader));
            Elect();
        }
    }

    // A minority has an entry of one term, and another server has an entry of the next term at the same index.
    private void LetLogsConflict(RaftServer leader)
    {
        var followers = Dice.Shuffled(Cluster.Except(leader));
        int allies = All.Count - Cluster.Majority - 1;
        Steps.TimeOut(leader, followers);
        Propose(leader, followers[..allies]);
        var successor = followers[^1];
        turns.Win(successor, followers[allies..^1]);
        if (successor.Leads)
            Propose(successor, []);
    }

    // Returns no follower, those of the smallest majority, or all but one.
    private RaftServer[] SomeFollowers(RaftServer leader)
    {
        int count = Dice.OneOf(0, Cluster.Majority - 1, All.Count - 2);
        return Dice.Shuffled(Cluster.Except(leader))[..count];
    }

    private void Elect()
    {
        List<RaftServer> candidates = [.. Dice.Shuffled(All).Take(Dice.OneOf(2, Cluster.Majority, Cluster.Majority))];
        var requests = Stand(candidates);
        if (Dice.Chance(Odds.OpenElection.Interleaved))
            requests = [.. Dice.Shuffled(requests)];

        int first = Messages.All.Count;
        requests.ForEach(Deliver);
        foreach (var candidate in Dice.Shuffled(candidates))
            Messages.DeliverReplies(candidate.Node);
        if (candidates.Find(server => server.Leads) is { } winner && Dice.Chance(Odds.OpenElection.WinnerIsHeard))
            Announce(winner, RequestsSince(first));
    }

    // The losers and their voters hear the winner, which may have accepted a command since its first heartbeats.
    private void Announce(RaftServer winner, List<SearchMessage> heartbeats)
    {
        if (Steps.HasCommands && Dice.Chance(Odds.OpenElection.CommandBeforeHeartbeats))
            Propose(winner, []);
        heartbeats.ForEach(Deliver);
        if (Dice.Chance(Odds.OpenElection.WinnerGoesOn))
            Steps.TimeOut(winner, Cluster.Except(winner));
    }

    // Returns the requests for votes, one candidate after the other.
    private List<SearchMessage> Stand(List<RaftServer> candidates)
    {
        foreach (var leader in candidates.Where(server => server.Leads))
            Depose(leader);
        int term = All.Max(server => server.Term);
        foreach (var candidate in candidates)
            _contests.CatchUp(candidate, term);

        int first = Messages.All.Count;
        foreach (var candidate in candidates.Where(server => !server.Leads))
            Steps.Stand(candidate, Cluster.Except(candidate));
        return RequestsSince(first);
    }

    private List<SearchMessage> RequestsSince(int first) =>
        [.. Messages.All.Skip(first).Where(message => message is { IsHeld: true, IsReply: false })];

    private void Depose(RaftServer leader)
    {
        var other = Cluster.Except(leader).OrderBy(server => server.Term).Last();
        _contests.CatchUp(other, leader.Term + 1);
        Steps.TimeOut(leader, [other]);
    }

    private void Deliver(SearchMessage request)
    {
        if (Dice.Chance(Odds.OpenElection.RequestStaysHeld))
            return;
        disturbances.MaybeCrashDuring(All[request.To.Id], () => disturbances.Deliver(request));
        if (Dice.Chance(Odds.OpenElection.RepliesArriveEarly))
            Messages.DeliverReplies(request.From);
    }
}
