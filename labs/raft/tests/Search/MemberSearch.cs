namespace Labs.RaftLab.Tests;

/// <summary>The search (randomized test) for part G, which looks for membership changes that split the group into two majorities.</summary>
/// <remarks>
/// <para>A leader may only add or remove one server at a time, and only after it has committed the previous change and an entry of its own
/// term. The cluster's invariants can't see every change that is accepted too early, so this search tries to provoke the damage, such as
/// the loss of a committed entry.</para>
/// <para>A trial has a few rounds. In each, the base class calls <see cref="DrawStyle"/>, and then elects one leader after another and
/// passes it to <see cref="DrawLeadership"/>. That method asks for changes, safe or not. A change either stays on a minority, or is
/// committed by the smallest majority. After the last round, <see cref="FinishAsync"/> ends the faults and demands progress.</para>
/// <para>All clocks are stopped. Servers act only in <i>steps</i>, which are recorded for replay, and whose last argument lists the servers
/// that their messages reach. Other messages are held back. So <c>Command(leader, [])</c> appends an entry that only the leader has, and
/// <c>_steps.TimeOut(leader, [a])</c> sends a heartbeat that only a gets. <c>PickQuorumPeers(leader, avoided)</c> picks just enough
/// followers for a majority (now and then one too few), if possible without the avoided servers.</para>
/// </remarks>
internal sealed class MemberSearch : HandoverSearch
{
    private readonly Action<RaftServer, IReadOnlyList<RaftServer>, IReadOnlyList<RaftServer>> _changeStep;

    // The probabilities of the current round; see MemberOdds.
    private (int CommandFirst, int Add, int RemoveSelf, int Minority) _percent;

    public MemberSearch(RaftCluster cluster)
        : base(cluster, 'G')
    {
        // Two changes can split a group only if it has an even number of members, and at least four. So begin with four members if
        // possible, but leave a server that can be added.
        cluster.BeginWith(members: Math.Clamp(_all.Count - 1, 1, 4));
        var server = StepWord.OneOf(_all);
        // Calling _changeStep records this sentence, and runs Change. Saved trials are replayed from their sentences, so don't reword it.
        _changeStep = Steps.Define(
            "{} is asked to change the members to {}, and reaches {}", server, StepWord.ListOf(server), _steps.ReachedServersWord, Change);
        // Coverage goals, which don't affect a trial's result. Leaders lists all servers that believe they lead, by ascending term.
        Sometimes("a leader is not a member", _ => _cluster.Leaders.Any(leader => !leader.Members.Contains(leader.Id)));
        Sometimes("two servers lead with different members", _ =>
            _cluster.Leaders is [var old, .., var newest] && !old.Members.SequenceEqual(newest.Members));
        // An ending is an extra check that the given percentage of the trials runs after the faults. Quiet demands progress without a new
        // command. HealthyAgain comes last, and demands progress while a minority is cut off. That check must wait until the members have
        // settled, because an uncommitted change could decide which servers are a majority.
        Endings.Quiet(Odds.Ending.Quiet, () => EndChecks.CheckMembersCatchUpAsync(cluster));
        Endings.HealthyAgain(MemberOdds.Healthy, () => EndChecks.CheckMembersHealthyAsync(cluster));
        // Turns a few trials into stress tests. This call must come last in the constructor.
        Scale.Allow(Dimensions.All, Odds.Trial.LargePercent('G'));
    }

    protected override void DrawStyle() => _percent = (
        Dice.Pick(MemberOdds.CommandFirst), Dice.Pick(MemberOdds.Add), Dice.Pick(MemberOdds.RemoveSelf), Dice.Pick(MemberOdds.Minority));

    protected override void DrawLeadership(RaftServer leader)
    {
        var leaders = _cluster.Leaders;
        // Ask for changes both after and before the leader has committed an entry of its own term. If nothing at all is committed yet
        // (LastCommitted is the highest index that any server has applied), always try to commit first.
        if (Dice.Chance(_percent.CommandFirst) || _cluster.LastCommitted == 0)
            Command(leader, Dice.Chance(MemberOdds.CommandReachesAll) ? _cluster.Except(leaders) : PickQuorumPeers(leader, leaders));
        else if (Dice.Chance(MemberOdds.UncommittedCommandFirst))
            Command(leader, []);
        for (int left = Dice.Pick(MemberOdds.Changes); left > 0 && leader.Leads; left--)
        {
            bool staysInMinority = Dice.Chance(_percent.Minority);
            DrawChange(leader);
            if (staysInMinority)
                _steps.TimeOut(leader, Dice.Chance(MemberOdds.ChangeReachesNobody) ? [] : [Dice.Pick(_all)]);
            else
                Commit(leader);
        }

        // A leadership transfer to a random server. This does nothing if the solution lacks part F.
        if (leader.Leads && Dice.Chance(MemberOdds.Transfer))
            Transfer(leader, Dice.Pick(_all), Dice.Chance(MemberOdds.TransferReachesNobody) ? [] : _cluster.Except(leader));
    }

