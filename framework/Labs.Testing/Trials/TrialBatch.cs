using System.Runtime.ExceptionServices;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs the trials of one scenario in parallel inside the <c>dotnet test</c> process, and stops early once the scenario can't pass
/// and there is enough to report.</summary>
/// <remarks>
/// <para>The work is done in up to three <see cref="TrialRound"/>s: the first trial alone, then the others in parallel, and finally, if a
/// parallel trial ran short of memory or time, the rest one at a time. <see cref="BatchResults"/> decides when to stop.</para>
/// <para>The results must not depend on the number of threads. Trials start in the order of their seeds, so every trial before the last one
/// that counts has run. The results of later trials are ignored.</para>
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
        var parallelRound = RunRound(Math.Min(Environment.ProcessorCount, seeds.Count - 1), seeds.Count);
        // The threads share one heap, so a trial may have run short of memory only because of another trial. The parallel round drops such
        // a result and stops, and the rest is run on one thread. But not after an endless trial, which may still hold the memory.
        if (parallelRound.HasDroppedResult && !_results.HasEndlessTrial)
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
