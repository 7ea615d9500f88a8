using System.Diagnostics;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Reduces a failing trial to the few faults and operations that its failure needs, and collects the runs that a report needs to
/// explain it.</summary>
/// <remarks>
/// <para>An <i>attempt</i> is a rerun of the seed with a <i>schedule</i>, whose <i>keys</i> name the faults, delays and operations that may
/// still happen. There are three phases:</para>
/// <para>1. The search. <see cref="Shrinker"/> proposes ever smaller attempts, and this class runs them in worker processes.</para>
/// <para>2. The smallest failing run is <i>traced</i> (rerun with its events recorded) in a new process, and checked to repeat.</para>
/// <para>3. If time remains, two runs are traced for comparison: the original trial if it <i>stalled</i> (failed for lack of progress), and
/// a run that passes with one fault fewer.</para>
/// </remarks>
/// <param name="job">The compiled submission and the lab's suite.</param>
/// <param name="jobs">The number of attempts that run at the same time, which doesn't affect the result.</param>
/// <param name="timeLimit">The time for the search and the runs for comparison together. The trace of the smallest run is made even after
/// this time.</param>
internal sealed class ShrinkRun(WorkerJob job, Scenario scenario, int jobs, TimeSpan timeLimit)
{
    // How many faults FindPassing tries to leave out. Each try costs one traced run.
    private const int PassingTriesMax = 5;

    // The search's share of the time limit. The rest is reserved for the runs for comparison.
    private const double FractionForSearch = 0.8;

    /// <summary>Searches for the smallest run that still fails.</summary>
    /// <param name="progressed">Called for each smaller run, with the number of attempts so far.</param>
    /// <param name="cancel">Ends the search early. The smallest run so far is then the result.</param>
    /// <param name="check">An extra check of the original trial's result, which may throw to reject it.</param>
    /// <exception cref="InputException">The trial does not fail, or its kind of failure can't be shrunk.</exception>
    /// <exception cref="GraderException">Replaying the smallest run's faults gives a different run, because of a bug in Labs
    /// or in the suite.</exception>
    public ShrinkResult Run(Attempt failing, Action<FailingRun, int> progressed, CancellationToken cancel,
        Action<TrialResult>? check = null)
    {
        var stopwatch = Stopwatch.StartNew();
        using var deadlines = new Deadlines(timeLimit, cancel);
        using var pool = new WorkerPool(jobs, WorkerLimits.Default);
        // Without keys, the trial draws its faults from the seed. With keys, it replays a saved list, such as a "plan": the steps that a
        // randomized scenario has generated.
        bool drawsOwnFaults = failing.Schedule.Keys is null;
        // To keep trials cheap, a step such as "repeat 3000 times" may be cut short. A saved plan must run in full before it passes,
        // because a person may have chosen its size. Plans that are derived from a drawn trial don't need that.
        var shrinker = CreateShrinker(attempts => RunAttempts(pool, attempts, mayCutPlanShort: drawsOwnFaults, deadlines), progressed);

        // This call does the whole search, and leaves the smallest run in shrinker.Best. It returns the result of the unshrunk trial.
        var original = shrinker.Run(failing);
        check?.Invoke(original);
        Check(original, drawsOwnFaults ? $"the trial with seed {Seeds.Format(failing.Seed)}" : "the plan");
        string? cutShort = DescribeEarlyEnd(shrinker, deadlines.OfSearch.IsCancellationRequested, cancel.IsCancellationRequested);

        var traced = TraceInNewProcess(pool, shrinker.Best.Attempt);
        // If the traced run differs from the smallest run, this repeats both to find out why. It throws if the submission is not to blame.
        bool isNondeterministic = Divergence.IsNondeterministic(
            shrinker.Best, traced, attempt => pool.RunAlone(job, TrialRequest.For(scenario, attempt), cancel));
        bool hasStalled = shrinker.Original!.Failure.Kind == FailureKind.Liveness;
        var stalled = hasStalled ? TraceBeforeDeadline(pool, failing, deadlines.OfAll) : null;
        var passing = FindPassing(pool, shrinker.Best.Attempt, traced, deadlines.OfAll);
        return new ShrinkResult(shrinker, traced, passing, stalled, isNondeterministic, cutShort, stopwatch.Elapsed);
    }

    private static Shrinker CreateShrinker(Func<IEnumerable<Attempt>, IEnumerable<TrialResult>> run, Action<FailingRun, int> progressed)
    {
        // The callback needs the shrinker itself, and is only called once that exists.
        Shrinker? shrinker = null;
        shrinker = new Shrinker(run) { Progressed = smaller => progressed(smaller, shrinker!.Attempts) };
        return shrinker;
    }

    private IEnumerable<TrialResult> RunAttempts(WorkerPool pool, IEnumerable<Attempt> attempts, bool mayCutPlanShort, Deadlines deadlines)
    {
        // The shrinker tells exceptions apart by the line that threw them. In optimized code, different lines can give the same stack
        // trace, so ask for exact lines.
        var requests = attempts
            .Select(attempt => TrialRequest.For(scenario, attempt) with { MayCutPlanShort = mayCutPlanShort, NeedsExactLines = true });
        // At the deadline, RunInOrder ends the sequence without an exception. The shrinker then keeps the smallest run so far.
        foreach (var result in pool.RunInOrder(job, requests, deadlines.OfSearch))
        {
            // The first attempt is the original trial. Start the clock only after it, so that a slow start of the worker can't use up the
            // time.
            deadlines.StartOnce();
            yield return result;
        }
    }

