namespace Labs.KvRaftLab.Tests;

/// <summary>A randomized test of the student's replicated state machine: it submits commands to any server, at any moment, while the base
/// class injects faults.</summary>
/// <remarks>
/// <para>The cluster checks each execution and each answer. This class checks when <c>SubmitAsync</c> returns null, which <i>releases</i> a
/// caller without an answer. Say that A leads in term 3, gets a command, and is cut off. While A still leads in term 3, it must keep the
/// caller waiting (<see cref="CheckEarlyNullAsync"/>). Once it has heard of term 4, it must release the caller in time
/// (<see cref="CheckReleasesAsync"/>).</para>
/// <para>A trial runs in this order:</para>
/// <list type="number">
/// <item>In each of a few rounds, the base class calls <see cref="DrawStyle"/>, and then mixes calls of <see cref="DrawWork"/> with faults.
/// To <i>draw</i> is to choose an action at random and run it. <see cref="Odds"/>, in this folder, has the probabilities.</item>
/// <item>Each submitted command passes through <see cref="Watch"/>, which hands it to both checks.</item>
/// <item><see cref="FinishAsync"/> ends the faults, and demands that all calls return and that all servers agree.</item>
/// </list>
/// <para>Each action is recorded as a <i>step</i>, and a replay runs only the steps. So the <c>Draw…</c> methods must submit commands only
/// through the two step delegates, and the checks must not depend on those methods. Saved replays contain the steps' texts, so don't change
/// those texts.</para>
/// </remarks>
internal sealed class MachineSearch : GroupSearch
{
    // DrawWork submits nothing after this many calls in a trial.
    private const int WorkStepsMax = 60;
    private const int LongCommandLength = 300;

    // The bytes FF and FE are invalid in UTF-8, so a solution that treats commands as text corrupts this command.
    private const string BinaryCommand = "\u00ff\u00fe\0";

    private static readonly TimeSpan ReleaseCheckInterval = 250.Milliseconds();

    // A timeout in SubmitAsync is against the rules but safe, so it should fail only the scripted scenario for that rule.
    // CheckEarlyNullAsync therefore ignores a null that takes this long. The value is a heuristic: a higher one finds more wrong nulls, but
    // also fails more solutions for their timeouts.
    private static readonly TimeSpan PlausibleTimeoutMin = 80.Milliseconds();

    private readonly MachineCluster _cluster;
    private readonly Action<Server, int> _submitBatchStep;
    private readonly Action<string, Server> _submitTextStep;
    private readonly List<Caller> _waiting = [];

    // This round's chances that a command is one that other callers submit too, has unusual content, or is long.
    private (int Equal, int Unusual, int Long) _percents;
    private int _commandsAtOnceMax;
    private int _workStepsDrawn;

    public MachineSearch(MachineCluster cluster)
        : base(cluster)
    {
        _cluster = cluster;
        var anyServer = StepWord.OneOf(Servers);
        // Define takes a step's text, the type of the argument for each {}, and the step's code.
        _submitBatchStep = Steps.Define(
            "{} gets new commands, {} at once",
            anyServer,
            StepWord.Number(1, 200),
            (server, count) => Watch(cluster.Submit(server, count)));
        // The machine encodes one byte per character (Latin-1). Converting the text to bytes and back replaces the characters that don't
        // fit, so that the cluster expects exactly the command that the machine will see.
        _submitTextStep = Steps.Define(
            "{} is submitted to {}",
            StepWord.Text,
            anyServer,
            (text, server) => Watch([cluster.Submit(server, Machine.Text(Machine.Bytes(text)))]));
        // A paused server can't release anyone, so its time limit starts again whenever a pause begins or ends.
        Faults.Changed += (harm, node, _) => _waiting
            .FindAll(caller => harm == Harm.Pause && caller.Command.Server.Node == node).ForEach(caller => caller.DeposedSince = null);
        World.Tester.Start(CheckReleasesAsync);
        DefineReplacedLeaderStart();
        DefineCoverageGoals();
        // Some trials get an extra check. Quiet runs before FinishAsync, and must submit nothing. HealthyAgain runs after FinishAsync, and
        // checks the limits on time and work that hold without faults.
        Endings.Quiet(Odds.Quiet, CatchUpAsync);
        Endings.HealthyAgain(Odds.HealthyAgain, new MachineLimits(cluster).CheckAsync);
        // Turns a few trials into large stress tests. This call must come last in the constructor.
        Scale.Allow(Dimensions.All, Odds.LargeTrialPercent);
    }

