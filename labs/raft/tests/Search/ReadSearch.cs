namespace Labs.RaftLab.Tests;

/// <summary>The search (randomized test) for part E without leases, which looks for a leader that returns a stale read index.</summary>
/// <remarks>
/// <para>The base class elects one leader after another, and mostly leaves the old leaders believing that they still lead. This class asks
/// for reads when a mistake is most likely: at a new leader that has committed nothing yet, at a leader with uncommitted entries, and at an
/// old leader that gets late replies. The cluster checks every index that is returned.</para>
/// <para>All clocks are stopped, and each step lists the servers that its messages reach. The other messages are held, so
/// <c>Read(leader, [])</c> begins a read that no follower confirms yet.</para>
/// </remarks>
internal sealed class ReadSearch : HandoverSearch
{
    public ReadSearch(RaftCluster cluster)
        : base(cluster, 'E')
    {
        // A coverage goal, which doesn't affect a trial's result.
        Sometimes(
            "an old leader has a read under way, and a confirmation is held for it",
            _ => _cluster.PendingReads > 0 && _cluster.Leaders is [var old, _, ..]
                && Messages.Held.Any(message => message is { IsReply: true, IsAwaited: true } && message.To == old.Node));
        cluster.DemandCopies(onDisk: true);
        DefineEndings(HealthyChecks.Of('E'), Odds.Ending.Healthy('E'));
        Scale.Allow(Dimensions.All, Odds.Trial.Large('E'));
    }

    protected override Task FinishAsync()
    {
        Repair();
        return _cluster.ResumeReadsAsync();
    }

    // While a minority stays unavailable, the others must answer a read as well as commit. The time limit is extended, because a round of
    // leadership confirmations that began before the faults ended may first have to time out.
    protected override async Task WorksAsync(IReadOnlyList<RaftServer> among)
    {
        await base.WorksAsync(among);
        if (_cluster.Leaders.LastOrDefault(among.Contains) is not { } leader)
            return;
        var rule = Rules.Read.Plus(Rules.ReadAfterFaults.Limit);
        await _cluster.WithinAsync(rule, "the answer to a read while a minority stays away", $"{leader}", _cluster.ReadAsync(leader));
    }

    protected override void Lead(RaftServer leader)
    {
        // The smallest majority, if possible without the old leaders, so that they don't learn of the new term.
        var quorum = Quorum(leader, _cluster.Leaders);
        // Until the new leader has committed an entry of its own term, it must not return an index, even after a successful heartbeat.
        if (Dice.Chance(ReadOdds.HeartbeatFirst))
            _steps.TimeOut(leader, quorum);
        if (Dice.Chance(ReadOdds.ReadBeforeCommit))
            Read(leader, quorum);
        Command(leader, Dice.Chance(ReadOdds.FirstCommandCommits) ? quorum : []);
        // Once the new leader has committed, any index that an old leader returns is stale.
        AskOldLeaders();
        // Leave reads, replies and uncommitted entries behind, for the time when this leader is an old leader itself.
        for (int left = Dice.Between(0, ReadOdds.MovesMax); left > 0 && leader.Leads; left--)
        {
            Dice.OneOf<Action>(
                () => Read(leader, Quorum(leader, _cluster.Leaders)),
                () => WithLateReplies(() => Read(leader, quorum)),
                () => WithLateReplies(() => Read(leader, _cluster.Except(leader))),
                () => WithLateReplies(() => _steps.TimeOut(leader, quorum)),
                () => Read(leader, []),
                () => Command(leader, []),
                () => Command(leader, quorum))();
        }
    }
}

/// <summary>The probabilities of <see cref="ReadSearch"/>, chosen to find reads before a leader's first commit, and confirmations that are
/// too old.</summary>
/// <remarks>All are chances in percent, except for the count <see cref="MovesMax"/>.</remarks>
file static class ReadOdds
{
    public const int HeartbeatFirst = 30;
    public const int ReadBeforeCommit = 40;
    public const int FirstCommandCommits = 90;
    public const int MovesMax = 3;
}
