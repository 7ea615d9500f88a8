namespace Labs.RaftLab.Tests;

/// <summary>A randomized test that looks for membership changes which split a Raft group into two separate majorities (part G).</summary>
/// <remarks>
/// <para>A leader may add or remove only one server at a time, and only after it has committed the previous change and an entry of its own
/// term. The tests can't always see that a change was accepted too early, so this one provokes the damage. The base class elects one leader
/// after another, and <see cref="DrawLeadership"/> asks each for changes, safe or not. With the members A to D, a trial might go:</para>
/// <code>
/// A is asked to change the members to A, B, C, D, E    DrawChange
/// A times out, and reaches E                           Only A and E have this change.
/// B runs for election, and reaches C, D                The base class elects the next leader.
/// B is asked to change the members to B, C, D          A faulty B accepts, although it has committed nothing in its term.
/// B times out, and reaches C                           TryCommit. B and C are two of three members.
/// A runs for election, and reaches D, E                They are three of five, so A wins. Its next commit conflicts with B's change.
/// </code>
/// <para>Each line is a <i>step</i>, which is recorded for replay. All clocks are stopped, and a step's messages arrive only at the servers
/// that it <i>reaches</i>, its last argument. When a leader "times out", it sends its heartbeats.</para>
/// <para>A replay runs only the steps, so a step must not use <c>Dice</c>.</para>
/// </remarks>
internal sealed class MemberSearch : HandoverSearch
{
    private readonly Action<RaftServer, IReadOnlyList<RaftServer>, IReadOnlyList<RaftServer>> _changeStep;

    // The probabilities of the current round; see MemberOdds.
    private (int CommandFirst, int Add, int RemoveSelf, int Minority) _percent;

    public MemberSearch(RaftCluster cluster)
        : base(cluster, 'G')
    {
        // Begin with four members if possible, but leave a server that can be added. Four is the smallest group that two changes can split.
        // If an odd group is changed in two ways, the two majorities always overlap. In a group of two, no second leader is elected without
        // the first one's vote.
        cluster.BeginWith(members: Math.Clamp(_all.Count - 1, 1, 4));
        var server = StepWord.OneOf(_all);
        // Steps holds all kinds of step, and _steps offers the ones that all Raft searches share. This adds one more kind: calling
        // _changeStep records this sentence, and runs Change. Saved trials are replayed from their sentences, so don't reword it.
        _changeStep = Steps.Define(
            "{} is asked to change the members to {}, and reaches {}", server, StepWord.ListOf(server), _steps.ReachedServersWord, Change);
        // Coverage goals, which don't affect a trial's result. Leaders lists all servers that believe they lead, by ascending term.
        Sometimes("a leader is not a member", _ => _cluster.Leaders.Any(leader => !leader.Members.Contains(leader.Id)));
        Sometimes("two servers lead with different members", _ =>
            _cluster.Leaders is [var old, .., var newest] && !old.Members.SequenceEqual(newest.Members));
        // In some trials, the members must catch up after the faults without a new command. This check runs before FinishAsync.
        Endings.Quiet(Odds.Ending.Quiet, () => EndChecks.CheckMembersCatchUpAsync(cluster));
        // In a few trials, a bare majority of the members must commit, and the leader must remove itself. This check runs after
        // FinishAsync, because until then an uncommitted change could decide which servers are a majority.
        Endings.HealthyAgain(MemberOdds.Healthy, () => EndChecks.CheckMembersHealthyAsync(cluster));
        // Turn a few trials into stress tests. This must come last, because the steps that it defines know only the nodes and settings that
        // exist by now.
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
                TryCommit(leader);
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
            // All servers but the non-members that stay out: that is, the members and one newcomer.
            _changeStep(leader, _cluster.Except(nonMembers.Except([Dice.Pick(nonMembers)])), []);
        else if (members.Count > 0)
            _changeStep(leader, [.. members.Except([Dice.Chance(_percent.RemoveSelf) ? leader : Dice.Pick(members)])], []);
    }

    // Tries to commit with the smallest majority, and then challenges the commit. AskOldLeaders asks replaced leaders for a read index,
    // which would now be stale. TryElectStaleServers lets the servers that missed the commit try to elect a leader, which must fail.
    private void TryCommit(RaftServer leader)
    {
        // Just enough followers for a majority (now and then one too few), if possible without the old leaders.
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
    public const int Healthy = 4; // The trial ends with CheckMembersHealthyAsync.
    public const int CommandReachesAll = 50; // A leader's first command reaches all non-leaders, not just a majority.
    public const int UncommittedCommandFirst = 75; // A leader that skips that command gets one that reaches nobody.
    public const int ChangeReachesNobody = 50;
    public const int Transfer = 15;
    public const int TransferReachesNobody = 50;
    public const int AnySet = 4; // The leader is asked for an arbitrary set of members.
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