    // A large trial repeats a step only as long as these calls don't pile up.
    protected override int PendingOperations => _waiting.Count;

    protected override bool IsAllAnswered => _waiting.Count == 0;

    // Runs at the start of each round.
    protected override void DrawStyle()
    {
        base.DrawStyle();
        _percents = (Dice.Pick(Odds.EqualCommandPercents), Dice.Pick(Odds.UnusualCommandPercents), Dice.Pick(Odds.LongCommandPercents));
        _commandsAtOnceMax = Dice.Pick(Odds.CommandsAtOnceMax);
    }

    protected override void DrawWork()
    {
        if (_workStepsDrawn++ >= WorkStepsMax)
            return;
        var server = Leaders is { Count: > 0 } leaders && Dice.Chance(Odds.SubmitToLeaderPercent) ? Dice.Pick(leaders) : Dice.Pick(Servers);
        if (Dice.Chance(_percents.Unusual))
            _submitTextStep(DrawUnusualCommand(), server);
        else if (Dice.Chance(_percents.Long))
            DrawLongCommand(server);
        else if (Dice.Chance(_percents.Equal))
            _submitTextStep("x", server);
        else
            _submitBatchStep(server, Dice.Between(1, _commandsAtOnceMax));
    }

    // Runs between two restarts, when all servers restart many times in a row. If snapshots are enabled (LogLimit is finite), use long
    // commands, because short ones would seldom fill the log enough for a snapshot. The inherited DrawWrite just calls DrawWork.
    protected override void DrawWriteAfterRestart()
    {
        if (_cluster.LogLimit < long.MaxValue && Leaders is [.., var leader])
            DrawLongCommand(leader);
        else
            DrawWrite();
    }

    // Submits one command. To get a long log, the framework then repeats the recorded step, with a new text in place of "many" each time.
    protected override void DrawLogFiller(Server leader) => _submitTextStep("many", leader);

    protected override async Task FinishAsync()
    {
        EndFaults();
        // Every pending call must return, if only with null. Then all servers must execute a new command.
        await _cluster.OverAsync(_waiting.ConvertAll(caller => caller.Command), Rules.Agreement, "after the end of all faults");
        await _cluster.ConvergeAsync();
        // If the HealthyAgain check follows, skip the restart, which would clear the lasting damage that the check looks for.
        if (Endings.ChecksHealth)
            return;
        // Everything that callers were told must survive a crash of all servers. ConvergeAsync restarts them.
        _cluster.CrashAll();
        await _cluster.ConvergeAsync();
    }

    // Runs before FinishAsync in some trials, while the other servers stay down, paused or cut off. AnswerAsync submits new commands until
    // one is answered.
    protected override Task DemandProgressAsync(IReadOnlyList<Server> majority)
    {
        EndSlowLinks();
        return _cluster.AnswerAsync(Rules.WithoutMinority, majority);
    }

    // Demands that each server's machine has executed at least as many commands (Count) as the leader's. A machine may be ahead of the
    // leader's, because a new leader commits older commands only together with a new one.
    private Task CatchUpAsync()
    {
        EndFaults();
        return _cluster.UntilAsync(
            Rules.CatchUp,
            "every machine to catch up with the leader's, without a new command",
            Servers,
            () => Leaders is [var leader] && Servers.All(server => _cluster.Count(server) >= _cluster.Count(leader)));
    }

    private void DrawLongCommand(Server server) => _submitTextStep($"{_workStepsDrawn} ".PadRight(LongCommandLength, '.'), server);

    private string DrawUnusualCommand() =>
        Dice.Chance(Odds.EmptyCommandPercent) ? "" : Dice.Chance(Odds.BinaryCommandPercent) ? BinaryCommand : Dice.Pick(UnusualTexts.All);

    // Registers newly submitted commands for both checks, and then lets the messages that they cause arrive.
    private void Watch(IReadOnlyList<Command> commands)
    {
        foreach (var caller in commands.Select(command => new Caller(command)))
        {
            _waiting.Add(caller);
            World.Tester.Start(() => CheckEarlyNullAsync(caller));
        }

        Time.Settle();
    }

