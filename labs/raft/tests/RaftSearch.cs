namespace Labs.RaftLab.Tests;

/// <summary>The search of parts A to D. <see cref="RaftSteps"/> has most of its steps.</summary>
internal sealed partial class RaftSearch : RaftSteps
{
    private readonly Action<IReadOnlyList<RaftServer>> _leaveOut;
    private readonly Action<int, RaftServer, IReadOnlyList<RaftServer>> _proposeLong;
    private readonly Action<int, RaftServer> _proposeMany;
    private readonly Dictionary<SearchMessage, int> _termsOfCallers = [];
    private IReadOnlyList<RaftServer> _absent = [];
    private int _longCommands;
    private int _batched;

    public RaftSearch(RaftCluster cluster, char part)
        : base(cluster, part)
    {
        if (_has.Crashes)
            cluster.DemandSaves();
        var group = StepWord.ListOf(StepWord.OneOf(_all), "no other server");
        _leaveOut = Steps.Define("after the repair, the others must first work without {}", group, absent => _absent = absent);
        _proposeLong = Steps.Define(
            "a command of {} bytes is proposed to {}, which reaches {}",
            StepWord.Number(1, 100_000),
            StepWord.OneOf(_all),
            group,
            (bytes, server, followers) => _propose($"long{++_longCommands}".PadRight(bytes, '.'), server, followers));
        _proposeMany = Steps.Define(
            "{} commands are proposed to {}, which reaches no other server", StepWord.Number(1, 200), StepWord.OneOf(_all), ProposeMany);
        DefineStarts();
        NameSituations();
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

        Task WorksAsync(IReadOnlyList<RaftServer> among) =>
            _has.Commands ? _cluster.AgreeAsync(among) : _cluster.LeaderAsync(Limits.LongElection, among);
    }

    private void ProposeMany(int commands, RaftServer server)
    {
        for (int left = commands; left > 0; left--)
            _propose($"b{++_batched}", server, []);
    }

    private void DefineStarts()
    {
        if (_all.Count < 3)
            return;
        var (first, second, rest) = (_all[0], _all[1], _all.Skip(2).Take(_cluster.Majority - 1).ToList());
        DefineStart("two servers run for election, one after the other", () =>
        {
            _timeOut(second, []);
            _elect(first, rest);
            Messages.DeliverAmong(Nodes(second, rest));
            Messages.DeliverAmong(World.Nodes);
        });
        DefineStart("a leader commits a command, and a server that lacks it runs for election", () =>
        {
            _elect(first, rest);
            _propose("a", first, rest);
            _snapshot(first, 0);
            _elect(second, rest);
            _propose("b", second, rest);
            Messages.DeliverAmong(World.Nodes);
        });
    }

    private bool HasLateReplyArrived()
    {
        foreach (var reply in Messages.Held.Where(held => held is { IsReply: true, IsAwaited: true }))
            _termsOfCallers.TryAdd(reply, _all[reply.To.Id].Term);
        return Messages.LastDelivered is { IsReply: true } arrived && _termsOfCallers.Remove(arrived, out int term)
            && _all[arrived.To.Id] is { Leads: true } caller && caller.Term > term;
    }

    private void NameSituations()
    {
        Sometimes("two servers believe that they lead", _ => _all.Count(server => server.Leads) > 1);
        Sometimes("a reply arrives after its caller's next election", _ => HasLateReplyArrived());
        if (!_has.Commands)
            return;
        Sometimes("a leader reaches a follower whose log conflicts with its own", point => point?.Message is { IsReply: false } message
            && _all[message.From.Id].Leads && Conflicts(message.From, message.To));
        Sometimes(
            "a leader has uncommitted entries of two earlier terms", _ => _all.Any(server => server.Leads && Probe(server.Node, raft =>
            raft.LastLogIndex > Math.Max(_cluster.LastCommitted, raft.LastIncludedIndex) + 1
            && raft.TermAt(raft.LastLogIndex) < raft.CurrentTerm && raft.TermAt(raft.LastLogIndex - 1) < raft.TermAt(raft.LastLogIndex))));
        if (!_has.Snapshots)
            return;
        Sometimes("a follower needs entries that only a snapshot has", point => point?.Message is { IsReply: false } message
            && Probe(message.From, raft => raft.LastIncludedIndex) > Probe(message.To, raft => raft.LastLogIndex));
        Sometimes(
            "a leader's snapshot covers entries that conflict with a follower's", point => point?.Message is { IsReply: false } message
            && Probe(message.From, raft => raft.LastIncludedIndex == raft.LastLogIndex) && Conflicts(message.From, message.To));

        static T Probe<T>(SimulatedNode node, Func<IRaftProbe, T> read) => node.Inspect(read)!;

        // The other log has an entry of another term where the leader's ends.
        static bool Conflicts(SimulatedNode leader, SimulatedNode other) =>
            Probe(leader, raft => (Index: raft.LastLogIndex, Term: raft.TermAt(raft.LastLogIndex))) is var (index, term)
            && Probe(other, raft => raft.LastIncludedIndex < index && index <= raft.LastLogIndex && raft.TermAt(index) != term);
    }
}
