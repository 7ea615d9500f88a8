using Labs.Grader.Grading;

namespace Labs.Grader.Authoring;

/// <summary>Runs a suite on several mutants at a time.</summary>
/// <remarks>The mutants share workers, because starting one takes as long as many trials.</remarks>
/// <param name="plan">The trials of each mutant.</param>
/// <param name="jobs">The number of trials that run at the same time.</param>
/// <param name="limits">The limits at which the host ends a trial.</param>
internal sealed class MutantRunner(MutantPlan plan, int jobs, WorkerLimits limits)
{
    /// <summary>Runs the suite on all mutants.</summary>
    /// <param name="mutants">The compiled mutants.</param>
    /// <param name="tried">Called for each finished trial, from any thread.</param>
    /// <param name="finished">Called for each finished mutant, in any order and from any thread.</param>
    /// <param name="cancel">Cancels the run.</param>
    public void Run(
        IReadOnlyList<CompiledMutant> mutants, Action tried, Action<int, MutantResult> finished, CancellationToken cancel)
    {
        // If there are fewer mutants than processors, the scenarios of each are divided, so that no processor is idle.
        int shares = mutants.Count < jobs && plan.Best is null ? jobs : 1;
        var open = mutants.Select(mutant => new MutantTrials(plan, mutant, shares)).ToArray();
        // A mutant that runs until it dies usually needs only a few trials.
        int trials = (plan.StopsAtDeath ? MutantPlan.FirstTrials : plan.TrialsOfAll) * mutants.Count;
        using var pool = new WorkerPool(jobs, limits, trials);
        Threads.ForEach(Enumerable.Range(0, mutants.Count * shares), jobs, Work, cancel);

        void Work(int number, int place, CancellationToken stop)
        {
            var (mutant, share) = Math.DivRem(number, shares);
            var result = open[mutant].Run(share, (job, order) => pool.RunWithRetry(place, job, order, stop), tried);
            if (result is not null) finished(mutant, result);
        }
    }
}
