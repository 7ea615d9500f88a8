using System.Diagnostics;
using Labs.Grader.Grading;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Runs a lab's tests on one solution, usually one with a deliberate bug (a mutant), and skips the trials that aren't
/// needed.</summary>
/// <remarks>
/// <para>Which trials run depends on the solution:</para>
/// <list type="bullet">
/// <item>A mutant or a correct solution runs all planned trials, unless the plan has a shortcut. With
/// <see cref="MutantPlan.StopsAtDeath"/>, it stops once it has failed a scenario. With <see cref="MutantPlan.Best"/> = 3, each scenario
/// runs its first <see cref="MutantPlan.FirstTrials"/> trials, and then, if any trial has failed, at most the three with the most
/// failed trials continue.</item>
/// <item>A mutant's file may demand a <i>minimum rate</i>, such as "4% of this scenario's trials fail". Neither shortcut stops that
/// scenario before the rate is reached. A mutant that falls short may get extra trials.</item>
/// <item>A <i>stub</i>, a solution that omits a feature, runs only what <see cref="IsNeededForStub"/> selects. It ignores
/// <c>StopsAtDeath</c>.</item>
/// <item>A stub and a <i>vacuous</i> solution ignore <c>Best</c>. They must fail particular scenarios, and a dropped scenario would count
/// as passed.</item>
/// </list>
/// <para>The scenarios are split into shards, each of which runs on one thread. There are no locks: only a shard's own thread may touch the
/// <see cref="ScenarioTrials"/> of its scenarios, until the last shard to finish combines them all. <c>Best</c> compares all scenarios
/// during the run, so <see cref="MutantRunner"/> then passes a single shard; this class doesn't check that.</para>
/// <para>Check a change with <c>MutantsTests</c> and <c>VariantTests</c>.</para>
/// </remarks>
internal sealed class MutantTrials(MutantPlan plan, CompiledMutant mutant, int shards)
{
    private readonly ScenarioTrials[] _scenarios =
        [.. plan.Scenarios.Select(scenario => new ScenarioTrials(scenario, plan.TrialsOf(scenario), mutant))];

    private bool _hasChosenBest;
    private int _shardsDone;

    // Whether the mutant has failed a whole scenario in any shard. An inconclusive scenario doesn't count. With StopsAtDeath, the timing of
    // the threads decides how many more trials the other shards run, but not whether the mutant is caught.
    private volatile bool _isDead;

    private bool MayDropScenarios => !_hasChosenBest && mutant.Demands is null && !mutant.Mutant.IsVacuous;

    /// <summary>Runs the scenarios of one shard. Call it exactly once for each shard.</summary>
    /// <param name="run">Runs one trial on the compiled solution.</param>
    /// <param name="tried">Called for each trial of the original plan, even if the trial is skipped, so that a progress bar reaches its
    /// end.</param>
    /// <returns>The mutant's result if this was the last shard to finish; null otherwise.</returns>
    public MutantResult? Run(int shard, Func<WorkerJob, TrialRequest, TrialResult> run, Action tried)
    {
        ScenarioTrials[] ofShard = [.. _scenarios.Where((progress, index) => ShardOf(progress, index) == shard)];
        foreach (var (progress, number) in InRunOrder(ofShard))
        {
            if (number >= MutantPlan.FirstTrials && plan.Best is { } keepCount && MayDropScenarios) KeepOnlyBest(keepCount);
            if (IsNeeded(progress, number)) RunTrial(progress, number, run);
            tried();
        }

        // Extra trials only measure the minimum rate. So they go only to a scenario that has caught the mutant, but in too few trials.
        foreach (var progress in ofShard.Where(progress => progress.NeedsLargerSample)) RunLargerSample(progress, run);
        return Interlocked.Increment(ref _shardsDone) == shards ? Combine() : null;
    }

    // A stub's sanity checks all go to shard 0. Each depends on the outcomes of the others, which only the same thread may read.
    // This also keeps the number of shards from affecting which of them run.
    private int ShardOf(ScenarioTrials progress, int index) => IsSanityCheck(progress) ? 0 : index % shards;

    // A stub that is simply broken would also lose its points. So some stubs must pass one other scenario of the same part of the lab, as a
    // sanity check. Stub.DemandsIn decides which stubs need this, and lists the candidates in OthersOfPart.
    private bool IsSanityCheck(ScenarioTrials progress) => mutant.Demands?.OthersOfPart.Contains(progress.Scenario.Name) == true;

