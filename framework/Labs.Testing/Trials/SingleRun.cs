using Labs.Simulation;

namespace Labs.Testing;

/// <summary>One run of a trial: it creates a simulated world, runs the scenario in it, and turns the run's end into a result.</summary>
/// <remarks>
/// <para>This class never repeats a run; its callers do. <see cref="Outcome"/> decides the verdict of a run that ends normally. This class
/// adds the result of a run that ends with an exception of the <i>suite</i>, which is the lab's test code.</para>
/// <para>A change must keep this rule: runs share no state, so that the same arguments always give the same run. So each object has a new
/// world, and is executed only once.</para>
/// </remarks>
internal sealed class SingleRun
{
    /// <summary>To save memory, a caller can ask for a trace whose limit on events is divided by this number.</summary>
    private const int ShortTraceDivisor = 10;

    private readonly Scenario _scenario;
    private Trial _trial;

    public SingleRun(Scenario scenario, Subject subject, ulong seed, TrialOptions options)
    {
        _scenario = scenario;
        var world = new World(WorldOptionsFor(scenario, subject, seed, options)) { OnLimit = options.OnLimit };
        int servers = options.Servers ?? scenario.ServersOf(seed);
        _trial = new Trial(world, subject, servers);
    }

    /// <summary>Runs the scenario to its end.</summary>
    /// <exception cref="SubjectException">The submission lacks a class or a constructor that the scenario needs.</exception>
    public EndedRun Execute()
    {
        var result = RunScenario();
        var kernel = _trial.World.Kernel;
        var suiteError = (kernel.Judge.End as RunEnd.Aborted)?.Error;
        var ended = new EndedRun(result, suiteError, kernel.Thread.HasMetLoop);

        // The simulation stops an endless loop by blocking ("parking") its thread. As such a thread ends, it may run more student code
        // and change the world. So this comes after reading the result.
        kernel.Thread.EndParkedThreads();
        return ended;
    }

    /// <summary>Adds a recorder of the values that the submission returns to the suite. Call it before <see cref="Execute"/>.</summary>
    public AnswerSpy AddSpy()
    {
        var spy = new AnswerSpy(_trial.World);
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
                StudentConsole.Current = console;
                // StandIns is null unless the submission runs as real processes, to which proxies forward the scenario's calls.
                _trial.Subject.StandIns?.Begin(world);
                return _scenario.RunAsync(_trial);
            });
            return ResultOf(run, console.ToString());
        }
        catch (SubjectException missing)
        {
            throw new SubjectException($"{missing.Message} Part {_scenario.Part} needs it.", missing.IsUnwritten);
        }
        catch (SuiteException broken)
        {
            return ResultOfSuiteError(broken.GetBaseException(), console.ToString());
        }
    }

    private TrialResult ResultOf(RunResult run, string console)
    {
        // Announcements are a scenario's sentences about what it is doing, which reports quote.
        if (!_scenario.ShowsAnnouncements)
            run = run with { Announcements = [] };

        var world = _trial.World;
        var judge = world.Kernel.Judge;
        var result = Outcome.Of(world.Seed, judge.End!, judge.Rules, run);
        string? serverGroup = NodeNames.OnlyGroup(world.Nodes.Select(node => node.Address));
        return result with { Console = console, ServerGroup = serverGroup ?? "" };
    }

    private TrialResult ResultOfSuiteError(Exception error, string console)
    {
        var world = _trial.World;

        // Students can add tests of their own (IsMine). If the student wrote the scenario's code, its exception is an ordinary test
        // failure. A student's Plan is only a file of steps, which is run by a scenario's code, usually the lab's.
        if (_scenario is { IsMine: true, Plan: null })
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

    // WorldOptions documents each of these options.
    private static WorldOptions WorldOptionsFor(Scenario scenario, Subject subject, ulong seed, TrialOptions options)
    {
        // Students don't get to see a hidden scenario, and the fields of their objects could reveal its inputs.
        bool recordsFields = options.KeepFields && !scenario.IsHidden;
        var settings = new WorldOptions
        {
            Seed = seed,
            KeepTrace = options.KeepTrace,
            FieldsOf = recordsFields ? subject.OwnAssemblies : [],
            // A probed run also reads the state that the student's servers expose, to explain a failure.
            Explains = options.IsProbed,
            Schedule = options.Schedule,
            Stop = options.Stop,
            TimeLimit = TimeSpan.FromSeconds(scenario.LimitSeconds),
            AdviceRules = scenario.AdviceRules,
            IsNearHostLimit = options.IsNearHostLimit,
            LoadCutoff = options.LoadCutoff,
            IsFullSize = options.IsFullSize,
            ChecksSteps = options.ChecksSteps,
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
/// <param name="Result">The result.</param>
/// <param name="SuiteError">The exception of the suite that has ended the run; null if there was none.</param>
/// <param name="HasMetLoop">Whether the simulation has stopped a loop as endless. In a crashed node, that doesn't fail the run.</param>
internal sealed record EndedRun(TrialResult Result, Exception? SuiteError, bool HasMetLoop);
