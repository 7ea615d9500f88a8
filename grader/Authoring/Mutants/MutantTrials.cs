using System.Diagnostics;
using Labs.Grader.Grading;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The trials of one mutant, variant or stub. Its scenarios are divided into shards, for several workers.</summary>
/// <remarks>A shard's thread alone touches the <see cref="ScenarioTrials"/> of its scenarios, and the last one to end combines them all.
/// A plan that keeps only its best scenarios compares them, so it must have a single shard.</remarks>
internal sealed class MutantTrials(MutantPlan plan, CompiledMutant mutant, int shards)
{
    private readonly ScenarioTrials[] _scenarios =
        [.. plan.Scenarios.Select(scenario => new ScenarioTrials(scenario, plan.TrialsOf(scenario), mutant))];

    private bool _hasChosenBest;
    private int _shardsDone;

    // Whether any shard has found a scenario that the mutant fails. An inconclusive one doesn't count.
    private volatile bool _isDead;

    /// <summary>Runs the scenarios of one shard.</summary>
    /// <returns>The mutant's result if this was the last shard to end; null otherwise.</returns>
    public MutantResult? Run(int shard, Func<WorkerJob, TrialRequest, TrialResult> run, Action tried)
    {
        ScenarioTrials[] ofShard = [.. _scenarios.Where((trials, index) => ShardOf(trials, index) == shard)];
        foreach (var (trials, number) in InOrder(ofShard))
        {
            if (number >= MutantPlan.FirstTrials && plan.Best is { } best && !_hasChosenBest) KeepOnlyBest(best);
            if (IsNeeded(trials, number)) RunTrial(trials, number, run);
            tried();
        }

        foreach (var trials in ofShard.Where(trials => trials.NeedsLargerSample)) RunLargerSample(trials, run);
        return Interlocked.Increment(ref _shardsDone) == shards ? Combine() : null;
    }

    // A stub tries the other scenarios of its part only until it passes one. Which of them run must not depend on the number of shards.
    private int ShardOf(ScenarioTrials trials, int index) => IsOtherOfPart(trials) ? 0 : index % shards;

    private bool IsOtherOfPart(ScenarioTrials trials) => mutant.Demands?.OthersOfPart.Contains(trials.Scenario.Name) == true;

    // One trial of each scenario, then the second of each, because most mutants fail early in some scenario. If only the first failure
    // matters, all trials of the scenario that is known to show the bug come before them.
    private IEnumerable<(ScenarioTrials Trials, int Number)> InOrder(ScenarioTrials[] scenarios) => scenarios
        .SelectMany(trials => Enumerable.Range(0, trials.Planned), (trials, number) => (trials, number))
        .OrderByDescending(next => plan.StopsAtDeath && next.trials.Scenario == mutant.ShownIn)
        .ThenBy(next => next.number);

    private bool IsNeeded(ScenarioTrials trials, int number)
    {
        if (trials.IsDropped || trials.IsGivenUp) return false;
        if (mutant.Demands is { } stub) return IsNeededForStub(stub, trials, number);
        bool isDecided = plan.StopsAtDeath && _isDead;
        return !isDecided || trials.FailsTooRarely;
    }

    // A scenario that a stub must lose runs until it is lost. Of those that it should pass, only the first trial runs.
    private bool IsNeededForStub(StubDemands stub, ScenarioTrials trials, int number)
    {
        if (IsOtherOfPart(trials)) return number == 0 && !_scenarios.Any(other => IsOtherOfPart(other) && other.HasPassedTrial);
        if (stub.MustLose.Contains(trials.Scenario.Name)) return !trials.HasLostPoints;
        return number == 0 && stub.MustPass.Contains(trials.Scenario.Name);
    }

    private void RunTrial(ScenarioTrials trials, int number, Func<WorkerJob, TrialRequest, TrialResult> run)
    {
        ulong seed = Seeds.Derive(plan.BaseSeed, trials.Scenario.SeedName, number);
        long start = Stopwatch.GetTimestamp();
        var result = run(mutant.Submission.Job, new TrialRequest(trials.Scenario.Name, number, seed) { Probing = Probing.Never });
        trials.Add(number, result, Stopwatch.GetElapsedTime(start));
        if (trials.VerdictSoFar == Verdict.Failed) _isDead = true;
    }

    private void RunLargerSample(ScenarioTrials trials, Func<WorkerJob, TrialRequest, TrialResult> run)
    {
        int first = trials.Planned;
        trials.PlanLargerSample();
        for (int number = first; number < trials.Planned && IsNeeded(trials, number); number++) RunTrial(trials, number, run);
    }

    // The scenarios with the most failures continue, and so does one that has a minimum failure rate.
    private void KeepOnlyBest(int count)
    {
        _hasChosenBest = true;
        var best = _scenarios.Where(trials => trials.Failures > 0).OrderByDescending(trials => trials.Failures).Take(count).ToHashSet();
        // If no scenario has failed yet, all of them continue.
        if (best.Count == 0) return;
        foreach (var trials in _scenarios) trials.IsDropped = !best.Contains(trials) && trials.FailuresMin == 0;
    }

    private MutantResult Combine()
    {
        var tests = _scenarios.Select(trials => Scoring.Combine(trials.Scenario, trials.Results, mutant.Submission.Replay));
        var exceptions =
            from trials in _scenarios
            from trial in trials.Results
            where trial.Result.UncheckedCause == UncheckedCause.SuiteException
            select (trials.Scenario.Name, trial.Result);
        return new MutantResult(mutant.Mutant, [.. tests], [.. _scenarios.Select(trials => trials.Time)])
        {
            Tallies = _scenarios.ToDictionary(trials => trials.Scenario.Name, trials => trials.Tally),
            SuiteExceptions = [.. exceptions],
            Demands = mutant.Demands,
            FailuresMin = _scenarios.ToDictionary(trials => trials.Scenario.Name, trials => trials.FailuresMin),
        };
    }
}
