using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Runs one student's code, and changed copies of it, in a sandboxed worker.</summary>
internal sealed class Runner(StudentCode code, CancellationToken cancel) : IDisposable
{
    // After this many trials that hang or fill the memory, no more are begun.
    private const int EndedMax = 3;

    private const int ShrinkAttemptsMax = 200;
    private const int ShrinkEventsMax = 250_000;

    // A changed copy may flood the network. It is stopped at this many events, or at a multiple of the unchanged code's longest run.
    private const int FloodEventsMin = 20_000;
    private const int FloodFactor = 3;

    // The counts above end all usual work. These times stop code that is slow within an event.
    private static readonly WorkerLimits Limits = WorkerLimits.Default with
    {
        Time = WorkerLimits.DefaultTime / 3,
        TotalTime = WorkerLimits.DefaultTime * 3,
    };

    private readonly WorkerPool _pool = new(size: 1, Limits);
    private int _ended;
    private long _longest;
    private int _trials;

    public StudentCode Code => code;

    /// <summary>The work so far, in events. Unlike a time, it is the same on every machine.</summary>
    public long Events { get; private set; }

    /// <summary>Called after each trial, with the number of trials so far.</summary>
    public Action<int>? Progressed { get; init; }

    /// <summary>Compiles a student's own code and works with it, while the terminal shows the progress.</summary>
    /// <remarks>The compiler and the worker end before the student begins to think.</remarks>
    public static T Use<T>(BuiltSuite suite, SubmissionChoice choice, Func<Runner, T> work, CommandContext context) =>
        Screen.Open(context).Spin("Compiling", show =>
        {
            using var compiler = CompilerClient.For(choice);
            using var runner = new Runner(new StudentCode(compiler, suite, choice, SandboxFeatures.None, context.Cancel), context.Cancel)
            {
                Progressed = trials => show($"Running trials: {trials:N0}"),
            };
            return work(runner);
        });

    /// <summary>Starts the limits of time again, so that what hung so far doesn't keep other work from running.</summary>
    public void Renew()
    {
        _pool.RenewBudget();
        _ended = 0;
    }

    /// <summary>Compiles a changed copy; returns null if it does not compile.</summary>
    public WorkerJob? Compile(CodeChange change) => _ended < EndedMax ? code.With(change, cancel) : null;

    /// <summary>Runs the trial of a seed.</summary>
    public Run Draw(WorkerJob job, Scenario scenario, ulong seed, bool keepTrace = false) =>
        Try(job, scenario, new Attempt(seed, scenario.ServersOf(seed), Schedule.Everything), keepTrace);

    /// <summary>Repeats a run, perhaps with other code.</summary>
    public Run Repeat(WorkerJob job, Run run, bool keepTrace = false) => Try(job, run.Scenario, run.Attempt, keepTrace);

    /// <summary>Shrinks a failing run, and returns the traced result.</summary>
    public Run Shrink(WorkerJob job, Run failing)
    {
        long end = Events + ShrinkEventsMax;
        var shrinker = new Shrinker(
            attempts => attempts.TakeWhile(_ => Events < end).Select(attempt => Try(job, failing.Scenario, attempt, false).Result),
            ShrinkAttemptsMax);
        shrinker.Run(failing.Attempt);
        return Try(job, failing.Scenario, shrinker.Original is null ? failing.Attempt : shrinker.Best.Attempt, keepTrace: true);
    }

    /// <inheritdoc/>
    public void Dispose() => _pool.Dispose();

    public Run Try(WorkerJob job, Scenario scenario, Attempt attempt, bool keepTrace)
    {
        var request = TrialRequest.For(scenario, attempt, keepTrace) with
        {
            Probing = Probing.Never,
            EventLimit = job == code.Job ? null : Math.Max(FloodEventsMin, _longest * FloodFactor),
        };
        var result = _ended < EndedMax
            ? _pool.RunInOrder(job, [request], cancel).FirstOrDefault() ?? throw new OperationCanceledException(cancel)
            : TrialResult.WithoutRun(attempt.Seed, new Failure(FailureKind.Hang, "earlier trials did not end", TimeSpan.Zero));
        if (KilledOrDied.IsBySystem(result))
            throw new GraderException($"{KilledOrDied.BySystemReason}, probably because the machine ran out of memory");
        if (KilledOrDied.Is(result)) _ended++;
        if (job == code.Job && result.Verdict == Verdict.Passed) _longest = Math.Max(_longest, result.Run.Events);
        Events += result.Run.Events;
        Progressed?.Invoke(++_trials);
        return new Run(scenario, attempt, result).With(result.Run.Deviations.Select(deviation => deviation.Key));
    }
}
