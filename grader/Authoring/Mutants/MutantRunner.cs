using System.Collections.Concurrent;
using Labs.Grader.Grading;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Runs a lab's suite on many mutants (solutions with a deliberate bug) in parallel, to see which scenarios detect (<i>kill</i>)
/// each mutant.</summary>
/// <remarks>
/// <para>Trials run in worker processes. Starting a worker takes as long as many trials, so all mutants share one pool, in which each
/// thread uses its own worker. A thread usually takes a whole mutant, and <see cref="MutantTrials"/> decides which trials to run.</para>
/// <para>A failed trial proves nothing if correct code fails it, too. So each kill is double-checked on the reference solution.</para>
/// </remarks>
/// <param name="jobs">The number of threads, and so of trials that run at the same time.</param>
/// <param name="limits">The time and memory at which a worker is stopped.</param>
internal sealed class MutantRunner(Lab lab, MutantPlan plan, int jobs, WorkerLimits limits)
{
    /// <summary>Runs the suite on all mutants.</summary>
    /// <param name="reference">The compiled reference solution; null to skip the double check, as for correct solutions.</param>
    /// <param name="tried">Called for each planned trial that has run or was skipped, from any thread.</param>
    /// <param name="finished">Called with the index and result of each mutant, in any order and from any thread.</param>
    /// <returns>The results, in the order of the mutants.</returns>
    public MutantResult[] Run(
        IReadOnlyList<CompiledMutant> mutants,
        WorkerJob? reference,
        Action tried,
        Action<int, MutantResult> finished,
        CancellationToken cancel)
    {
        // A shard is a subset of one mutant's scenarios, and runs on one thread. With fewer mutants than threads, each mutant is split into
        // several shards, so that no thread is idle. But plan.Best compares all scenarios of a mutant during the run, and so needs a single
        // shard.
        int shards = mutants.Count < jobs && plan.Best is null ? jobs : 1;
        var mutantTrials = mutants.Select(mutant => new MutantTrials(plan, mutant, shards)).ToArray();
        // This estimate only chooses the kind of worker: a long run gets workers that start more slowly, but run each trial faster. A
        // mutant that runs only until it is killed usually needs few trials.
        int expectedTrials = (plan.StopsAtDeath ? MutantPlan.FirstTrials : plan.TrialsOfAll) * mutants.Count;
        using var pool = new WorkerPool(jobs, limits, WorkerWarmUp.PaysOff(lab, expectedTrials));
        var results = new MutantResult[mutants.Count];
        // All mutants get the same seeds, so several may fail the same trial. The cache saves repeating that trial on the reference.
        var referenceRuns = new ConcurrentDictionary<(string Scenario, ulong Seed), TrialResult>();
        // ForEach passes each call the index of its thread, which selects that thread's worker.
        Threads.ForEach(Enumerable.Range(0, mutants.Count * shards), jobs, RunShard, cancel);
        return results;

        void RunShard(int workItem, int workerIndex, CancellationToken stop)
        {
            var (mutant, shard) = Math.DivRem(workItem, shards);
            var result = mutantTrials[mutant].Run(shard, (job, request) => pool.RunWithRetry(workerIndex, job, request, stop), tried);
            // Only the last of a mutant's shards to finish gets a result, which covers all the shards.
            if (result is null) return;
            results[mutant] = result with { ReferenceFailures = CheckOnReference(result, workerIndex, stop) };
            finished(mutant, results[mutant]);
        }

        // Runs the reference on the first failed trial of each scenario that has killed the mutant, and returns the runs that fail.
        Dictionary<string, TrialResult> CheckOnReference(MutantResult result, int workerIndex, CancellationToken stop)
        {
            Dictionary<string, TrialResult> failures = [];
            if (reference is null) return failures;
            foreach (var test in result.Killers)
            {
                // The seed determines the run. The trial's number has no effect on it.
                var request = new TrialRequest(test.Name, Number: 0, test.Failures[0].Seed);
                var run = referenceRuns.GetOrAdd((test.Name, request.Seed), _ => pool.RunWithRetry(workerIndex, reference, request, stop));
                if (run.Verdict == Verdict.Failed) failures.Add(test.Name, run);
            }

            return failures;
        }
    }
}

/// <summary>Says which trials to run on each mutant, and when to stop early.</summary>
/// <param name="Scenarios">The scenarios, in the suite's order.</param>
/// <param name="Trials">The number of trials of each scenario; null for the number in <c>lab.json</c>.</param>
/// <param name="StopsAtDeath">Whether to stop a mutant's trials as soon as it has failed a scenario. Its failure rates are meaningless
/// then.</param>
/// <param name="Best">If not null, only this many scenarios continue after the first <see cref="FirstTrials"/> trials: those in which the
/// mutant has failed most often.</param>
internal sealed record MutantPlan(IReadOnlyList<Scenario> Scenarios, ulong BaseSeed, int? Trials, bool StopsAtDeath, int? Best)
{
    /// <summary>The number of trials that each scenario runs before <see cref="Best"/> applies.</summary>
    public const int FirstTrials = 20;

    /// <summary>The number of planned trials for one mutant, over all scenarios.</summary>
    public int TrialsOfAll => Scenarios.Sum(TrialsOf);

    /// <summary>Returns a scenario's number of planned trials.</summary>
    /// <remarks><see cref="Scenario.Plan"/> is unrelated to this record. It is a saved list of steps, which is replayed as the scenario's
    /// only trial.</remarks>
    public int TrialsOf(Scenario scenario) => scenario.Plan is not null ? 1 : Trials ?? scenario.Trials;
}
