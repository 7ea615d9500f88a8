using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs one scenario once, on one submission with one seed, and says whether the submission passed.</summary>
/// <remarks>
/// <para>The constructor creates the simulated world. <see cref="Execute"/> then builds the outcome in layers:</para>
/// <para>1. The world runs the scenario. It notes why the run stopped (a <c>RunEnd</c>), and returns its statistics and its trace (a
/// <see cref="RunResult"/>).</para>
/// <para>2. <see cref="TrialOutcome"/> derives the verdict from the two, which gives a <see cref="TrialResult"/>. If the lab's test code
/// (the <i>suite</i>) has thrown an exception instead, <see cref="ResultOfSuiteError"/> builds that result.</para>
/// <para>3. An <see cref="EndedRun"/> wraps the result, so that the caller can decide whether to run again with other options.</para>
/// <para>Runs must share no state, so that the same arguments always give the same run. So execute each object only once. After a change,
/// run <c>TrialRunnerTests</c> and <c>SuiteExceptionTests</c>.</para>
/// </remarks>
internal sealed class SingleRun
{
    /// <summary>To save memory, a caller can ask for a trace whose limit on events is divided by this number.</summary>
    private const int ShortTraceDivisor = 10;

    private readonly Scenario _scenario;
    private Trial _trial;

    public SingleRun(Scenario scenario, Subject submission, ulong seed, TrialOptions options)
    {
        _scenario = scenario;
        // OnLimit lets Labs' own tests observe the limits that the scenario applies.
        var world = new World(WorldOptionsFor(scenario, submission, seed, options)) { OnLimit = options.OnLimit };
        int servers = options.Servers ?? scenario.ServersOf(seed);
        _trial = new Trial(world, submission, servers);
    }

    /// <summary>Runs the scenario to its end.</summary>
    /// <exception cref="SubjectException">The submission lacks a class or a constructor that the scenario needs.</exception>
    public EndedRun Execute()
    {
        var result = RunScenario();
        var kernel = _trial.World.Kernel;

        // The kernel is the world's event loop, and its judge records how the run ended. That end is Aborted if and only if RunScenario
        // has caught a SuiteException.
        var suiteError = (kernel.Judge.End as RunEnd.Aborted)?.Error;
        var ended = new EndedRun(result, suiteError, kernel.Thread.HasStoppedEndlessLoop);

        // To get out of a student's endless loop, the simulation may have blocked ("parked") the looping thread. Ending such a thread runs
        // the student's finally blocks, which can still change the world. So this must come after the result has been read.
        kernel.Thread.EndParkedThreads();
        return ended;
    }

    /// <summary>Adds a <i>spy</i>, which records the values that the submission returns to the suite, so that an exception in the suite can
    /// be explained. Call it before <see cref="Execute"/>.</summary>
    public ReturnValueSpy AddSpy()
    {
        var spy = new ReturnValueSpy(_trial.World);
        _trial = _trial with { Spy = spy };
        return spy;
    }

    private TrialResult RunScenario()
    {
        using var console = new CappedWriter { NewLine = "\n" };
        var world = _trial.World;
        try
        {
            var run = world.Run(() =>
            {
                // This receives what student code prints. It is set only for the current thread, and each run has its own thread.
                StudentConsole.Current = console;

                // StandIns is null in an ordinary simulation. If the student's servers run as real processes, this starts what the scenario
                // needs to forward its calls to them.
                _trial.Subject.StandIns?.Begin(world);
                return _scenario.RunAsync(_trial);
            });
            return ResultOf(run, console.ToString());
        }
        catch (SubjectException missing)
        {
            // IsUnwritten makes reports say "not written yet".
            throw new SubjectException($"{missing.Message} Part {_scenario.Part} needs it.", missing.IsUnwritten)
            {
                MissingLab = missing.MissingLab,
            };
        }
        catch (SuiteException broken)
        {
            // This wraps an unexpected exception of the suite. A failed check doesn't get here, but becomes the run's failure.
            return ResultOfSuiteError(broken.GetBaseException(), console.ToString());
        }
    }

