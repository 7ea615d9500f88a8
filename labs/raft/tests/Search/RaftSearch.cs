namespace Labs.RaftLab.Tests;

/// <summary>Sets up the randomized test (the <i>search</i>) of parts A to D, which looks for Raft bugs that need a rare order of timeouts,
/// messages and crashes.</summary>
/// <remarks>
/// <para>The test stops all clocks and holds all messages, so that it alone decides what happens next. A trial goes as follows:</para>
/// <list type="number">
/// <item>The constructor defines the possible <i>steps</i>, such as "server 0 times out, and reaches server 2". That step fires server 0's
/// timer, and delivers only the messages between those two servers.</item>
/// <item><see cref="Draw"/> lets <see cref="Rounds"/> choose and run random steps, while <see cref="DrawAt"/> injects faults in the middle
/// of them. The steps are recorded as the trial's <i>plan</i>. The cluster checks safety throughout.</item>
/// <item><see cref="FinishAsync"/> ends all faults, lets the clocks run, and demands progress.</item>
/// </list>
/// <para>A replay runs the recorded steps instead of <see cref="Draw"/>. So anything that affects the final check must be set by a step.
/// Saved plans are parsed by the steps' sentences, so don't reword them.</para>
/// </remarks>
internal sealed class RaftSearch : StoppedClockSearch
{
    private readonly Drawing _drawing;
    private readonly Disturbances _disturbances;
    private readonly Dictionary<SearchMessage, int> _callerTermByHeldReply = [];
    private readonly Action _demandSnapshotStep;

    // The servers that stay cut off during a first check of progress. Only a step of old saved plans sets this.
    private IReadOnlyList<RaftServer> _absent = [];

    private int _longCommandCount;
    private int _batchedCommandCount;

    public RaftSearch(RaftCluster cluster, char part)
        : base(cluster, part)
    {
        // When a command is applied, a majority must have it. If servers can crash, only saved copies count.
        cluster.DemandCopies(onDisk: _steps.HasCrashes);
        var server = StepWord.OneOf(_all);
        // Steps.Define adds a kind of step, and returns a delegate that records the sentence and runs the action. Passive labels a step
        // that calls no server, which only affects how a run is presented. The inherited _steps is different: it holds the steps that all
        // Raft searches share, such as Elect.
        // Only old saved plans have this first step. New plans get the same check from DefineEndings.
        Steps.Passive.Define("after the repair, the others must first work without {}", _steps.ReachedServersWord,
            absent => _absent = absent);
        _demandSnapshotStep = Steps.Passive.Define(
            "at the end, a follower must have needed a snapshot", () => cluster.DemandsSnapshots = CanNeedSnapshot);
        _drawing = new Drawing(cluster, _steps, Dice, Messages, Time, Faults, RandomFaults, Scale)
        {
            ProposeLong = Steps.Define(
                "a command of {} bytes is proposed to {}, which reaches {}",
                StepWord.Number(1, 100_000),
                server,
                _steps.ReachedServersWord,
                ProposeLong),
            ProposeMany = Steps.Define(
                "{} commands are proposed to {}, which reaches no other server", StepWord.Number(1, 200), server, ProposeMany),
        };
        _disturbances = new Disturbances(_drawing);
        DefineStarts();
        DefineCoverageGoals();
        // Gives some trials extra final checks, such as progress without a minority, or a rerun of one of the part's scripted scenarios.
        DefineEndings(HealthyChecks.Of(part), Odds.Ending.HealthyPercent(part));
        // A few trials become stress tests. Part A has no commands, and so nothing whose length could grow. Keep this call last: it defines
        // further steps, which depend on the nodes that exist by now, and on whether their clocks are stopped.
        Scale.Allow(_steps.HasCommands ? Dimensions.All : Dimensions.All & ~Dimensions.Lengths, Odds.Trial.LargePercent(part));
    }

    // A follower can be made to need a snapshot only if the others can commit without it.
    private bool CanNeedSnapshot => _steps.HasSnapshots && _all.Count > _cluster.Majority;

    protected override void Draw()
    {
        new Rounds(_drawing, _disturbances).Draw();
        // A generator of its own, so that this choice doesn't depend on how many random numbers the rounds have used.
        var dice = new Dice(World.RandomFor("needed snapshot"));
        if (CanNeedSnapshot && dice.Chance(Odds.Ending.ForceSnapshotPercent))
            _demandSnapshotStep();
    }

