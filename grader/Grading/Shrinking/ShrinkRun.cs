using System.Diagnostics;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Shrinks a failing trial, with several workers.</summary>
/// <remarks>First a <see cref="Shrinker"/> searches for the smallest run that still fails. Then a few more runs confirm and explain
/// it.</remarks>
/// <param name="jobs">The number of attempts that run at the same time, which doesn't affect the result.</param>
/// <param name="timeLimit">The time limit of the search, and of the runs with which its result is compared.</param>
internal sealed class ShrinkRun(WorkerJob job, Scenario scenario, int jobs, TimeSpan timeLimit)
{
    private const int PassingTriesMax = 5;

    // The rest of the time is for the runs with which the result is compared.
    private const double FractionForSearch = 0.8;

    /// <summary>Searches for the smallest run that still fails.</summary>
    /// <param name="progressed">Called for each smaller run, with the number of attempts so far.</param>
    /// <param name="cancel">Ends the search; the smallest run so far is the result.</param>
    /// <param name="check">A further check of the failing trial's result.</param>
    /// <exception cref="InputException">The trial does not fail, or its kind of failure can't be shrunk.</exception>
    /// <exception cref="GraderException">The list of a run's faults doesn't repeat the run.</exception>
    public ShrinkResult Run(Attempt failing, Action<Finding, int> progressed, CancellationToken cancel, Action<TrialResult>? check = null)
    {
        var watch = Stopwatch.StartNew();
        using var deadlines = new Deadlines(timeLimit, cancel);
        using var pool = new WorkerPool(jobs, WorkerLimits.Default);
        // A trial without a schedule draws its own faults. It has failed at its limited size, so its smaller plans need no second run at
        // full size.
        bool isDrawn = failing.Schedule.Keys is null;
        var shrinker = CreateShrinker(attempts => RunAttempts(pool, attempts, mayCutPlanShort: isDrawn, deadlines), progressed);

        var first = shrinker.Run(failing);
        check?.Invoke(first);
        Check(first, isDrawn ? $"the trial with seed {Seeds.Format(failing.Seed)}" : "the plan");
        string? cutShort = DescribeEnd(shrinker, deadlines.OfSearch.IsCancellationRequested, cancel.IsCancellationRequested);

        var traced = TraceInNewProcess(pool, shrinker.Best.Attempt);
        bool isNondeterministic = Divergence.IsOfSubmission(
            shrinker.Best, traced, attempt => pool.RunAlone(job, TrialRequest.For(scenario, attempt), cancel));
        bool hasStalled = shrinker.Original!.Failure.Kind == FailureKind.Liveness;
        var stalled = hasStalled ? TraceInTime(pool, failing, deadlines.OfAll) : null;
        var passing = FindPassing(pool, shrinker.Best.Attempt, traced, deadlines.OfAll);
        return new ShrinkResult(shrinker, traced, passing, stalled, isNondeterministic, cutShort, watch.Elapsed);
    }

    private static Shrinker CreateShrinker(Func<IEnumerable<Attempt>, IEnumerable<TrialResult>> run, Action<Finding, int> progressed)
    {
        // The callback needs the shrinker itself, and is only called once that exists.
        Shrinker? shrinker = null;
        shrinker = new Shrinker(run) { Progressed = finding => progressed(finding, shrinker!.Attempts) };
        return shrinker;
    }

    private IEnumerable<TrialResult> RunAttempts(WorkerPool pool, IEnumerable<Attempt> attempts, bool mayCutPlanShort, Deadlines deadlines)
    {
        // In optimized code, the exceptions of different lines can have the same stack trace.
        var requests = attempts
            .Select(attempt => TrialRequest.For(scenario, attempt) with { MayCutPlanShort = mayCutPlanShort, NeedsExactLines = true });
        foreach (var result in pool.RunInOrder(job, requests, deadlines.OfSearch))
        {
            // The first attempt is the trial itself. The time limit starts after it, however long the worker takes to start.
            deadlines.StartOnce();
            yield return result;
        }
    }

    // Only another process can show that the submission is not deterministic. A disposed pool starts new workers.
    private TrialResult TraceInNewProcess(WorkerPool pool, Attempt smallest)
    {
        var request = TrialRequest.For(scenario, smallest, keepTrace: true) with { KeepFields = true };
        pool.Dispose();
        // This run is the purpose of the whole search, so it isn't canceled when the time is up.
        return pool.RunForReport(workerIndex: 0, job, request, CancellationToken.None);
    }

    // Returns null if the time is up.
    private TrialResult? TraceInTime(WorkerPool pool, Attempt attempt, CancellationToken deadline) =>
        pool.RunInOrder(job, [TrialRequest.For(scenario, attempt, keepTrace: true)], deadline).FirstOrDefault();

    // Looks for one fault without which the smallest run passes, so that a report can compare the two runs.
    private PassingRun? FindPassing(WorkerPool pool, Attempt smallest, TrialResult traced, CancellationToken deadline)
    {
        var schedule = smallest.Schedule;
        foreach (var omitted in PassingRun.Candidates(traced.Run).Take(PassingTriesMax))
        {
            var attempt = smallest with { Schedule = schedule with { Keys = [.. schedule.Keys!.Where(key => key != omitted.Key)] } };
            if (TraceInTime(pool, attempt, deadline) is not { } result) return null;
            if (result.Verdict == Verdict.Passed) return new PassingRun(omitted.Text, result);
        }

        return null;
    }

    private static string? DescribeEnd(Shrinker shrinker, bool isEnded, bool isByUser) => (isEnded, isByUser) switch
    {
        (_, true) => "You stopped the search; a longer one may find a smaller run.",
        (true, _) => "The search reached its time limit; a longer --time-limit may find a smaller run.",
        _ => shrinker.IsSpent ? $"The search stopped at its limit of {shrinker.Attempts:N0} runs." : null,
    };

    private static void Check(TrialResult first, string name)
    {
        if (KilledOrDied.Is(first))
            throw new InputException($"{name} was ended by the grader ({FailureReport.Word(first.Run.Failure!.Kind)}), so there is no list of its faults to shrink");
        if (first.Verdict == Verdict.Passed) throw new InputException($"{name} passes; choose one that a report lists as failed");
        if (first.Run.Failure is null) throw new InputException($"{name} is inconclusive: {first.Run.Inconclusive}");
    }

    // Both tokens are also canceled if the user stops the command.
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
/// <param name="Traced">The smallest run, traced.</param>
/// <param name="Passing">A run that passes with one fault fewer; null if none was found.</param>
/// <param name="Stalled">The trial before it was shrunk, traced; null unless it stalled and the time was enough.</param>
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
    /// <summary>Explains the smallest failing run.</summary>
    public ShownFailure Show(Scenario scenario, ReportPlace place)
    {
        var origin = new RunOrigin(Shrinker.Best.Attempt) { ShrunkFrom = Shrinker.Original!.Result.Run.TraceHash, Passing = Passing };
        return ShownFailure.OfReplay(scenario, FailureReport.WithoutEvents(scenario, Shrinker.Best.Result), Traced, place, origin);
    }
}
