using System.Collections.Concurrent;
using Labs.Grader.Grading;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Runs a suite on several mutants at a time.</summary>
/// <remarks>The mutants share workers, because starting one takes as long as many trials.</remarks>
internal sealed class MutantRunner(Lab lab, MutantPlan plan, int jobs, WorkerLimits limits)
{
    /// <summary>Runs the suite on all mutants.</summary>
    /// <param name="reference">The reference solution, which must pass the trials that kill mutants; null for variants.</param>
    /// <param name="tried">Called for each finished trial, from any thread.</param>
    /// <param name="finished">Called for each finished mutant, in any order and from any thread.</param>
    /// <returns>The results, in the order of the mutants.</returns>
    public MutantResult[] Run(
        IReadOnlyList<CompiledMutant> mutants,
        WorkerJob? reference,
        Action tried,
        Action<int, MutantResult> finished,
        CancellationToken cancel)
    {
        // If there are fewer mutants than processors, the scenarios of each are divided, so that no processor is idle.
        int shards = mutants.Count < jobs && plan.Best is null ? jobs : 1;
        var open = mutants.Select(mutant => new MutantTrials(plan, mutant, shards)).ToArray();
        // A mutant that runs until it dies usually needs only a few trials.
        int trials = (plan.StopsAtDeath ? MutantPlan.FirstTrials : plan.TrialsOfAll) * mutants.Count;
        using var pool = new WorkerPool(jobs, limits, ExpectedWork.IsLong(lab, trials));
        var results = new MutantResult[mutants.Count];
        var referenceRuns = new ConcurrentDictionary<(string Scenario, ulong Seed), TrialResult>();
        Threads.ForEach(Enumerable.Range(0, mutants.Count * shards), jobs, Work, cancel);
        return results;

        void Work(int number, int workerIndex, CancellationToken stop)
        {
            var (mutant, shard) = Math.DivRem(number, shards);
            var result = open[mutant].Run(shard, (job, request) => pool.RunWithRetry(workerIndex, job, request, stop), tried);
            if (result is null) return;
            results[mutant] = result with { ReferenceFailures = ReferenceFailures(result, workerIndex, stop) };
            finished(mutant, results[mutant]);
        }

        // Runs the reference on the first failed trial of each scenario that has killed a mutant.
        Dictionary<string, TrialResult> ReferenceFailures(MutantResult result, int workerIndex, CancellationToken stop)
        {
            Dictionary<string, TrialResult> failures = [];
            if (reference is null) return failures;
            foreach (var test in result.Killers)
            {
                var request = new TrialRequest(test.Name, 0, test.Failures[0].Seed);
                var run = referenceRuns.GetOrAdd((test.Name, request.Seed), _ => pool.RunWithRetry(workerIndex, reference, request, stop));
                if (run.Verdict == Verdict.Failed) failures.Add(test.Name, run);
            }

            return failures;
        }
    }
}

/// <summary>The trials that each mutant gets.</summary>
/// <param name="Scenarios">The scenarios, in the suite's order.</param>
/// <param name="Trials">The number of trials of each scenario; null for the number in <c>lab.json</c>.</param>
/// <param name="StopsAtDeath">Whether to stop the trials of a mutant as soon as it loses points. Its other figures are meaningless
/// then.</param>
/// <param name="Best">The number of scenarios to continue after <see cref="FirstTrials"/> trials, those with the most failures first; null
/// for all.</param>
internal sealed record MutantPlan(IReadOnlyList<Scenario> Scenarios, ulong BaseSeed, int? Trials, bool StopsAtDeath, int? Best)
{
    /// <summary>The number of trials of each scenario before only the best ones continue.</summary>
    public const int FirstTrials = 20;

    /// <summary>The maximum number of trials for one mutant.</summary>
    public int TrialsOfAll => Scenarios.Sum(TrialsOf);

    public int TrialsOf(Scenario scenario) => scenario.Plan is not null ? 1 : Trials ?? scenario.Trials;
}