    protected override async Task FinishAsync()
    {
        Repair();
        await _cluster.MembersConvergeAsync();
        await _cluster.WaitForPendingReadsAsync();
        // One more change must succeed, which shows that no earlier change still counts as under way.
        await _cluster.AddOrRemoveAsync();
    }

    // Asks the leader to add or remove one server or, rarely, for an arbitrary set of members, which it usually must refuse. The change
    // reaches no other server yet.
    private void DrawChange(RaftServer leader)
    {
        // Voters returns the members according to this leader's own log.
        var (members, nonMembers) = (leader.Voters(_all), _cluster.Except(leader.Voters(_all)));
        if (Dice.Chance(MemberOdds.AnySet))
            _changeStep(leader, _cluster.Draw(Dice.Random, Dice.Between(0, _all.Count)), []);
        else if (nonMembers.Count > 0 && (members.Count < 2 || Dice.Chance(_percent.Add)))
            _changeStep(leader, _cluster.Except(nonMembers.Except([Dice.Pick(nonMembers)])), []);
        else if (members.Count > 0)
            _changeStep(leader, [.. members.Except([Dice.Chance(_percent.RemoveSelf) ? leader : Dice.Pick(members)])], []);
    }

    // Tries to commit with the smallest majority, and then challenges the commit. AskOldLeaders asks replaced leaders for a read index,
    // which would now be stale. TryElectStaleServers lets the servers that missed the commit try to elect a leader, which must fail.
    private void Commit(RaftServer leader)
    {
        var (committedBefore, quorum) = (_cluster.LastCommitted, PickQuorumPeers(leader, _cluster.Leaders));
        if (Dice.Chance(MemberOdds.CommitByHeartbeat))
            _steps.TimeOut(leader, quorum);
        if (_cluster.LastCommitted == committedBefore && Dice.Chance(MemberOdds.CommitByCommand))
            Command(leader, quorum);
        if (_cluster.LastCommitted == committedBefore)
            return;
        if (Dice.Chance(MemberOdds.OldLeadersAreAsked))
            AskOldLeaders();
        TryElectStaleServers(_cluster.Except([leader, .. quorum]));
    }

    // Implements _changeStep. Replicate runs the simulation, and lets the leader exchange messages with the reached servers. It stops as
    // soon as anything is committed, so the followers don't learn of the commit.
    private void Change(RaftServer leader, IReadOnlyList<RaftServer> members, IReadOnlyList<RaftServer> reached)
    {
        int committedBefore = _cluster.LastCommitted;
        World.Tester.Start(() => leader.ChangeAsync(RaftCluster.Ids(members)));
        _steps.Replicate(leader, reached, () => _cluster.LastCommitted > committedBefore);
    }
}

/// <summary>The probabilities of <see cref="MemberSearch"/>, chosen to find changes that are accepted too early, and majorities that are
/// counted among the wrong servers.</summary>
/// <remarks>A single number is a chance in percent. From an array, one value is picked at random.</remarks>
file static class MemberOdds
{
    public const int Healthy = 4;
    public const int CommandReachesAll = 50;
    public const int UncommittedCommandFirst = 75;
    public const int ChangeReachesNobody = 50;
    public const int Transfer = 15;
    public const int TransferReachesNobody = 50;
    public const int AnySet = 4;
    public const int CommitByHeartbeat = 70;
    public const int CommitByCommand = 60;
    public const int OldLeadersAreAsked = 40;

    // Chances in percent, picked anew for each round. Minority is the chance that a change reaches at most one other server.
    public static readonly int[] CommandFirst = [30, 60, 90];
    public static readonly int[] Add = [30, 50, 70];
    public static readonly int[] RemoveSelf = [0, 20, 60];
    public static readonly int[] Minority = [20, 50, 80];

    // The number of changes that each leader is asked for.
    public static readonly int[] Changes = [1, 1, 2, 3];
}
