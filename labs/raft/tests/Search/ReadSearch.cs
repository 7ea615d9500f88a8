namespace Labs.RaftLab.Tests;

/// <summary>The search (randomized test) for part E without leases, which looks for a leader that returns a stale read index.</summary>
/// <remarks>
/// <para>A <i>read index</i> must cover everything that was committed before the read began. So a leader may return one only after it has
/// committed an entry of its own term, and a majority has confirmed that it still leads. The cluster checks every index that is
/// returned.</para>
/// <para>The base class elects one leader after another, passes each to <see cref="DrawLeadership"/>, and mostly leaves the old leaders
/// believing that they still lead. <see cref="DrawLeadership"/> asks for reads when a mistake is most likely: at a new leader that has
/// committed nothing yet, at a leader with uncommitted entries, and at an old leader that gets late replies. At the end,
/// <see cref="FinishAsync"/> ends all faults, and demands that reads return again.</para>
/// <para>All clocks are stopped. Servers act only in <i>steps</i>, whose last argument lists the servers that their messages reach. Other
/// messages are held back. So <c>Read(leader, [])</c> begins a read that no follower confirms yet, and <c>_steps.TimeOut(leader, [a])</c>
/// sends a heartbeat that only a gets.</para>
/// </remarks>
internal sealed class ReadSearch : HandoverSearch
{
    public ReadSearch(RaftCluster cluster)
        : base(cluster, 'E')
    {
        // A coverage goal, which doesn't affect a trial's result. Leaders lists all servers that believe they lead, by ascending term.
        Sometimes(
            "an old leader has a read under way, and a confirmation is held for it",
            _ => _cluster.PendingReads > 0 && _cluster.Leaders is [var old, _, ..]
                && Messages.Held.Any(message => message is { IsReply: true, IsAwaited: true } && message.To == old.Node));
        // An applied command must be on the disks of a majority. Some trials get extra final checks (endings), and a few become stress
        // tests (Scale.Allow, which must come last).
        cluster.DemandCopies(onDisk: true);
        DefineEndings(HealthyChecks.Of('E'), Odds.Ending.HealthyPercent('E'));
        Scale.Allow(Dimensions.All, Odds.Trial.LargePercent('E'));
    }

    protected override Task FinishAsync()
    {
        Repair();
        return _cluster.ResumeReadsAsync();
    }

    // Some trials call this after their steps, while the servers outside "among" stay unavailable. The base method demands a commit, and
    // this adds a read. Its time limit is extended, because a confirmation that began during the faults may first have to time out.
    protected override async Task DemandProgressAsync(IReadOnlyList<RaftServer> among)
    {
        await base.DemandProgressAsync(among);
        if (_cluster.Leaders.LastOrDefault(among.Contains) is not { } leader)
            return;
        var rule = Rules.Read.Plus(Rules.ReadAfterFaults.Limit);
        await _cluster.WithinAsync(rule, "the answer to a read while a minority stays away", $"{leader}", _cluster.ReadAsync(leader));
    }

    protected override void DrawLeadership(RaftServer leader)
    {
        // The smallest majority, if possible without the old leaders, so that they don't learn of the new term.
        var quorum = PickQuorumPeers(leader, _cluster.Leaders);
        // Until the new leader has committed an entry of its own term, it must not return an index, even after a successful heartbeat.
        if (Dice.Chance(ReadOdds.HeartbeatFirst))
            _steps.TimeOut(leader, quorum);
        if (Dice.Chance(ReadOdds.ReadBeforeCommit))
            Read(leader, quorum);
        Command(leader, Dice.Chance(ReadOdds.FirstCommandCommits) ? quorum : []);
        // Asks the replaced leaders for a read index. Once the new leader has committed, any index that they return is stale.
        AskOldLeaders();
        // Leave reads, replies and uncommitted entries behind, for the time when this leader is an old leader itself. WithLateReplies lets
        // the requests arrive, but holds their replies.
        for (int left = Dice.Between(0, ReadOdds.MovesMax); left > 0 && leader.Leads; left--)
        {
            Dice.OneOf<Action>(
                () => Read(leader, PickQuorumPeers(leader, _cluster.Leaders)),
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