    // Most mutants fail early in some scenario, so the order is round robin: the first trial of every scenario, then the second, and so on.
    // With StopsAtDeath, the scenario that is known to catch the bug (mutant.ShownIn) runs all its trials first.
    private IEnumerable<(ScenarioTrials Trials, int Number)> InRunOrder(ScenarioTrials[] scenarios) => scenarios
        .SelectMany(progress => Enumerable.Range(0, progress.Planned), (progress, number) => (progress, number))
        .OrderByDescending(next => plan.StopsAtDeath && next.progress.Scenario == mutant.ShownIn)
        .ThenBy(next => next.number);

    private bool IsNeeded(ScenarioTrials progress, int number)
    {
        // KeepOnlyBest drops scenarios. A scenario is given up after too many costly trials, such as those that hit the time limit.
        if (progress.IsDropped || progress.IsGivenUp) return false;
        if (mutant.Demands is { } stub) return IsNeededForStub(stub, progress, number);
        bool canStopEarly = plan.StopsAtDeath && _isDead;
        // A scenario with a minimum rate continues until enough of its trials have failed. Without a rate, FailsTooRarely is false.
        return !canStopEarly || progress.FailsTooRarely;
    }

    // The three cases, in order:
    // 1. The sanity checks run one trial each, until one of them passes.
    // 2. A scenario that tests the omitted feature runs until its points are lost, by a failed or an inconclusive verdict.
    // 3. A scenario of an earlier part of the lab runs one trial. Any other scenario runs none.
    private bool IsNeededForStub(StubDemands stub, ScenarioTrials progress, int number)
    {
        if (IsSanityCheck(progress)) return number == 0 && !_scenarios.Any(other => IsSanityCheck(other) && other.HasPassedTrial);
        if (stub.MustLose.Contains(progress.Scenario.Name)) return !progress.HasLostPoints;
        return number == 0 && stub.MustPass.Contains(progress.Scenario.Name);
    }

    private void RunTrial(ScenarioTrials progress, int number, Func<WorkerJob, TrialRequest, TrialResult> run)
    {
        // The seed doesn't depend on the mutant, so all mutants face the same trials.
        ulong seed = Seeds.Derive(plan.BaseSeed, progress.Scenario.SeedName, number);
        long start = Stopwatch.GetTimestamp();
        // Probing reads a server's state only to explain a failure. It never changes a verdict, so it is turned off.
        var result = run(mutant.Submission.Job, new TrialRequest(progress.Scenario.Name, number, seed) { Probing = Probing.Never });
        progress.Add(number, result, Stopwatch.GetElapsedTime(start));
        // One failed trial need not fail the scenario, which may forgive a few timeouts. VerdictSoFar assumes that the rest will pass.
        if (progress.VerdictSoFar == Verdict.Failed) _isDead = true;
    }

    // Runs extra trials of a scenario that has missed its minimum failure rate, in case that was bad luck.
    private void RunLargerSample(ScenarioTrials progress, Func<WorkerJob, TrialRequest, TrialResult> run)
    {
        int first = progress.Planned;
        // This multiplies Planned, and with it the number of failures that the minimum rate demands.
        progress.PlanLargerSample();
        for (int number = first; number < progress.Planned && IsNeeded(progress, number); number++)
            RunTrial(progress, number, run);
    }

    // Keeps the "count" scenarios with the most failed trials, and the scenario with a minimum rate (FailuresMin > 0). Drops the rest.
    private void KeepOnlyBest(int count)
    {
        _hasChosenBest = true;
        var best = _scenarios.Where(progress => progress.Failures > 0)
            .OrderByDescending(progress => progress.Failures).Take(count).ToHashSet();
        // If no scenario has failed yet, all of them continue.
        if (best.Count == 0) return;
        foreach (var progress in _scenarios) progress.IsDropped = !best.Contains(progress) && progress.FailuresMin == 0;
    }

    private MutantResult Combine()
    {
        // Each scenario gets its verdict as in a student's grade. Commands writes the command lines that replay failed trials.
        var tests = _scenarios.Select(progress => Scoring.Combine(progress.Scenario, progress.Results, mutant.Submission.Commands));
        // The trials in which the suite's own code threw. They are inconclusive, and don't count as catching the bug.
        var exceptions =
            from progress in _scenarios
            from trial in progress.Results
            where trial.Result.UncheckedCause == UncheckedCause.SuiteException
            select (progress.Scenario.Name, trial.Result);
        return new MutantResult(mutant.Mutant, [.. tests], [.. _scenarios.Select(progress => progress.Time)])
        {
            Tallies = _scenarios.ToDictionary(progress => progress.Scenario.Name, progress => progress.Tally),
            SuiteExceptions = [.. exceptions],
            Demands = mutant.Demands,
            FailuresMin = _scenarios.ToDictionary(progress => progress.Scenario.Name, progress => progress.FailuresMin),
        };
    }
}