    // Called in the middle of a step, where a fault can be injected: before a message arrives, or after a server has sent or saved
    // something. The base class draws the framework's generic faults, and _disturbances those that are specific to Raft.
    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        _disturbances.DrawAt(point);
    }

    protected override async Task FinishAsync()
    {
        Repair();
        // DemandProgressAsync demands that the given servers apply a new command or, in part A, agree on a leader.
        if (_absent.Count > 0 && _cluster.Except(_absent) is var rest && rest.Count >= _cluster.Majority)
        {
            _cluster.Isolate(_absent);
            await DemandProgressAsync(rest);
            _cluster.EndFaults();
        }

        await DemandProgressAsync(_all);
        // Forces a follower to catch up from a snapshot, but only if the plan contains _demandSnapshotStep.
        await Demand.InstallAsync(_cluster);
    }

    private void ProposeLong(int bytes, RaftServer server, IReadOnlyList<RaftServer> followers) =>
        _steps.Propose($"long{++_longCommandCount}".PadRight(bytes, '.'), server, followers);

    private void ProposeMany(int commands, RaftServer server)
    {
        for (int left = commands; left > 0; left--)
            _steps.Propose($"b{++_batchedCommandCount}", server, []);
    }

    // Defines short fixed plans for the exhaustive search, a separate mode that replays each with every placement of a few faults. In both
    // plans, "first" and "second" compete, and either of them makes a majority with "rest".
    private void DefineStarts()
    {
        if (_all.Count < 3)
            return;
        var (first, second, rest) = (_all[0], _all[1], _all.Skip(2).Take(_cluster.Majority - 1).ToList());
        DefineStart("two servers run for election, one after the other", () =>
        {
            _steps.TimeOut(second, []);
            _steps.Elect(first, rest);
            Messages.DeliverAmong(RaftSteps.Nodes(second, rest));
            Messages.DeliverAmong(World.Nodes);
        });
        DefineStart("a leader commits a command, and a server that lacks it runs for election", () =>
        {
            _steps.Elect(first, rest);
            _steps.Propose("a", first, rest);
            _steps.Snapshot(first, 0); // Leaves out no command. It does nothing before part D.
            _steps.Elect(second, rest);
            _steps.Propose("b", second, rest);
            Messages.DeliverAmong(World.Nodes);
        });
    }

    // Detects a reply from an old term that reaches a new leader. The search can't read a message's term, so this takes two calls:
    // 1. A call sees a newly held reply, and notes the current term of the server that waits for it, say 3.
    // 2. A later call sees that this reply has just been delivered. It returns true if that server now leads in a term after 3.
    private bool HasOldReplyReachedLeader()
    {
        foreach (var reply in Messages.Held.Where(held => held is { IsReply: true, IsAwaited: true }))
            _callerTermByHeldReply.TryAdd(reply, _all[reply.To.Id].Term);
        return Messages.LastDelivered is { IsReply: true } arrived && _callerTermByHeldReply.Remove(arrived, out int term)
            && _all[arrived.To.Id] is { Leads: true } caller && caller.Term > term;
    }

    // Names situations that some trials should reach, so that "labs soak" can report how often they do. They don't affect a trial's result.
    // A condition is evaluated wherever DrawAt could run, and with null after each step. point.Message is the message that is about to
    // arrive, if any.
    private void DefineCoverageGoals()
    {
        Sometimes("two servers believe that they lead", _ => _all.Count(server => server.Leads) > 1);
        Sometimes("a reply arrives after its caller's next election", _ => HasOldReplyReachedLeader());
        if (!_steps.HasCommands)
            return;
        Sometimes("a leader reaches a follower whose log conflicts with its own", point => point?.Message is { IsReply: false } message
            && _all[message.From.Id].Leads && Conflicts(message.From, message.To));
        // The leader's last two entries are uncommitted and not in its snapshot, and their terms rise but stay below its own. For example,
        // a leader of term 5 has a log that ends in the terms 2 and 4.
        Sometimes(
            "a leader has uncommitted entries of two earlier terms", _ => _all.Any(server => server.Leads && Probe(server.Node, raft =>
            raft.LastLogIndex > Math.Max(_cluster.LastCommitted, raft.LastIncludedIndex) + 1
            && raft.TermAt(raft.LastLogIndex) < raft.CurrentTerm && raft.TermAt(raft.LastLogIndex - 1) < raft.TermAt(raft.LastLogIndex))));
        if (!_steps.HasSnapshots)
            return;
        Sometimes("a follower needs entries that only a snapshot has", point => point?.Message is { IsReply: false } message
            && Probe(message.From, raft => raft.LastIncludedIndex) > Probe(message.To, raft => raft.LastLogIndex));
        // The sender's snapshot covers its whole log, and the receiver has another term at the snapshot's last index.
        Sometimes(
            "a leader's snapshot covers entries that conflict with a follower's", point => point?.Message is { IsReply: false } message
            && Probe(message.From, raft => raft.LastIncludedIndex == raft.LastLogIndex) && Conflicts(message.From, message.To));

        // Reads a server's fields. Returns the default value if the server is down.
        static T Probe<T>(SimulatedNode node, Func<IRaftProbe, T> read) => node.Inspect(read)!;

        // Whether the other server's log has an entry of a different term at the leader's last index.
        static bool Conflicts(SimulatedNode leader, SimulatedNode other) =>
            Probe(leader, raft => (Index: raft.LastLogIndex, Term: raft.TermAt(raft.LastLogIndex))) is var (index, term)
            && Probe(other, raft => raft.LastIncludedIndex < index && index <= raft.LastLogIndex && raft.TermAt(index) != term);
    }
}
