namespace Labs.KvRaftLab.Tests;

/// <summary>The search of the replicated state machine: commands are submitted to any server, at any moment.</summary>
/// <remarks>The cluster checks each execution and each answer. The search also checks when a caller gets <see langword="null"/>.</remarks>
internal sealed class MachineSearch : GroupSearch
{
    private const int CommandsMax = 60;
    private const int LongCommand = 300;

    // The bytes FF and FE are not text in UTF-8.
    private const string BinaryCommand = "\u00ff\u00fe\0";

    private static readonly TimeSpan LookAtCallers = 250.Milliseconds();

    // A later null may come from a timeout in SubmitAsync. That habit is safe, so it costs only the points of one staged scenario.
    private static readonly TimeSpan TimeoutMin = 80.Milliseconds();

    private readonly MachineCluster _cluster;
    private readonly Action<Server, int> _submitNew;
    private readonly Action<string, Server> _submit;
    private readonly List<Caller> _waiting = [];
    private (int Equal, int Unusual, int Long) _percent;
    private int _burst;
    private int _commands;

    public MachineSearch(MachineCluster cluster)
        : base(cluster)
    {
        _cluster = cluster;
        var word = StepWord.OneOf(Servers);
        _submitNew = Steps.Define(
            "{} gets new commands, {} at once", word, StepWord.Number(1, 200), (server, count) => Watch(cluster.Submit(server, count)));
        // A command has one byte for each character.
        _submit = Steps.Define(
            "{} is submitted to {}",
            StepWord.Text,
            word,
            (text, server) => Watch([cluster.Submit(server, Machine.Text(Machine.Bytes(text)))]));
        Faults.Changed += (harm, node, _) => _waiting
            .FindAll(caller => harm == Harm.Pause && caller.Command.Server.Node == node).ForEach(caller => caller.Deposed = null);
        World.Tester.Start(LookAtCallersAsync);
        DefineStarts();
        NameSituations();
        Endings.Quiet(Odds.Quiet, CatchUpAsync);
        Endings.HealthyAgain(Odds.HealthyAgain, new MachineLimits(cluster).CheckAsync);
        Scale.Allow(Dimensions.All, Odds.LargeTrial);
    }

    protected override int PendingOperations => _waiting.Count;

    protected override bool IsAllAnswered => _waiting.Count == 0;

    protected override void DrawStyle()
    {
        base.DrawStyle();
        _percent = (Dice.Pick(Odds.EqualCommands), Dice.Pick(Odds.UnusualCommands), Dice.Pick(Odds.LongCommands));
        _burst = Dice.Pick(Odds.CommandsAtOnceMax);
    }

    protected override void DrawWork()
    {
        if (_commands++ >= CommandsMax)
            return;
        var server = Leaders is { Count: > 0 } leaders && Dice.Chance(Odds.ToLeader) ? Dice.Pick(leaders) : Dice.Pick(Servers);
        if (Dice.Chance(_percent.Unusual))
            _submit(DrawUnusualCommand(), server);
        else if (Dice.Chance(_percent.Long))
            DrawLongCommand(server);
        else if (Dice.Chance(_percent.Equal))
            _submit("x", server);
        else
            _submitNew(server, Dice.Between(1, _burst));
    }

    // Short commands would seldom add up to the limit of the log.
    protected override void DrawChangeAfterRestart()
    {
        if (_cluster.LogLimit < long.MaxValue && Leaders is [.., var leader])
            DrawLongCommand(leader);
        else
            DrawChange();
    }

    protected override void DrawGrowth(Server leader) => _submit("many", leader);

    protected override async Task FinishAsync()
    {
        EndFaults();
        await _cluster.OverAsync(_waiting.ConvertAll(caller => caller.Command), Rules.Agreement, "after the end of all faults");
        await _cluster.ConvergeAsync();
        if (Endings.ChecksHealth)
            return;
        // What the callers were told must be on the disks.
        _cluster.CrashAll();
        await _cluster.ConvergeAsync();
    }

    protected override Task WorksWithAsync(IReadOnlyList<Server> majority)
    {
        EndSlowLinks();
        return _cluster.AnswerAsync(Rules.WithoutMinority, majority);
    }

