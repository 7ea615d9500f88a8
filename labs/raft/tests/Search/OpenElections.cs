namespace Labs.RaftLab.Tests;

/// <summary>Generates contested elections for a random Raft test, to catch voters and candidates that confuse two rivals, or the loser with
/// the winner.</summary>
/// <remarks>
/// <para>An election is <i>open</i> if several candidates ask all servers for votes in the same term, before any server hears of a winner.
/// To stage that, the test stops all clocks, and holds each message until this class delivers it. For example, with servers A, B and
/// C:</para>
/// <list type="number">
/// <item>A leads, and gets a command that only C receives. So the voters will have to compare logs (<see cref="Draw"/>).</item>
/// <item>B and C become candidates in the same term. Their vote requests are held (<see cref="StartCandidacies"/>).</item>
/// <item>The requests arrive, and then the replies. A refuses B and votes for C, which wins (<see cref="DrawElection"/>).</item>
/// <item>C's first heartbeats arrive, and the loser B must follow C (<see cref="DeliverFirstHeartbeats"/>).</item>
/// </list>
/// <para>The last argument of <c>TimeOut</c>, <c>Propose</c> and <c>TryElect</c> lists the servers that get the resulting messages at once.
/// This class checks nothing itself: the cluster's invariants notice when a server goes wrong.</para>
/// </remarks>
internal sealed class OpenElections(Drawing drawing, Disturbances disturbances, Turns turns) : Moves(drawing)
{
    private readonly Contests _contests = new(drawing.Steps, drawing.Dice);

    /// <summary>Generates a round of a few elections. The group must have at least three servers.</summary>
    public void Draw()
    {
        for (int left = Dice.Pick(Odds.OpenElection.Elections); left > 0; left--)
        {
            // If the lab's part has commands, usually make the logs differ first, which takes a leader. If no server leads, Witness runs
            // first. Other kinds of round aim their faults at that server, but here it is just an arbitrary choice.
            var leader = Steps.HasCommands ? turns.ElectAnyLeader(Drawing.Leader ?? Witness) : null;
            if (leader is not null && Dice.Chance(Odds.OpenElection.LogsConflict))
                LetLogsConflict(leader);
            else if (leader is not null && Dice.Chance(Odds.OpenElection.CommandFirst))
                Propose(leader, SomeFollowers(leader));
            DrawElection();
        }
    }

    // Gives the largest possible minority, the leader and its allies, an entry of the current term. The remaining majority then elects a
    // successor, which gets an entry of a later term at the same index.
    private void LetLogsConflict(RaftServer leader)
    {
        var followers = Dice.Shuffled(Cluster.Except(leader));
        int allyCount = All.Count - Cluster.Majority - 1;
        Steps.TimeOut(leader, followers);
        Propose(leader, followers[..allyCount]);
        var successor = followers[^1];
        turns.TryElect(successor, followers[allyCount..^1]);
        if (successor.Leads)
            Propose(successor, []);
    }

    // Returns no followers, just enough for a majority with the leader, or all but one.
    private RaftServer[] SomeFollowers(RaftServer leader)
    {
        int count = Dice.OneOf(0, Cluster.Majority - 1, All.Count - 2);
        return Dice.Shuffled(Cluster.Except(leader))[..count];
    }

    private void DrawElection()
    {
        // Two candidates or, twice as often, as many as make a majority.
        List<RaftServer> candidates = [.. Dice.Shuffled(All).Take(Dice.OneOf(2, Cluster.Majority, Cluster.Majority))];
        var requests = StartCandidacies(candidates);
        if (Dice.Chance(Odds.OpenElection.Interleaved))
            requests = [.. Dice.Shuffled(requests)];

        int messagesBefore = Messages.All.Count;
        // Any message that a delivery causes is held too. So the votes need a delivery of their own, which may elect a winner and leave its
        // first heartbeats held.
        requests.ForEach(Deliver);
        foreach (var candidate in Dice.Shuffled(candidates))
            Messages.DeliverReplies(candidate.Node);
        if (candidates.Find(server => server.Leads) is { } winner && Dice.Chance(Odds.OpenElection.WinnerIsHeard))
            DeliverFirstHeartbeats(winner, HeldRequestsSince(messagesBefore));
    }

    // Lets the losers and their voters hear from the winner, which may have accepted a command since it sent these first heartbeats.
    private void DeliverFirstHeartbeats(RaftServer winner, List<SearchMessage> heartbeats)
    {
        if (Steps.HasCommands && Dice.Chance(Odds.OpenElection.CommandBeforeHeartbeats))
            Propose(winner, []);
        heartbeats.ForEach(Deliver);
        if (Dice.Chance(Odds.OpenElection.WinnerGoesOn))
            Steps.TimeOut(winner, Cluster.Except(winner));
    }

    // Brings the candidates to the same term, and lets each begin an election. Returns their held vote requests, grouped by candidate.
    private List<SearchMessage> StartCandidacies(List<RaftServer> candidates)
    {
        foreach (var leader in candidates.Where(server => server.Leads))
            Depose(leader);
        int term = All.Max(server => server.Term);
        // A candidate in an older term raises its term by elections that reach nobody.
        foreach (var candidate in candidates)
            _contests.CatchUp(candidate, term);

        int messagesBefore = Messages.All.Count;
        // Some solutions first ask whether they could win (a pre-vote), and raise their term only then. So BecomeCandidate delivers
        // messages until the term rises. The real vote requests come after that, and are held.
        foreach (var candidate in candidates.Where(server => !server.Leads))
            Steps.BecomeCandidate(candidate, Cluster.Except(candidate));
        return HeldRequestsSince(messagesBefore);
    }

    private List<SearchMessage> HeldRequestsSince(int messagesBefore) =>
        [.. Messages.All.Skip(messagesBefore).Where(message => message is { IsHeld: true, IsReply: false })];

    // Makes a leader step down: another server times out until its term is higher, and then answers the leader's heartbeat.
    private void Depose(RaftServer leader)
    {
        var other = Cluster.Except(leader).OrderBy(server => server.Term).Last();
        _contests.CatchUp(other, leader.Term + 1);
        Steps.TimeOut(leader, [other]);
    }

    // Usually delivers a held request. Depending on the round's faults, it may arrive twice, or its receiver may crash while handling it.
    private void Deliver(SearchMessage request)
    {
        if (Dice.Chance(Odds.OpenElection.RequestStaysHeld))
            return;
        disturbances.MaybeCrashDuring(All[request.To.Id], () => disturbances.Deliver(request));
        if (Dice.Chance(Odds.OpenElection.RepliesArriveEarly))
            Messages.DeliverReplies(request.From);
    }
}
