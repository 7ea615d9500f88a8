namespace Labs.RaftLab.Tests;

/// <summary>The search (randomized test) for parts A to D, which looks for bugs in elections, replication, persistence and snapshots that
/// no scripted scenario provokes.</summary>
/// <remarks>
/// <para>Each trial <i>draws</i> a plan: it chooses steps at random, and runs and records them. <see cref="Rounds"/> makes those choices,
/// with the probabilities in <see cref="Odds"/>. This class sets the search up: it adds a few steps to those of <see cref="RaftSteps"/>,
/// and defines the coverage goals and the final check of progress.</para>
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
        cluster.DemandCopies(onDisk: _steps.HasCrashes);
        var server = StepWord.OneOf(_all);
        // No new plan has this step, because the ending WithoutMinority covers the case. It is defined so that saved plans still replay.
        Steps.Passive.Define("after the repair, the others must first work without {}", _steps.Group, absent => _absent = absent);
        _demandSnapshotStep = Steps.Passive.Define(
            "at the end, a follower must have needed a snapshot", () => cluster.DemandsSnapshots = CanNeedSnapshot);
        _drawing = new Drawing(cluster, _steps, Dice, Messages, Time, Faults, RandomFaults, Scale)
        {
            ProposeLong = Steps.Define(
                "a command of {} bytes is proposed to {}, which reaches {}",
                StepWord.Number(1, 100_000),
                server,
                _steps.Group,
                ProposeLong),
            ProposeMany = Steps.Define(
                "{} commands are proposed to {}, which reaches no other server", StepWord.Number(1, 200), server, ProposeMany),
        };
        _disturbances = new Disturbances(_drawing);
        DefineStarts();
        DefineCoverageGoals();
        DefineEndings(HealthyChecks.Of(part), Odds.Ending.Healthy(part));
        // A few trials become stress tests. Part A has no commands, and so nothing whose length could grow.
        Scale.Allow(_steps.HasCommands ? Dimensions.All : Dimensions.All & ~Dimensions.Lengths, Odds.Trial.Large(part));
    }

    // A follower can be made to need a snapshot only if the others can commit without it.
    private bool CanNeedSnapshot => _steps.HasSnapshots && _all.Count > _cluster.Majority;

    protected override void Draw()
    {
        new Rounds(_drawing, _disturbances).Draw();
        var dice = new Dice(World.RandomFor("needed snapshot"));
        if (CanNeedSnapshot && dice.Chance(Odds.Ending.NeededSnapshot))
            _demandSnapshotStep();
    }

    // Called in the middle of a step, where a fault can be injected: before a message arrives, or after a server has sent or saved
    // something.
    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        _disturbances.DrawAt(point);
    }

    protected override async Task FinishAsync()
    {
        Repair();
        if (_absent.Count > 0 && _cluster.Except(_absent) is var rest && rest.Count >= _cluster.Majority)
        {
            _cluster.Isolate(_absent);
            await WorksAsync(rest);
            _cluster.EndFaults();
        }

        await WorksAsync(_all);
        // This does nothing unless the plan contains _demandSnapshotStep.
        await Demand.InstallAsync(_cluster);
    }

    private void ProposeLong(int bytes, RaftServer server, IReadOnlyList<RaftServer> followers) =>
        _steps.Propose($"long{++_longCommandCount}".PadRight(bytes, '.'), server, followers);

    private void ProposeMany(int commands, RaftServer server)
    {
        for (int left = commands; left > 0; left--)
            _steps.Propose($"b{++_batchedCommandCount}", server, []);
    }

    // Defines the fixed openings from which an exhaustive search tries out combinations of faults. In each of them, "first" and "second"
    // compete, and either of them makes a majority with "rest".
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
            _steps.Snapshot(first, 0);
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