    // A new leader commits older commands only together with a new one. Until then, its machine may lag behind.
    private Task CatchUpAsync()
    {
        EndFaults();
        return _cluster.UntilAsync(
            Rules.CatchUp,
            "every machine to catch up with the leader's, without a new command",
            Servers,
            () => Leaders is [var leader] && Servers.All(server => _cluster.Count(server) >= _cluster.Count(leader)));
    }

    private void DrawLongCommand(Server server) => _submit($"{_commands} ".PadRight(LongCommand, '.'), server);

    private string DrawUnusualCommand() =>
        Dice.Chance(Odds.EmptyCommand) ? "" : Dice.Chance(Odds.BinaryCommand) ? BinaryCommand : Dice.Pick(UnusualTexts.All);

    private void Watch(IReadOnlyList<Command> commands)
    {
        foreach (var caller in commands.Select(command => new Caller(command)))
        {
            _waiting.Add(caller);
            World.Tester.Start(() => WatchAsync(caller));
        }

        Time.Settle();
    }

    private async Task WatchAsync(Caller caller)
    {
        var (server, led) = (caller.Command.Server, caller.Term);
        var start = World.Now;
        await caller.Command.Over;
        _waiting.Remove(caller);
        if (World.Now - start >= TimeoutMin)
            return;

        Rules.KeepsCallers.Check(
            caller.Command.Answer is not null || server.Node.Incarnation != caller.Life || !server.Leads || server.Term != led,
            $"{server} still leads in term {led}, but returned null to {Command.Show(caller.Command.Text)}");
    }

    // A server that knows that it no longer leads must release its callers, under any faults but a pause.
    private async Task LookAtCallersAsync()
    {
        while (true)
        {
            await _cluster.PassAsync(LookAtCallers);
            foreach (var caller in _waiting.Where(caller => !caller.Command.IsOver && !caller.Command.Server.Node.IsPaused))
            {
                var server = caller.Command.Server;
                if (server.Leads)
                    caller.Term ??= server.Term;
                if (caller.MayWait)
                {
                    caller.Deposed = null;
                }
                else if (World.Now - (caller.Deposed ??= World.Now) > Rules.Release.Limit)
                {
                    string since = caller.Term is null ? "has not led since it got" : $"no longer leads in term {caller.Term}, in which it got";
                    World.NoteLate(caller.Command.Call!);
                    throw Rules.Release.Broken(
                        $"{server} {since} {Command.Show(caller.Command.Text)}, but after more than {TraceText.Seconds(Rules.Release.Limit)}, the caller still waits");
                }
            }
        }
    }

    private void DefineStarts() => DefineStart("a leader is replaced while a caller waits", () =>
    {
        var leader = Leaders.LastOrDefault() ?? Servers[0];
        _submit("x", leader);
        Connect([leader]);
        _submit("x", leader);
        Connect(_cluster.Except(leader));
        _submit("x", Leaders.LastOrDefault() ?? leader);
        Connect(Servers);
        WaitForAnswersUpTo(Rules.Release.Limit);
    });

    private void NameSituations()
    {
        Sometimes("callers with equal commands wait at two servers", _ => _waiting.GroupBy(caller => caller.Command.Text)
            .Any(equal => equal.DistinctBy(caller => caller.Command.Server).Count() > 1));
        Sometimes(
            "a caller waits at a server that no longer leads", _ => _waiting.Exists(caller => caller.Term < caller.Command.Server.Term));
        Sometimes("a command is executed, but its caller waits at an old leader", _ => _waiting.Exists(
            caller => _cluster.IsExecuted(caller.Command) && Servers.Any(server => server.Leads && server.Term > caller.Term)));
    }

    private sealed class Caller(Command command)
    {
        public Command Command => command;

        public int Life { get; } = command.Server.Node.Incarnation;

        /// <summary>The first term in which the server was seen to lead while the caller waited.</summary>
        public int? Term { get; set; } = command.Server.Leads ? command.Server.Term : null;

        /// <summary>Whether the server leads in a term in which it may have proposed the command.</summary>
        /// <remarks>That can be later than <see cref="Term"/>: a call takes a turn to arrive, and a server may batch commands.</remarks>
        public bool MayWait => command.Server is { Leads: true } server
            && (server.Term == Term || server.Term == server.RaftAdapter?.LastProposalTerm);

        /// <summary>The time since which the server has run, and has not led in such a term.</summary>
        public TimeSpan? Deposed { get; set; }
    }
}
