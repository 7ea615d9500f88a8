using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Looks for a rare bug by running randomized scenarios with one new seed after another, until a trial fails or the time is
/// up.</summary>
/// <remarks>
/// <para>A student may not have written all parts of the lab yet. A scenario that fails only because code is missing is <i>unwritten</i>:
/// it is dropped, and the search continues with the others.</para>
/// <para>An <i>inconclusive</i> trial has neither passed nor failed, for example because a limit stopped it. Such trials end the search
/// only if a scenario has more of them than a grade would tolerate.</para>
/// </remarks>
/// <param name="scenarios">The scenarios to run. Their trials are interleaved, in the same proportions as in a grade.</param>
internal sealed class RandomSearch(IReadOnlyList<Scenario> scenarios, ulong baseSeed)
{
    // The first failure of each unwritten scenario.
    private readonly Dictionary<Scenario, FoundFailure> _unwritten = [];

    // Counts the inconclusive trials. Its MayGoOn is true after a pass or a tolerable inconclusive trial, and must be called after Add.
    private readonly UncheckedTrials _inconclusive = new();

    /// <summary>The number of inconclusive trials.</summary>
    public int NotChecked => _inconclusive.Count;

    public long Passed { get; private set; }

    /// <summary>The scenarios that were left out, because they need code that is not written yet.</summary>
    public IReadOnlyList<Scenario> Unwritten => [.. scenarios.Where(_unwritten.ContainsKey)];

    /// <summary>The number of trials that a grade would run, not counting unwritten scenarios.</summary>
    public int InGrade => scenarios.Except(Unwritten).Sum(scenario => scenario.Trials);

    /// <summary>Runs trials until one ends the search, or until the workers are told to stop.</summary>
    /// <param name="progressed">Called after each trial.</param>
    /// <returns>The trial that ended the search; null if there was none. If all scenarios are unwritten, the first scenario's failure,
    /// which tells the student what is missing.</returns>
    public FoundFailure? Run(SearchWorkers workers, Action progressed)
    {
        // The callback returns whether the search goes on. The workers call it and enumerate Trials under one lock.
        var found = workers.Run(Trials(), trial => new TrialRequest(trial.Scenario.Name, Number: 0, trial.Seed), (trial, result) =>
        {
            bool isUnwritten = result.IsUnwritten();
            if (isUnwritten) _unwritten.TryAdd(trial.Scenario, FailureOf(trial.Scenario, result));
            if (result.Verdict == Verdict.Passed) Passed++;
            _inconclusive.Add(trial.Scenario, result);
            progressed();
            return isUnwritten || _inconclusive.MayGoOn(trial.Scenario, result);
        });
        if (found is var ((scenario, _), failed)) return FailureOf(scenario, failed);
        return _unwritten.Count == scenarios.Count ? _unwritten[scenarios[0]] : null;
    }

    // The attempt is the input that repeats the trial. With Schedule.Everything, the rerun has all of the seed's faults and also records
    // them, so that they can then be removed one by one (shrinking).
    private static FoundFailure FailureOf(Scenario scenario, TrialResult result) =>
        new(scenario, new Attempt(result.Seed, scenario.ServersOf(result.Seed), Schedule.Everything), result);

    // Always picks the scenario that has started the smallest fraction of the trials it has in a grade. The sequence must stay lazy, so
    // that it notices newly unwritten scenarios. It ends only when all are unwritten.
    private IEnumerable<(Scenario Scenario, ulong Seed)> Trials()
    {
        var trialsStarted = scenarios.ToDictionary(scenario => scenario, _ => 0);
        while (scenarios.Where(scenario => !_unwritten.ContainsKey(scenario))
            .MinBy(scenario => (decimal)trialsStarted[scenario] / scenario.Trials) is { } next)
            yield return (next, Seeds.Derive(baseSeed, next.SeedName, ++trialsStarted[next]));
    }
}
