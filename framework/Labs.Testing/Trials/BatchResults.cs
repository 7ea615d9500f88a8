using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Collects the results of one scenario's trials for a <see cref="TrialBatch"/>, and decides when the remaining trials can be
/// skipped.</summary>
/// <remarks>
/// <para>Trials run in parallel and finish in any order, but the reported results must not depend on that order. So the running tally is
/// used only to stop early. A <i>recount</i> then goes through the results in the order of the trials, and ignores those that a single
/// thread would never have run.</para>
/// <para>This class is not thread-safe.</para>
/// </remarks>
internal sealed class BatchResults(int trialCount, VerdictRule rule)
{
    // This many failed or inconclusive (NotChecked) trials are enough for a report.
    private const int NotPassedForReport = 3;

    // Indexed by trial. An entry is null while its trial has no result.
    private readonly TrialResult?[] _results = new TrialResult?[trialCount];
    private TrialTally _tally = TrialTally.Empty;

    /// <summary>Whether a counted trial has looped, hung or run out of memory. Such trials are expensive, so one is enough for a
    /// report.</summary>
    public bool HasEndlessTrial { get; private set; }

    /// <summary>The first exception that a trial threw instead of returning a result, or null.</summary>
    public Exception? FirstError { get; set; }

    public void Add(int trial, TrialResult result)
    {
        _results[trial] = result;
        Count(result);
    }

    /// <summary>Whether to stop: there is enough to report, and the scenario can't pass even if all remaining trials do.</summary>
    public bool CanStopEarly()
    {
        bool hasSeenEnough = HasEndlessTrial || _tally.Failed + _tally.NotChecked >= NotPassedForReport;
        // The rule may tolerate a few trials that don't pass. Judge assumes that the remaining trials pass, and so gives the best case.
        return hasSeenEnough && rule.Judge(_tally, trialCount - _tally.Count) != Verdict.Passed;
    }

    /// <summary>Recounts the results before the first missing one, and returns the index of the trial with which to resume.</summary>
    /// <remarks>Later results leave the tally, because their trials will be run and added again.</remarks>
    public int RecountUntilGap() => Recount(_results.TakeWhile(result => result is not null)).Count;

    /// <summary>Returns the final results in the order of the trials, up to the one that made <see cref="CanStopEarly"/> true, if any
    /// did.</summary>
    public List<TrialResult> RecountAll() => Recount(_results);

    private List<TrialResult> Recount(IEnumerable<TrialResult?> results)
    {
        List<TrialResult> needed = [];
        _tally = TrialTally.Empty;
        HasEndlessTrial = false;
        foreach (var result in results.OfType<TrialResult>())
        {
            if (CanStopEarly())
                break;
            needed.Add(result);
            Count(result);
        }

        return needed;
    }

    private void Count(TrialResult result)
    {
        _tally = _tally.Add(result);
        HasEndlessTrial |= result.Run.Failure?.Kind is FailureKind.BusyLoop or FailureKind.Hang or FailureKind.Memory;
    }
}
