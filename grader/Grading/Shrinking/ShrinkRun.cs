using System.Diagnostics;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Shrinks a failing trial, with several workers.</summary>
/// <param name="job">The job for the workers.</param>
/// <param name="scenario">The scenario.</param>
/// <param name="jobs">The number of attempts that run at the same time, which doesn't affect the result.</param>
/// <param name="timeLimit">The time limit of the search, and of the runs with which its result is compared.</param>
internal sealed class ShrinkRun(WorkerJob job, Scenario scenario, int jobs, TimeSpan timeLimit)
{
    private const int PassingTriesMax = 5;

    // The rest of the time is for the runs with which the result is compared.
    private const double ShareOfSearch = 0.8;

    private readonly Stopwatch _watch = new();
    private TrialResult? _traced;
    private PassingRun? _passing;

    /// <summary>The duration of the search.</summary>
    public TimeSpan Elapsed => _watch.Elapsed;

    /// <summary>The trial before it was shrunk, traced; null unless it stalled.</summary>
    public TrialResult? Stalled { get; private set; }

    /// <summary>Whether two runs with the same seed and the same schedule have differed.</summary>
    public bool IsNondeterministic { get; private set; }

    /// <summary>The reason why the search ended early, for the user; null if it didn't.</summary>
    public string? CutShort { get; private set; }

    /// <summary>Searches for the smallest run that still fails.</summary>
    /// <param name="failing">The failing trial.</param>
    /// <param name="progressed">Called for each smaller run, with the number of attempts so far.</param>
    /// <param name="cancel">Ends the search; the smallest run so far is the result.</param>
    /// <param name="check">A further check of the failing trial's result.</param>
    /// <exception cref="InputException">The trial does not fail, or its kind of failure can't be shrunk.</exception>
    /// <exception cref="GraderException">The list of a run's faults doesn't repeat the run.</exception>
    public Shrinker Run(Attempt failing, Action<Finding, int> progressed, CancellationToken cancel, Action<TrialResult>? check = null)
    {
        _watch.Start();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var search = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var pool = new WorkerPool(jobs, WorkerLimits.Default);
        bool isBegun = false;
        Shrinker shrinker = null!;
        shrinker = new Shrinker(Results)
        {
            Progressed = finding => progressed(finding, shrinker.Attempts),
        };
        var first = shrinker.Run(failing);
        check?.Invoke(first);
        Check(first, failing.Schedule.Keys is null ? $"the trial with seed {Seeds.Format(failing.Seed)}" : "the plan");
        CutShort = DescribeEnd(shrinker, search.IsCancellationRequested, cancel.IsCancellationRequested);
        // This run is the purpose of the whole search, so it isn't canceled when the time is up.
        var request = TrialRequest.For(scenario, shrinker.Best.Attempt, keepTrace: true) with { KeepFields = true };
        // Only another process can show that the submission is not deterministic.
        pool.Dispose();
        _traced = pool.RunForReport(workerIndex: 0, job, request, CancellationToken.None);
        IsNondeterministic = Divergence.IsOfSubmission(
            shrinker.Best, _traced, attempt => pool.RunAlone(job, TrialRequest.For(scenario, attempt), cancel));
        if (shrinker.Original!.Failure.Kind == FailureKind.Liveness)
            Stalled = pool.RunInOrder(job, [TrialRequest.For(scenario, failing, keepTrace: true)], limit.Token).FirstOrDefault();
        _passing = FindPassing(pool, shrinker.Best.Attempt, limit.Token);
        _watch.Stop();
        return shrinker;

        IEnumerable<TrialResult> Results(IEnumerable<Attempt> attempts)
        {
            // A drawn trial has failed at its limited size, so its smaller plans need no second run at full size.
            bool isDrawn = failing.Schedule.Keys is null;
            // In optimized code, the exceptions of different lines can have the same stack trace.
            var requests = attempts
                .Select(one => TrialRequest.For(scenario, one) with { MayCutPlanShort = isDrawn, NeedsExactLines = true });
            foreach (var result in pool.RunInOrder(job, requests, search.Token))
            {
                // The first attempt is the trial itself. The time limit starts after it, however long the worker takes to start.
                if (!isBegun)
                {
                    search.CancelAfter(timeLimit * ShareOfSearch);
                    limit.CancelAfter(timeLimit);
                }

                isBegun = true;
                yield return result;
            }
        }
    }

    /// <summary>Explains the smallest failing run.</summary>
    public ShownFailure Show(Shrinker shrinker, ReportPlace place)
    {
        var origin = new RunOrigin(shrinker.Best.Attempt) { ShrunkFrom = shrinker.Original!.Result.Run.TraceHash, Passing = _passing };
        return ShownFailure.OfReplay(scenario, FailureReport.WithoutEvents(scenario, shrinker.Best.Result), _traced!, place, origin);
    }

    private PassingRun? FindPassing(WorkerPool pool, Attempt smallest, CancellationToken cancel)
    {
        var schedule = smallest.Schedule;
        foreach (var omitted in PassingRun.Candidates(_traced!.Run).Take(PassingTriesMax))
        {
            var attempt = smallest with { Schedule = schedule with { Keys = [.. schedule.Keys!.Where(key => key != omitted.Key)] } };
            var request = TrialRequest.For(scenario, attempt, keepTrace: true);
            if (pool.RunInOrder(job, [request], cancel).FirstOrDefault() is not { } result) return null;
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
        if (KilledAtLimit.Is(first))
            throw new InputException($"{name} was ended by the grader ({FailureReport.Word(first.Run.Failure!.Kind)}), so there is no list of its faults to shrink");
        if (first.Verdict == Verdict.Passed) throw new InputException($"{name} passes; choose one that a report lists as failed");
        if (first.Run.Failure is null) throw new InputException($"{name} is inconclusive: {first.Run.Inconclusive}");
    }
}