    // Some nondeterminism shows only in another process. Disposing of the pool ends its workers, and the pool starts new ones on demand.
    private TrialResult TraceInNewProcess(WorkerPool pool, Attempt smallest)
    {
        // KeepFields also records the values of the fields in the student's objects, for the report.
        var request = TrialRequest.For(scenario, smallest, keepTrace: true) with { KeepFields = true };
        pool.Dispose();
        // This run is the purpose of the whole search, so it isn't canceled when the time is up.
        return pool.RunForReport(workerIndex: 0, job, request, CancellationToken.None);
    }

    // Returns null if the time is up.
    private TrialResult? TraceBeforeDeadline(WorkerPool pool, Attempt attempt, CancellationToken deadline) =>
        pool.RunInOrder(job, [TrialRequest.For(scenario, attempt, keepTrace: true)], deadline).FirstOrDefault();

    // Looks for one fault without which the smallest run passes, so that a report can compare the two runs. Returns null if none is found.
    private PassingRun? FindPassing(WorkerPool pool, Attempt smallest, TrialResult traced, CancellationToken deadline)
    {
        var schedule = smallest.Schedule;
        // Candidates lists what is worth leaving out, beginning with the latest fault.
        foreach (var omitted in PassingRun.Candidates(traced.Run).Take(PassingTriesMax))
        {
            var attempt = smallest with { Schedule = schedule with { Keys = [.. schedule.Keys!.Where(key => key != omitted.Key)] } };
            if (TraceBeforeDeadline(pool, attempt, deadline) is not { } result) return null;
            if (result.Verdict == Verdict.Passed) return new PassingRun(omitted.Text, result);
        }

        return null;
    }

    private static string? DescribeEarlyEnd(Shrinker shrinker, bool isCanceled, bool isByUser) => (isCanceled, isByUser) switch
    {
        (_, true) => "You stopped the search; a longer one may find a smaller run.",
        (true, _) => "The search reached its time limit; a longer --time-limit may find a smaller run.",
        _ => shrinker.IsOutOfAttempts ? $"The search stopped at its limit of {shrinker.Attempts:N0} runs." : null,
    };

    // Throws unless the original trial has a failure that can be shrunk.
    private static void Check(TrialResult trial, string name)
    {
        // Aborted means that the worker process died, or was killed at a limit of time or memory.
        if (AbortedTrials.IsAborted(trial))
            throw new InputException($"{name} was ended by the grader ({FailureReport.KindName(trial.Run.Failure!.Kind)}), so there is no list of its faults to shrink");
        if (trial.Verdict == Verdict.Passed) throw new InputException($"{name} passes; choose one that a report lists as failed");
        if (trial.Run.Failure is null) throw new InputException($"{name} is inconclusive: {trial.Run.Inconclusive}");
    }

    // OfSearch expires first, and OfAll at the full time limit. Both are also canceled if the user stops the command.
    private sealed class Deadlines(TimeSpan limit, CancellationToken cancel) : IDisposable
    {
        private readonly CancellationTokenSource _all = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        private readonly CancellationTokenSource _search = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        private bool _isStarted;

        public CancellationToken OfAll => _all.Token;

        public CancellationToken OfSearch => _search.Token;

        public void StartOnce()
        {
            if (_isStarted) return;
            _isStarted = true;
            _search.CancelAfter(limit * FractionForSearch);
            _all.CancelAfter(limit);
        }

        public void Dispose()
        {
            _search.Dispose();
            _all.Dispose();
        }
    }
}

/// <summary>What a <see cref="ShrinkRun"/> has found.</summary>
/// <param name="Shrinker">The finished search, with the original run and the smallest one.</param>
/// <param name="Traced">The replay of the smallest run, with its events.</param>
/// <param name="Passing">A run that passes with one fault fewer; null if none was found.</param>
/// <param name="Stalled">The original trial with its events; null if it didn't stall, or if there was no time to trace it.</param>
/// <param name="IsNondeterministic">Whether two runs with the same seed and the same schedule have differed.</param>
/// <param name="CutShort">The reason why the search ended early, for the user; null if it didn't.</param>
internal sealed record ShrinkResult(
    Shrinker Shrinker,
    TrialResult Traced,
    PassingRun? Passing,
    TrialResult? Stalled,
    bool IsNondeterministic,
    string? CutShort,
    TimeSpan Elapsed)
{
    /// <summary>Builds the failure report of the smallest run.</summary>
    /// <param name="place">Supplies the paths and the suggested commands that suit the report's reader.</param>
    public ShownFailure Show(Scenario scenario, ReportDestination place)
    {
        // The origin tells the report how to repeat the run, which the seed alone no longer does.
        var origin = new RunOrigin(Shrinker.Best.Attempt) { ShrunkFrom = Shrinker.Original!.Result.Run.TraceHash, Passing = Passing };
        // WithoutEvents makes a plain report from the result. OfReplay adds the explanation from the traced run, if that run is the same.
        return ShownFailure.OfReplay(scenario, FailureReport.WithoutEvents(scenario, Shrinker.Best.Result), Traced, place, origin);
    }
}
