using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Runs the trials from which quizzes and debugging exercises are made: those of one student's code, and of copies with planted
/// bugs. The code is untrusted, so it runs in a sandboxed worker process.</summary>
/// <remarks>The same code and seed must give the same questions on every machine. So work is budgeted in trials and simulated
/// <see cref="EventCount"/>, and time limits are only a backstop. A <see cref="WorkerJob"/> says which compiled code to run;
/// <c>Code.Job</c> is the student's unchanged code.</remarks>
internal sealed class QuizTrialRunner(StudentCode code, CancellationToken cancel) : IDisposable
{
    // A trial's worker may be killed or die, for example if the code hangs or fills the memory. After this many such trials, nothing more
    // is compiled or run until ResetLimits is called.
    private const int KilledTrialsMax = 3;

    // The budget for one call of Shrink, in trials and in simulated events.
    private const int ShrinkAttemptsMax = 200;
    private const int ShrinkEventsMax = 250_000;

    // A changed copy may flood the network. So it is stopped after FloodFactor times as many events as the longest passing run of the
    // unchanged code so far, but never before FloodEventsMin events.
    private const int FloodEventsMin = 20_000;
    private const int FloodFactor = 3;

    // Normally the counts above end the work. These time limits stop code that is slow within a single event. "Time" applies to one
    // trial, and "TotalTime" to all trials until the next ResetLimits. DefaultTime is the grader's usual limit for one trial.
    private static readonly WorkerLimits Limits = WorkerLimits.Default with
    {
        Time = WorkerLimits.DefaultTime / 3,
        TotalTime = WorkerLimits.DefaultTime * 3,
    };

    private readonly WorkerPool _pool = new(size: 1, Limits);
    private int _killedTrials;
    private long _longestPassingRunEvents;
    private int _trials;

    public StudentCode Code => code;

    /// <summary>The total number of events in all trials so far. Unlike elapsed time, this measure of work is the same on every
    /// machine.</summary>
    public long EventCount { get; private set; }

    /// <summary>Called after each trial, with the number of trials so far.</summary>
    public Action<int>? Progressed { get; init; }

    /// <summary>Compiles a student's own code and passes a runner for it to <paramref name="work"/>, while the terminal shows the
    /// progress.</summary>
    /// <remarks>The compiler and the worker are shut down on return, so that they don't linger while the student thinks about an
    /// answer.</remarks>
    public static T CompileAndUse<T>(BuiltSuite suite, SubmissionChoice choice, Func<QuizTrialRunner, T> work, CommandContext context) =>
        Screen.Open(context).RunWithSpinner("Compiling", show =>
        {
            using var compiler = CompilerClient.For(choice);
            // StudentCode's constructor compiles. The student runs their own code here, so no sandbox feature is required.
            using var runner = new QuizTrialRunner(
                new StudentCode(compiler, suite, choice, sandbox: SandboxFeatures.None, context.Cancel), context.Cancel)
            {
                Progressed = trials => show($"Running trials: {trials:N0}"),
            };
            return work(runner);
        });

    /// <summary>Resets the time budget and the count of killed trials, so that hangs in one stage of the work don't block the next
    /// stage.</summary>
    public void ResetLimits()
    {
        _pool.RenewBudget();
        _killedTrials = 0;
    }

    /// <summary>Compiles a changed copy; returns null if it does not compile, or if too many trials have been killed.</summary>
    public WorkerJob? Compile(CodeChange change) => _killedTrials < KilledTrialsMax ? code.CompileWith(change, cancel) : null;

    /// <summary>Runs a new trial, with all the faults and delays that its seed produces.</summary>
    public QuizRun RunNewTrial(WorkerJob job, Scenario scenario, ulong seed, bool keepTrace = false) =>
        RunAttempt(job, scenario, new Attempt(seed, scenario.ServersOf(seed), Schedule.Everything), keepTrace);

    /// <summary>Replays a run. The job may differ from the one that produced the run.</summary>
    public QuizRun Replay(WorkerJob job, QuizRun run, bool keepTrace = false) => RunAttempt(job, run.Scenario, run.Attempt, keepTrace);

    /// <summary>Removes as many faults and steps from a failing run as the budget allows, and returns a traced replay of the
    /// result.</summary>
    public QuizRun Shrink(WorkerJob job, QuizRun failing)
    {
        long eventsLimit = EventCount + ShrinkEventsMax;
        // The shrinker proposes smaller runs (attempts), and this callback runs them. Returning too few results acts as a cancellation.
        var shrinker = new Shrinker(
            attempts => attempts.TakeWhile(_ => EventCount < eventsLimit)
                .Select(attempt => RunAttempt(job, failing.Scenario, attempt, keepTrace: false).Result),
            ShrinkAttemptsMax);
        shrinker.Run(failing.Attempt);
        // Original is null if the run had no failure that can be shrunk. Best is then invalid.
        return RunAttempt(job, failing.Scenario, shrinker.Original is null ? failing.Attempt : shrinker.Best.Attempt, keepTrace: true);
    }

    /// <inheritdoc/>
    public void Dispose() => _pool.Dispose();

    /// <summary>Runs one trial. The returned run lists the deviations (faults, delays and steps) that actually happened, ready for a
    /// replay.</summary>
    /// <remarks>If too many trials have been killed, nothing runs, and the result is a failure of the kind <c>Hang</c>.</remarks>
    public QuizRun RunAttempt(WorkerJob job, Scenario scenario, Attempt attempt, bool keepTrace)
    {
        var request = TrialRequest.For(scenario, attempt, keepTrace) with
        {
            // A probe is an optional method through which a server shows its state.
            Probing = Probing.Never,
            // Null means the limit that is used in grading.
            EventLimit = job == code.Job ? null : Math.Max(FloodEventsMin, _longestPassingRunEvents * FloodFactor),
        };
        // On cancellation, RunInOrder returns no result instead of throwing.
        var result = _killedTrials < KilledTrialsMax
            ? _pool.RunInOrder(job, [request], cancel).FirstOrDefault() ?? throw new OperationCanceledException(cancel)
            : TrialResult.WithoutRun(attempt.Seed, new Failure(FailureKind.Hang, "earlier trials did not end", TimeSpan.Zero));
        // A kill by the operating system says nothing about the student's code. Any other lost worker (IsAborted) counts against the code.
        if (AbortedTrials.IsSystemKill(result))
            throw new GraderException($"{AbortedTrials.BySystemReason}, probably because the machine ran out of memory");
        if (AbortedTrials.IsAborted(result)) _killedTrials++;
        if (job == code.Job && result.Verdict == Verdict.Passed)
            _longestPassingRunEvents = Math.Max(_longestPassingRunEvents, result.Run.Events);
        EventCount += result.Run.Events;
        Progressed?.Invoke(++_trials);
        return new QuizRun(scenario, attempt, result).WithDeviations(result.Run.Deviations.Select(deviation => deviation.Key));
    }
}
