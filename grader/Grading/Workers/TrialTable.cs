using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Stores the trials of one submission and their results, and knows which of the results count.</summary>
/// <remarks>
/// <para>Each trial is a row, and is identified by the row's <i>index</i>, which never changes. With two scenarios of three trials each,
/// the indexes are 0 to 5, and the trials' <i>numbers</i> within their scenarios are 0, 1, 2, 0, 1, 2.</para>
/// <para>A scenario that keeps failing may <i>end early</i>, to save time; <see cref="ScenarioProgress"/> decides where. Its later trials
/// are <i>past the end</i>, and don't count. Trials run in parallel, so some of those may already have a result, which
/// <see cref="DropResultsPastEnd"/> removes.</para>
/// <para>A change must preserve this: which results count does not depend on the order in which they are added.</para>
/// <para>Threads: there is no lock here. While trials run, the lock of the <see cref="TrialQueue"/> that fills the table guards it.</para>
/// </remarks>
internal sealed class TrialTable
{
    private readonly Dictionary<string, ScenarioProgress> _progressByScenario = [];

    /// <summary>Creates the table.</summary>
    /// <param name="job">The compiled submission and its tests.</param>
    /// <param name="trials">The trials, in their usual order of running. Within a scenario, their numbers must rise.</param>
    /// <param name="findSaved">Returns the result that an interrupted command has saved for a trial, or null.</param>
    public TrialTable(WorkerJob job, IReadOnlyList<TrialRequest> trials, Func<TrialRequest, TrialResult?>? findSaved = null)
    {
        Job = job;
        Trials = trials;
        Results = new TrialResult?[trials.Count];
        Workers = new WorkerProcess?[trials.Count];
        foreach (string scenario in trials.Select(trial => trial.Scenario).Distinct())
            _progressByScenario[scenario] = new ScenarioProgress();

        for (int index = 0; index < trials.Count; index++)
            if (findSaved?.Invoke(trials[index]) is { } saved) Add(index, saved);
    }

    /// <summary>The compiled submission and its tests.</summary>
    public WorkerJob Job { get; }

    /// <summary>The trials by index.</summary>
    public IReadOnlyList<TrialRequest> Trials { get; }

    /// <summary>The results by index; null if a trial has none yet, was skipped, or doesn't count.</summary>
    /// <remarks>After all trials have run, the check for determinism and the correction of stack traces may replace entries. That changes
    /// neither the tallies nor the ends of the scenarios.</remarks>
    public TrialResult?[] Results { get; }

    /// <summary>The process in which each trial first ran, by index; null if it hasn't run, or if the process ended with it.</summary>
    /// <remarks>The check for determinism (<see cref="RepeatCheck"/>) needs this to repeat the trial in a different process.</remarks>
    public WorkerProcess?[] Workers { get; }

    /// <summary>The rule for <see cref="HasPointsAtStake"/>. It gets a scenario's name and its <see cref="TallyOf"/>.</summary>
    public Func<string, TrialTally, bool> CanGetPoints { get; init; } = (_, _) => true;

    /// <summary>Stores a trial's final result. Call it at most once for each trial.</summary>
    public void Add(int index, TrialResult result)
    {
        // The console output of thousands of trials would need much memory. Reports show only that of runs that record their events.
        bool hasRecordedEvents = result.Run.Trace.Count > 0;
        Results[index] = hasRecordedEvents ? result : result with { Console = "" };
        _progressByScenario[ScenarioOf(index)].Add(Trials[index].Number, result);
    }

    public string ScenarioOf(int index) => Trials[index].Scenario;

    /// <summary>Returns how many of a scenario's results so far have each verdict.</summary>
    public TrialTally TallyOf(string scenario) => _progressByScenario[scenario].Tally;

    /// <summary>Whether a scenario can still get points after its results so far.</summary>
    public bool HasPointsAtStake(string scenario) => CanGetPoints(scenario, TallyOf(scenario));

    /// <summary>Lets a scenario end early after enough failures. Call it before any trial runs.</summary>
    /// <remarks>The rule doesn't see the saved results, which the constructor has already added. So a resumed grade may run more
    /// trials. Its points are the same, because a grade's rule ends only a scenario that has lost them.</remarks>
    public void EndAfterFailures(string scenario, FailureCutoff rule)
    {
        // The table doesn't know a scenario that has no trials.
        if (_progressByScenario.GetValueOrDefault(scenario) is { } progress) progress.FailureRule = rule;
    }

    /// <summary>Whether the rule given to <see cref="EndAfterFailures"/> has ended a scenario.</summary>
    public bool HasEndedAfterFailures(string scenario) => _progressByScenario[scenario].FailureRule is { IsReached: true };

    /// <summary>Whether a trial's scenario has ended before it. Once this is true, it stays true.</summary>
    public bool IsPastEnd(int index) => _progressByScenario[ScenarioOf(index)].HasEndedBefore(Trials[index].Number);

    /// <summary>Removes the results that don't count. Call it after the last result has been added.</summary>
    public void DropResultsPastEnd()
    {
        for (int index = 0; index < Results.Length; index++)
            if (IsPastEnd(index)) Results[index] = null;
    }
}
