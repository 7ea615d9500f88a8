namespace Labs.RaftLab.Tests;

/// <summary>The search (randomized test) for parts A to D, which looks for bugs in elections, replication, persistence and snapshots that
/// no scripted scenario provokes.</summary>
/// <remarks>
/// <para>Each trial <i>draws</i> a plan: it chooses steps at random, and runs and records them. All clocks are stopped meanwhile, and a
/// message is held back unless a step lets it <i>reach</i> its receiver. <see cref="Rounds"/> makes the choices, with the probabilities in
/// <see cref="Odds"/>. Afterwards, <see cref="FinishAsync"/> ends all faults and demands progress. This class only sets the search
/// up.</para>
/// <para><c>_steps</c> has the usual steps of Raft, such as <c>Elect</c>. <c>Steps.Define</c> adds a kind of step, and returns a delegate
/// that records the sentence in the plan and runs the action. Saved plans are parsed by these sentences, so don't reword them.</para>
/// <para>A replay runs only the recorded steps, and not <see cref="Draw"/>. So anything that affects the final check must be set by a
/// step.</para>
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
        // Only old saved plans have this step. New plans get the same check from DefineEndings.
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
        // A few trials become stress tests. Part A has no commands, and so nothing whose length could grow. This call must come last.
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

    // Returns whether the reply that was just delivered went to a server that has won a later term while the reply was held. The search
    // can't read a message's term, so each call also notes the callers' current terms for any newly held replies.
    private bool HasLateReplyArrived()
    {
        foreach (var reply in Messages.Held.Where(held => held is { IsReply: true, IsAwaited: true }))
            _callerTermByHeldReply.TryAdd(reply, _all[reply.To.Id].Term);
        return Messages.LastDelivered is { IsReply: true } arrived && _callerTermByHeldReply.Remove(arrived, out int term)
            && _all[arrived.To.Id] is { Leads: true } caller && caller.Term > term;
    }

    // Names situations that some trials should reach, so that "labs soak" can report how often they do. They don't affect a trial's result.
    // A condition is evaluated at each point at which DrawAt could run, and with null after each step. point.Message is the message that is
    // about to arrive, if any. Probe reads a server's fields, and returns the default value if the server is down.
    private void DefineCoverageGoals()
    {
        Sometimes("two servers believe that they lead", _ => _all.Count(server => server.Leads) > 1);
        Sometimes("a reply arrives after its caller's next election", _ => HasLateReplyArrived());
        if (!_steps.HasCommands)
            return;
        Sometimes("a leader reaches a follower whose log conflicts with its own", point => point?.Message is { IsReply: false } message
            && _all[message.From.Id].Leads && Conflicts(message.From, message.To));
        Sometimes(
            "a leader has uncommitted entries of two earlier terms", _ => _all.Any(server => server.Leads && Probe(server.Node, raft =>
            raft.LastLogIndex > Math.Max(_cluster.LastCommitted, raft.LastIncludedIndex) + 1
            && raft.TermAt(raft.LastLogIndex) < raft.CurrentTerm && raft.TermAt(raft.LastLogIndex - 1) < raft.TermAt(raft.LastLogIndex))));
        if (!_steps.HasSnapshots)
            return;
        Sometimes("a follower needs entries that only a snapshot has", point => point?.Message is { IsReply: false } message
            && Probe(message.From, raft => raft.LastIncludedIndex) > Probe(message.To, raft => raft.LastLogIndex));
        Sometimes(
            "a leader's snapshot covers entries that conflict with a follower's", point => point?.Message is { IsReply: false } message
            && Probe(message.From, raft => raft.LastIncludedIndex == raft.LastLogIndex) && Conflicts(message.From, message.To));

        static T Probe<T>(SimulatedNode node, Func<IRaftProbe, T> read) => node.Inspect(read)!;

        // Whether the other server's log has an entry of a different term at the leader's last index.
        static bool Conflicts(SimulatedNode leader, SimulatedNode other) =>
            Probe(leader, raft => (Index: raft.LastLogIndex, Term: raft.TermAt(raft.LastLogIndex))) is var (index, term)
            && Probe(other, raft => raft.LastIncludedIndex < index && index <= raft.LastLogIndex && raft.TermAt(index) != term);
    }
}
