using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Turns the options of a grade into the objects that <see cref="GradingRun"/> runs: the trials, and the workers.</summary>
/// <remarks>
/// <para>For example, a request with two scenarios and 100 trials each gives a table of 200 trials, each with its seed. It also gives a
/// pool of workers. All trials share a time limit, the <i>total time</i>. Unless the user has set it, it is calculated generously from the
/// number of trials.</para>
/// <para>A change must preserve this: the trials, their seeds and their limits don't depend on the number of workers. So a grade can be
/// repeated on another machine.</para>
/// </remarks>
internal sealed class GradeSetup(GradeRequest request)
{
    /// <summary>The scenarios to grade, by name. A trial knows only the name of its scenario.</summary>
    public Dictionary<string, Scenario> ScenariosByName { get; } = request.Scenarios.ToDictionary(scenario => scenario.Name);

    // Unlimited stands for "not set" here. CreatePool replaces it with a calculated limit.
    private bool HasUserSetTotalTime => request.Limits.TotalTime != TimeBudget.Unlimited;

    /// <summary>Lists all trials, with the results that an interrupted grade has saved in the request's journal.</summary>
    public TrialTable CreateTable()
    {
        // A search (a randomized scenario) has hundreds of trials for a few points. It goes last, so that it can't use up the total time
        // before the other scenarios have run.
        var searchesLast = request.Scenarios.OrderBy(scenario => scenario.IsSearch);
        var codeToLoad = request.Submission.Job with { RequiredSandbox = request.RequiredSandbox };
        var table = new TrialTable(
            codeToLoad,
            trials: [.. searchesLast.SelectMany(TrialsOf)],
            findSaved: trial => request.Journal?.Find(trial, isRepeat: false))
        {
            // This affects only the order: a scenario that can't get points anymore runs after the others.
            CanGetPoints = (name, tally) => request.CanGetPoints(ScenariosByName[name], tally),
        };

        // A scenario that has lost its points may skip its remaining trials, if this grade allows it (MayEndEarly). It does so once its
        // failures have cost the points and are numerous or expensive enough (EndsAfter).
        foreach (var scenario in request.Scenarios.Where(request.MayEndEarly))
            table.EndAfterFailures(scenario.Name, new FailureCutoff(failures => request.EndsAfter(scenario, failures)));
        return table;
    }

    public WorkerPool CreatePool(TrialTable table)
    {
        // The check for determinism runs a sample of the trials (those that are "due") a second time.
        int runs = table.Trials.Count + table.Trials.Count(RepeatCheck.IsDue);
        var lab = request.Suite.Suite.Lab;
        var limits = HasUserSetTotalTime
            ? request.Limits
            : request.Limits with { TotalTime = TimeBudget.TotalFor(lab, runs, request.Limits.Time) };
        // With many trials, it pays off to use workers that start slowly, but then run each trial faster.
        return new WorkerPool(size: request.Jobs, limits, hasManyTrials: WorkerWarmUp.PaysOff(lab, runs));
    }

    /// <summary>Creates the report that shows one failure while the other trials still run. This may reorder the queue.</summary>
    public EarlyFailureReport CreateEarlyReport(FirstFailure firstFailure, TrialQueue queue, TracedReplays replays)
    {
        // To find a failure soon, the scenarios' trials are interleaved, in rounds. The exception is a total time that the user has set. It
        // may be tight, and a slow trial of a late scenario could then use up the time of earlier scenarios.
        bool runsInRounds = !HasUserSetTotalTime;
        return new EarlyFailureReport(firstFailure, queue, ScenariosByName, replays, runsInRounds);
    }

    private IEnumerable<TrialRequest> TrialsOf(Scenario scenario) =>
        Enumerable.Range(0, request.TrialsOf(scenario))
            .Select(number => new TrialRequest(scenario.Name, number, request.SeedOf(scenario, number))
            {
                // A probe is an optional method by which a student's server shows its state. Probes cost time, so most trials call
                // them only in a rerun after a failure.
                Probing = ProbeRule.OfTrial(number),
            });
}