    // Fails if the caller promptly gets null from a server that has not restarted, and still leads in the term in which it got the command.
    private async Task CheckEarlyNullAsync(Caller caller)
    {
        // leaderTerm is null if the server didn't lead when it got the command.
        var (server, leaderTerm) = (caller.Command.Server, caller.Term);
        var start = World.Now;
        // This completes when SubmitAsync returns, or when the server crashes.
        await caller.Command.Completion;
        _waiting.Remove(caller);
        if (World.Now - start >= PlausibleTimeoutMin)
            return;

        // The outcome is fine if the caller got an answer, or if the server has a reason for null: it has restarted, doesn't lead, or leads
        // in another term.
        Rules.KeepsCallers.Check(
            caller.Command.Answer is not null || server.Node.Incarnation != caller.IncarnationAtSubmit
                || !server.Leads || server.Term != leaderTerm,
            $"{server} still leads in term {leaderTerm}, but returned null to {Command.Show(caller.Command.Text)}");
    }

    // Polls the waiting callers throughout the trial. A server that knows that it no longer leads must release its callers in time, under
    // any faults but a pause.
    private async Task CheckReleasesAsync()
    {
        while (true)
        {
            await _cluster.PassAsync(ReleaseCheckInterval);
            foreach (var caller in _waiting.Where(caller => !caller.Command.IsOver && !caller.Command.Server.Node.IsPaused))
            {
                var server = caller.Command.Server;
                if (server.Leads)
                    caller.Term ??= server.Term;
                if (caller.MayWait)
                {
                    caller.DeposedSince = null;
                }
                else if (World.Now - (caller.DeposedSince ??= World.Now) > Rules.Release.Limit)
                {
                    string since = caller.Term is null ? "has not led since it got" : $"no longer leads in term {caller.Term}, in which it got";
                    // Makes the failure report show this call's messages.
                    World.NoteLate(caller.Command.Call!);
                    throw Rules.Release.Broken(
                        $"{server} {since} {Command.Show(caller.Command.Text)}, but after more than {TraceText.Seconds(Rules.Release.Limit)}, the caller still waits");
                }
            }
        }
    }

    // Defines a fixed situation for a separate mode, the exhaustive search, which replays it many times with different faults:
    // 1. The leader gets a command, is isolated, and gets the same command again.
    // 2. The other servers elect a successor (the last of Leaders), which gets that command too.
    // 3. The partition heals.
    private void DefineReplacedLeaderStart() => DefineStart("a leader is replaced while a caller waits", () =>
    {
        var leader = Leaders.LastOrDefault() ?? Servers[0];
        _submitTextStep("x", leader);
        Connect([leader]);
        _submitTextStep("x", leader);
        Connect(_cluster.Except(leader));
        _submitTextStep("x", Leaders.LastOrDefault() ?? leader);
        Connect(Servers);
        WaitForAnswersUpTo(Rules.Release.Limit);
    });

    // Coverage goals: situations that some trials should reach.
    private void DefineCoverageGoals()
    {
        Sometimes("callers with equal commands wait at two servers", _ => _waiting.GroupBy(caller => caller.Command.Text)
            .Any(equal => equal.DistinctBy(caller => caller.Command.Server).Count() > 1));
        Sometimes(
            "a caller waits at a server that no longer leads", _ => _waiting.Exists(caller => caller.Term < caller.Command.Server.Term));
        Sometimes("a command is executed, but its caller waits at an old leader", _ => _waiting.Exists(
            caller => _cluster.IsExecuted(caller.Command) && Servers.Any(server => server.Leads && server.Term > caller.Term)));
    }

    /// <summary>A pending call of <c>SubmitAsync</c>, with what the search has observed of its server's leadership.</summary>
    private sealed class Caller(Command command)
    {
        public Command Command => command;

        /// <summary>The server's incarnation when the command was submitted. A restart changes it.</summary>
        public int IncarnationAtSubmit { get; } = command.Server.Node.Incarnation;

        /// <summary>The first term in which the server was seen to lead while the caller waited; null if it has not been seen to
        /// lead.</summary>
        public int? Term { get; set; } = command.Server.Leads ? command.Server.Term : null;

        /// <summary>Whether the server may keep the caller waiting, because it leads in a term in which it may have proposed the
        /// command.</summary>
        /// <remarks>Usually that is <see cref="Term"/>. But the call reaches the server only in a later event, and a server may collect
        /// commands. So it may get a command in term 3, be elected again, and propose the command only in term 5. The term of the server's
        /// latest proposal therefore counts, too.</remarks>
        public bool MayWait => command.Server is { Leads: true } server
            && (server.Term == Term || server.Term == server.RaftAdapter?.LastProposalTerm);

        /// <summary>The time at which <see cref="MayWait"/> was first seen to be false, from which the limit for the release
        /// counts.</summary>
        /// <remarks>It is reset to null when <see cref="MayWait"/> is true again, and when a pause of the server begins or ends.</remarks>
        public TimeSpan? DeposedSince { get; set; }
    }
}
