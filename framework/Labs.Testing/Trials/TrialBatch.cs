using System.Runtime.ExceptionServices;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs trials on several threads, in order, until too many have failed, or one never ends.</summary>
/// <remarks>The result doesn't depend on the number of threads. Trials start in order, so all trials before the last one that counts have
/// run, and later ones are ignored.</remarks>
/// <param name="hangLimit">The wall-clock time after which a trial is abandoned.</param>
/// <param name="rule">The rule for the verdict. No trial is skipped while the scenario can still pass.</param>
internal sealed class TrialBatch(IReadOnlyList<ulong> seeds, Func<ulong, TrialResult> run, TimeSpan hangLimit, VerdictRule rule)
{
    private readonly BatchResults _results = new(seeds.Count, rule);

    /// <summary>Whether a trial was ended for lack of memory, or a large one for lack of memory or time.</summary>
    public static bool HasMetHostLimit(TrialResult result) =>
        result.Run is { Failure.Kind: FailureKind.Memory } or { Search.EarlyEnd: EarlyEnd.HostLimit };

    /// <summary>Runs the trials, and returns their results in order, up to the last trial that was needed.</summary>
    public List<TrialResult> Run()
    {
        // Most endless loops are in every trial, and would fill the heap on all threads at once.
        RunRound(threads: 1, endTrial: 1);
        var parallel = RunRound(Math.Min(Environment.ProcessorCount, seeds.Count - 1), seeds.Count);
        // The threads share one heap, so a trial may have lacked the memory that another one took. An endless one may still hold it.
        if (parallel.HasDroppedResult && !_results.HasEndlessTrial)
            RunRound(threads: 1, seeds.Count);

        if (_results.FirstError is { } error)
            ExceptionDispatchInfo.Throw(error);
        return _results.RecountAll();
    }

    private TrialRound RunRound(int threads, int endTrial)
    {
        var round = new TrialRound(seeds, run, _results, threads, endTrial);
        round.Run(hangLimit);
        return round;
    }
}