    private TrialResult ResultOf(RunResult run, string console)
    {
        // Announcements are a scenario's sentences about what it is doing, which reports quote. A scenario withholds them if they are
        // secret, or if its random steps could make them false.
        if (!_scenario.ShowsAnnouncements)
            run = run with { Announcements = [] };

        var world = _trial.World;
        var judge = world.Kernel.Judge;

        // World.Run has returned, so the judge has recorded an end.
        var result = TrialOutcome.Of(world.Seed, judge.End!, judge.Rules, run);

        // If all servers' addresses have the same group, such as raft in raft/0, reports can simply say "server 0". Otherwise
        // ServerGroup must be the empty string, because null there means "unknown".
        string? serverGroup = NodeNames.FindOnlyServerGroup(world.Nodes.Select(node => node.Address));
        return result with { Console = console, ServerGroup = serverGroup ?? "" };
    }

    private TrialResult ResultOfSuiteError(Exception error, string console)
    {
        var world = _trial.World;

        // An exception in a test that the student has written (IsMine) is an ordinary failure. But if that test is only a file of steps
        // (Plan), the code that threw is the suite's.
        bool isStudentsCode = _scenario is { IsMine: true, Plan: null };
        if (isStudentsCode)
            return TrialResult.WithoutRun(world.Seed, Scenario.FailureOf(error, world.Now));

        // Either the suite or the submission may be to blame, so the trial is inconclusive.
        var emptyRun = new RunResult(
            Failure: null,
            Inconclusive: SuiteErrors.Describe(error),
            VirtualTime: world.Now,
            TraceHash: 0,
            Events: 0,
            Calls: 0,
            Bytes: 0,
            Margins: [],
            Trace: []);
        return new TrialResult(world.Seed, Verdict.Inconclusive, emptyRun, console) { UncheckedCause = UncheckedCause.SuiteException };
    }

    private static WorldOptions WorldOptionsFor(Scenario scenario, Subject submission, ulong seed, TrialOptions options)
    {
        // A run of a hidden scenario, which students don't get, never records the fields of the student's objects.
        bool recordsFields = options.KeepFields && !scenario.IsHidden;
        var settings = new WorldOptions
        {
            Seed = seed,
            KeepTrace = options.KeepTrace,
            RecordedAssemblies = recordsFields ? submission.OwnAssemblies : [],
            LowerLabs = submission.LowerLabs,
            // Turns on extra checks that read ("probe") the servers' state, to find the cause of a failure. They don't change the verdict.
            Explains = options.IsProbed,
            // Restricts which of the seed's faults may happen.
            Schedule = options.Schedule,
            // A breakpoint for a debugger.
            Stop = options.Stop,
            TimeLimit = TimeSpan.FromSeconds(scenario.LimitSeconds),
            // The lab's rules that give only a warning if they are broken.
            AdviceRules = scenario.AdviceRules,
            // Lets a stress test stop before it runs out of real time or memory.
            IsNearHostLimit = options.IsNearHostLimit,
            // A stress test stops adding load once a trial gets expensive. A rerun is told at which event the original run did so.
            LoadCutoff = options.LoadCutoff,
            // If true, each step runs in full, without the limits that keep random trials cheap.
            IsFullSize = options.IsFullSize,
            // Checks that each random step could be read back from a saved file.
            ChecksSteps = options.ChecksSteps,
            // Lowers the limits that detect endless loops.
            LoopLimitDivisor = options.LoopLimitDivisor,
            Cancel = options.Cancel,
        };
        if (options.HasShortTrace)
            settings = settings with { TraceLimit = settings.TraceLimit / ShortTraceDivisor };
        if (options.EventLimit is { } eventLimit)
            settings = settings with { EventLimit = eventLimit };
        return settings;
    }
}

/// <summary>The result of a <see cref="SingleRun"/>, with the facts that decide whether it is repeated.</summary>
/// <param name="SuiteError">The exception of the suite that has ended the run; null if there was none.</param>
/// <param name="HasMetLoop">Whether the simulation has stopped a loop as endless. The result alone doesn't show this, because such a
/// loop in a crashed node doesn't fail the run.</param>
internal sealed record EndedRun(TrialResult Result, Exception? SuiteError, bool HasMetLoop);
