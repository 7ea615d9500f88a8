using Labs.Simulation;

namespace Labs.Testing;

/// <summary>One run of a trial: it creates a simulated world, runs the scenario in it, and turns the run's end into a result.</summary>
/// <remarks>
/// <para>This class never repeats a run; its callers do. <see cref="TrialOutcome"/> decides the verdict of a run that ends normally. If
/// the <i>suite</i>, which is the lab's test code, throws an exception, this class builds the result itself.</para>
/// <para>A change must keep this rule: runs share no state, so that the same arguments always give the same run. So each object has a new
/// world, and is executed only once.</para>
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

        // The simulation stops an endless loop by blocking ("parking") its thread. A parked thread may run more student code while it
        // ends, and so change the world. That is why the result is read first.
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

                // A submission can also run as real processes. StandIns are then the simulated objects that forward calls to them.
                _trial.Subject.StandIns?.Begin(world);
                return _scenario.RunAsync(_trial);
            });
            return ResultOf(run, console.ToString());
        }
        catch (SubjectException missing)
        {
            // IsUnwritten makes reports say "not written yet".
            throw new SubjectException($"{missing.Message} Part {_scenario.Part} needs it.", missing.IsUnwritten);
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
            // A probed run reads the state that the student's servers expose, in order to explain a failure.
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
            // These two decide whether long steps are cut short to keep the trial cheap.
            LoadCutoff = options.LoadCutoff,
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
