namespace Labs.RaftLab.Tests;

/// <summary>Asks new leaders, leaders with uncommitted entries, and old leaders with late replies for read indexes.</summary>
internal sealed class ReadSearch : HandoverSearch
{
    public ReadSearch(RaftCluster cluster)
        : base(cluster, 'E')
    {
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

    // A round of confirmations that began before the faults ended may first have to time out.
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
        var quorum = Quorum(leader, _cluster.Leaders);
        if (Dice.Chance(ReadOdds.HeartbeatFirst))
            _steps.TimeOut(leader, quorum);
        if (Dice.Chance(ReadOdds.ReadBeforeCommit))
            Read(leader, quorum);
        Command(leader, Dice.Chance(ReadOdds.FirstCommandCommits) ? quorum : []);
        AskOldLeaders();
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

/// <summary>The probabilities of the search above. They find reads before the first commit, and confirmations that are too old.</summary>
/// <remarks>A single number is a chance in percent, unless its name says otherwise. From a list, one value is drawn.</remarks>
file static class ReadOdds
{
    public const int HeartbeatFirst = 30;
    public const int ReadBeforeCommit = 40;
    public const int FirstCommandCommits = 90;
    public const int MovesMax = 3;
}
