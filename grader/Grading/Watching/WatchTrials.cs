using System.Diagnostics;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Runs trials for <c>labs watch</c> until a trial fails or a saved file makes the results outdated.</summary>
/// <remarks>It remembers the last failure, so that the student's next attempt at a fix can be tried on the same seed first. A null result
/// means either that no trial failed or that a save interrupted the run. Check <see cref="SourceWatcher.HasChanges"/> to tell
/// which.</remarks>
internal sealed class WatchTrials(WorkerPool pool, SourceWatcher files, WatchReport report, string lab)
{
    // Checking for a save reads the file system, so it is not done after every trial.
    private static readonly TimeSpan FileCheckPeriod = TimeSpan.FromMilliseconds(100);

    // The trial that failed last; null if none has failed, or once its rerun has passed.
    private (string Scenario, ulong Seed)? _last;

    // Counts the trials that neither passed nor failed, for example because a limit stopped them.
    private UncheckedTrials _inconclusive = new();

    /// <summary>The number of inconclusive trials in the last run.</summary>
    public int NotChecked => _inconclusive.Count;

    /// <summary>Decides whether to ignore a trial that didn't pass, such as one that needs optional code that is not written yet.</summary>
    public required Func<Scenario, TrialResult, bool> IsLeftOut { get; init; }

    /// <summary>Called for each trial that is ignored because of <see cref="IsLeftOut"/>.</summary>
    public Action<Scenario, TrialResult>? LeftOut { get; init; }

    /// <summary>Returns the scenario that failed last, if it is among the given scenarios; otherwise null.</summary>
    public Scenario? LastAmong(IEnumerable<Scenario> scenarios) =>
        scenarios.FirstOrDefault(scenario => scenario.Name == _last?.Scenario);

    /// <summary>Reruns the seed that failed last, and then all trials of its scenario. If they pass, the failure is forgotten.</summary>
    /// <param name="last">The scenario that <see cref="LastAmong"/> has returned.</param>
    /// <returns>The first failure; null if there is none, or if a file was saved.</returns>
    public (Scenario Scenario, TrialResult Result)? RunAgain(WorkerJob job, Scenario last, CancellationToken cancel)
    {
        var failure = RunTrials(job, [(last, _last!.Value.Seed), .. Trials(last, last.Trials)], isLong: false, cancel);
        if (failure is null && !files.HasChanges) _last = null;
        return failure;
    }

    /// <summary>Runs the scenarios in order: one trial of each in a quick run, and otherwise as many as in a grade.</summary>
    /// <returns>The first failure; null if there is none, or if a file was saved.</returns>
    public (Scenario Scenario, TrialResult Result)? Run(
        WorkerJob job, IEnumerable<Scenario> scenarios, bool isQuick, CancellationToken cancel) =>
        RunTrials(job, [.. scenarios.SelectMany(scenario => Trials(scenario, isQuick ? 1 : scenario.Trials))], isLong: !isQuick, cancel);

    // isLong only affects the display of progress: piped output gets progress lines only in a long run.
    private (Scenario Scenario, TrialResult Result)? RunTrials(
        WorkerJob job, List<(Scenario Scenario, ulong Seed)> trials, bool isLong, CancellationToken cancel)
    {
        using var progress = report.BeginProgress(trials.Count, isLong);
        if (trials.Count > 0) progress.Show(done: 0, trials[0].Scenario);
        _inconclusive = new UncheckedTrials();
        var sinceFileCheck = Stopwatch.StartNew();
        // RunInOrder is lazy: it runs a few trials in parallel whenever the loop needs more results. So leaving the loop stops the trials.
        var results = pool.RunInOrder(job, trials.Select(trial => new TrialRequest(trial.Scenario.Name, Number: 0, trial.Seed)), cancel);
        foreach (var (index, result) in results.Index())
        {
            var scenario = trials[index].Scenario;
            _inconclusive.Add(scenario, result);
            // MayGoOn is false after a failed trial, and after so many inconclusive ones that the scenario could not pass in a grade.
            if (!_inconclusive.MayGoOn(scenario, result))
            {
                if (!IsLeftOut(scenario, result))
                {
                    _last = (scenario.Name, result.Seed);
                    return (scenario, result);
                }

                LeftOut?.Invoke(scenario, result);
            }

            if (index + 1 < trials.Count) progress.Show(done: index + 1, trials[index + 1].Scenario);
            if (sinceFileCheck.Elapsed < FileCheckPeriod) continue;
            if (files.HasChanges) return null;
            sinceFileCheck.Restart();
        }

        // RunInOrder ends silently if it is canceled, which must not look like a pass.
        cancel.ThrowIfCancellationRequested();
        return null;
    }

    // The seeds depend only on the lab and the scenario, so each save is tested with the same trials.
    private IEnumerable<(Scenario Scenario, ulong Seed)> Trials(Scenario scenario, int count) =>
        Enumerable.Range(0, count).Select(trial => (scenario, Seeds.Derive(Seeds.OfLab(lab), scenario.SeedName, trial)));
}
