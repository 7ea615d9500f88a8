using System.Diagnostics;
using Labs.Grader.Grading;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Runs a lab's scenarios on one mutant (a solution with a deliberate bug), and skips the trials that aren't needed.</summary>
/// <remarks>
/// <para>The plan gives each scenario's number of trials. To save time, it can stop at the first scenario that the mutant fails
/// (<see cref="MutantPlan.StopsAtDeath"/>), or continue only the scenarios that fail most often (<see cref="MutantPlan.Best"/>). But a
/// mutant's file may demand a <i>minimum failure rate</i> in one scenario, and neither shortcut stops that scenario before the rate is
/// reached.</para>
/// <para>The solution may also be a correct one, or a <i>stub</i>, which omits a feature of one part of the lab. Only a stub has
/// <see cref="CompiledMutant.Demands"/>, which list the scenarios that it must fail and pass, and so decide which trials run.</para>
/// <para>The scenarios are split into shards, each of which runs on one thread. There are no locks: only a shard's own thread may touch the
/// <see cref="ScenarioTrials"/> of its scenarios, until the last shard to finish combines them all. <see cref="MutantPlan.Best"/> compares
/// all scenarios during the run, so it requires a single shard.</para>
/// </remarks>
internal sealed class MutantTrials(MutantPlan plan, CompiledMutant mutant, int shards)
{
    private readonly ScenarioTrials[] _scenarios =
        [.. plan.Scenarios.Select(scenario => new ScenarioTrials(scenario, plan.TrialsOf(scenario), mutant))];

    private bool _hasChosenBest;
    private int _shardsDone;

    // Whether any shard has found a scenario that the mutant fails. An inconclusive scenario doesn't count.
    private volatile bool _isDead;

    /// <summary>Runs the scenarios of one shard. Call it exactly once for each shard.</summary>
    /// <param name="run">Runs one trial on the compiled solution.</param>
    /// <param name="tried">Called for each trial of the original plan, even if the trial is skipped, so that a progress bar reaches its
    /// end.</param>
    /// <returns>The mutant's result if this was the last shard to finish; null otherwise.</returns>
    public MutantResult? Run(int shard, Func<WorkerJob, TrialRequest, TrialResult> run, Action tried)
    {
        ScenarioTrials[] ofShard = [.. _scenarios.Where((trials, index) => ShardOf(trials, index) == shard)];
        foreach (var (trials, number) in InRunOrder(ofShard))
        {
            if (number >= MutantPlan.FirstTrials && plan.Best is { } best && !_hasChosenBest) KeepOnlyBest(best);
            if (IsNeeded(trials, number)) RunTrial(trials, number, run);
            tried();
        }

        // NeedsLargerSample: the mutant has lost the scenario's points, but has failed less often than its minimum rate demands.
        foreach (var trials in ofShard.Where(trials => trials.NeedsLargerSample)) RunLargerSample(trials, run);
        return Interlocked.Increment(ref _shardsDone) == shards ? Combine() : null;
    }

    // A stub must show that it isn't simply broken. Unless it has other evidence of that, it tries OthersOfPart, further scenarios of its
    // own part, until it passes one. These all go to shard 0, so that the number of shards doesn't affect which of them run.
    private int ShardOf(ScenarioTrials trials, int index) => IsOtherOfPart(trials) ? 0 : index % shards;

    private bool IsOtherOfPart(ScenarioTrials trials) => mutant.Demands?.OthersOfPart.Contains(trials.Scenario.Name) == true;

    // Most mutants fail early in some scenario, so the order is round robin: the first trial of every scenario, then the second, and so on.
    // With StopsAtDeath, all trials of ShownIn come first, because that scenario is known to catch the bug.
    private IEnumerable<(ScenarioTrials Trials, int Number)> InRunOrder(ScenarioTrials[] scenarios) => scenarios
        .SelectMany(trials => Enumerable.Range(0, trials.Planned), (trials, number) => (trials, number))
        .OrderByDescending(next => plan.StopsAtDeath && next.trials.Scenario == mutant.ShownIn)
        .ThenBy(next => next.number);

    private bool IsNeeded(ScenarioTrials trials, int number)
    {
        // KeepOnlyBest drops scenarios. A scenario is given up after too many costly trials, such as those that hit the time limit.
        if (trials.IsDropped || trials.IsGivenUp) return false;
        if (mutant.Demands is { } stub) return IsNeededForStub(stub, trials, number);
        bool canStopEarly = plan.StopsAtDeath && _isDead;
        // Even after the mutant has failed a scenario, a scenario with a minimum failure rate continues until it has enough failures.
        return !canStopEarly || trials.FailsTooRarely;
    }

    // A scenario in MustLose runs until its points are lost. MustPass has the scenarios of the lab's earlier parts, each of which runs only
    // its first trial.
    private bool IsNeededForStub(StubDemands stub, ScenarioTrials trials, int number)
    {
        if (IsOtherOfPart(trials)) return number == 0 && !_scenarios.Any(other => IsOtherOfPart(other) && other.HasPassedTrial);
        if (stub.MustLose.Contains(trials.Scenario.Name)) return !trials.HasLostPoints;
        return number == 0 && stub.MustPass.Contains(trials.Scenario.Name);
    }

    private void RunTrial(ScenarioTrials trials, int number, Func<WorkerJob, TrialRequest, TrialResult> run)
    {
        // The seed doesn't depend on the mutant, so all mutants face the same trials.
        ulong seed = Seeds.Derive(plan.BaseSeed, trials.Scenario.SeedName, number);
        long start = Stopwatch.GetTimestamp();
        // Probing reads a server's state only to explain a failure. It never changes a verdict, so it is turned off.
        var result = run(mutant.Submission.Job, new TrialRequest(trials.Scenario.Name, number, seed) { Probing = Probing.Never });
        trials.Add(number, result, Stopwatch.GetElapsedTime(start));
        // A scenario may forgive a few failed trials. VerdictSoFar is the verdict that it gets if all remaining trials pass.
        if (trials.VerdictSoFar == Verdict.Failed) _isDead = true;
    }

    // Runs extra trials of a scenario that has missed its minimum failure rate, in case that was bad luck.
    private void RunLargerSample(ScenarioTrials trials, Func<WorkerJob, TrialRequest, TrialResult> run)
    {
        int first = trials.Planned;
        // This multiplies Planned, and with it the number of failures that the minimum rate demands.
        trials.PlanLargerSample();
        for (int number = first; number < trials.Planned && IsNeeded(trials, number); number++) RunTrial(trials, number, run);
    }

    // Drops all scenarios except those with the most failures so far, and the scenario with a minimum failure rate, if there is one.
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
        // Each scenario gets its verdict as in a student's grade. Commands writes the command lines that replay failed trials.
        var tests = _scenarios.Select(trials => Scoring.Combine(trials.Scenario, trials.Results, mutant.Submission.Commands));
        // The trials in which the suite's own code threw. They are inconclusive, and don't count as catching the bug.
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
