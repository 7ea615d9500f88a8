using System.Diagnostics;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Runs the trials of some scenarios until one fails or a file is saved, and remembers the failure for the next time.</summary>
internal sealed class WatchTrials(WorkerPool pool, SavedFiles files, WatchReport report, string lab)
{
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMilliseconds(100);

    private (string Scenario, ulong Seed)? _last;
    private UncheckedTrials _unchecked = new();

    /// <summary>The number of trials of the last run that were not checked.</summary>
    public int NotChecked => _unchecked.Count;

    /// <summary>Whether to ignore a trial that didn't pass, because its scenario is left out.</summary>
    public required Func<Scenario, TrialResult, bool> IsLeftOut { get; init; }

    /// <summary>Called for each trial that is ignored for that reason.</summary>
    public Action<Scenario>? LeftOut { get; init; }

    /// <summary>Returns the scenario that failed last, if it is one of these.</summary>
    public Scenario? LastAmong(IEnumerable<Scenario> scenarios) => scenarios.FirstOrDefault(scenario => scenario.Name == _last?.Scenario);

    /// <summary>Runs the trial that failed last, and then all trials of its scenario.</summary>
    public (Scenario Scenario, TrialResult Result)? RunAgain(WorkerJob job, Scenario last, CancellationToken cancel)
    {
        var failure = RunTrials(job, [(last, _last!.Value.Seed), .. Trials(last, last.Trials)], isLong: false, cancel);
        if (failure is null && !files.HaveChanged) _last = null;
        return failure;
    }

    /// <summary>Runs one trial of each scenario, or as many as in a grade.</summary>
    /// <returns>The first failure; null if there is none, or if a file was saved.</returns>
    public (Scenario Scenario, TrialResult Result)? Run(
        WorkerJob job, IEnumerable<Scenario> scenarios, bool isQuick, CancellationToken cancel) =>
        RunTrials(job, [.. scenarios.SelectMany(scenario => Trials(scenario, isQuick ? 1 : scenario.Trials))], isLong: !isQuick, cancel);

    // Stops when a file is saved, because the result would be outdated.
    private (Scenario Scenario, TrialResult Result)? RunTrials(
        WorkerJob job, List<(Scenario Scenario, ulong Seed)> trials, bool isLong, CancellationToken cancel)
    {
        using var progress = report.BeginProgress(trials.Count, isLong);
        if (trials.Count > 0) progress.Show(done: 0, trials[0].Scenario);
        _unchecked = new UncheckedTrials();
        var sinceCheck = Stopwatch.StartNew();
        var results = pool.RunInOrder(job, trials.Select(trial => new TrialRequest(trial.Scenario.Name, 0, trial.Seed)), cancel);
        foreach (var (index, result) in results.Index())
        {
            var scenario = trials[index].Scenario;
            _unchecked.Add(scenario, result);
            if (!_unchecked.MayGoOn(scenario, result))
            {
                if (!IsLeftOut(scenario, result))
                {
                    _last = (scenario.Name, result.Seed);
                    return (scenario, result);
                }

                LeftOut?.Invoke(scenario);
            }

            if (index + 1 < trials.Count) progress.Show(done: index + 1, trials[index + 1].Scenario);
            if (sinceCheck.Elapsed < CheckPeriod) continue;
            if (files.HaveChanged) return null;
            sinceCheck.Restart();
        }

        cancel.ThrowIfCancellationRequested();
        return null;
    }

    private IEnumerable<(Scenario Scenario, ulong Seed)> Trials(Scenario scenario, int count) =>
        Enumerable.Range(0, count).Select(trial => (scenario, Seeds.Derive(Seeds.OfLab(lab), scenario.SeedName, trial)));
}
