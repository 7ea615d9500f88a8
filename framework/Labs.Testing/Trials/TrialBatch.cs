using System.Runtime.ExceptionServices;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs the trials of one scenario in parallel inside the <c>dotnet test</c> process, and stops early once the scenario can't pass
/// and there is enough to report.</summary>
/// <remarks>
/// <para>The work is done in up to three <see cref="TrialRound"/>s: the first trial alone, then the others in parallel, and finally, if a
/// parallel trial ran short of memory or time, the rest one at a time. Each round resumes at the first trial that has no result, and adds
/// its results to the shared <see cref="BatchResults"/>, which decides when to stop.</para>
/// <para>The results must not depend on the number of threads. So trials start in the order of <c>seeds</c>, and the final recount ignores
/// any trial that a single thread would have stopped before.</para>
/// </remarks>
/// <param name="run">Runs the trial of a seed. It is called from several threads at once.</param>
/// <param name="hangLimit">The wall-clock time after which a trial is abandoned and fails as hung.</param>
/// <param name="rule">The rule for the scenario's verdict. No trial is skipped while the scenario can still pass.</param>
internal sealed class TrialBatch(IReadOnlyList<ulong> seeds, Func<ulong, TrialResult> run, TimeSpan hangLimit, VerdictRule rule)
{
    private readonly BatchResults _results = new(seeds.Count, rule);

    /// <summary>Whether a trial ran into a limit of the real machine: it ran out of memory, or it was a stress test that was stopped
    /// because memory or real time was getting short.</summary>
    public static bool HasMetHostLimit(TrialResult result) =>
        result.Run is { Failure.Kind: FailureKind.Memory } or { Search.EarlyEnd: EarlyEnd.HostLimit };

    /// <summary>Runs the trials, and returns their results in order, up to the last trial that was needed.</summary>
    /// <remarks>If a trial throws instead of returning a result, the exception is rethrown here.</remarks>
    public List<TrialResult> Run()
    {
        // Run the first trial alone. An endless loop usually occurs in every trial, and would fill the heap on all threads at once.
        RunRound(threads: 1, endTrial: 1);
        var parallelRound = RunRound(threads: Math.Min(Environment.ProcessorCount, seeds.Count - 1), endTrial: seeds.Count);
        // The threads share one heap, so a trial may have run short of memory only because of another trial. The parallel round then drops
        // that result and stops. Retrying on one thread helps only if no trial has looped, hung or run out of memory (HasEndlessTrial),
        // because such a trial may still hold the memory.
        if (parallelRound.HasDroppedResult && !_results.HasEndlessTrial)
            RunRound(threads: 1, endTrial: seeds.Count);

        if (_results.FirstError is { } error)
            ExceptionDispatchInfo.Throw(error);
        return _results.RecountAll();
    }

    // Runs the remaining trials whose index is below endTrial, and blocks until they have ended or been abandoned.
    private TrialRound RunRound(int threads, int endTrial)
    {
        var round = new TrialRound(seeds, run, _results, threads, endTrial);
        round.Run(hangLimit);
        return round;
    }
}
