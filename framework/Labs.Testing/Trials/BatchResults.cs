using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Collects the results of a <see cref="TrialBatch"/>, and says when it has enough. It is not thread-safe.</summary>
/// <remarks>Results are counted as they arrive, in any order. A recount takes them in the order of their seeds, and ignores those that
/// follow the last needed one.</remarks>
internal sealed class BatchResults(int trialCount, VerdictRule rule)
{
    // This many trials that did not pass are enough for a report.
    private const int BadMax = 3;

    // By the index of the seed; null if the trial has no result yet.
    private readonly TrialResult?[] _results = new TrialResult?[trialCount];
    private TrialTally _tally = TrialTally.Empty;

    public bool HasEndlessTrial { get; private set; }

    /// <summary>The first exception that was thrown in place of a result.</summary>
    public Exception? FirstError { get; set; }

    public void Add(int trial, TrialResult result)
    {
        _results[trial] = result;
        Count(result);
    }

    /// <summary>Whether there is enough to report, and the scenario can't pass even if all other trials do.</summary>
    public bool HasEnough()
    {
        bool hasSeenEnough = HasEndlessTrial || _tally.Failed + _tally.NotChecked >= BadMax;
        return hasSeenEnough && rule.Judge(_tally, trialCount - _tally.Count) != Verdict.Passed;
    }

    /// <summary>Counts only the results before the first missing one, and returns the index of the trial with which to continue.</summary>
    public int RecountUntilGap() => Recount(_results.TakeWhile(result => result is not null)).Count;

    /// <summary>Returns the results that were needed.</summary>
    public List<TrialResult> RecountAll() => Recount(_results);

    private List<TrialResult> Recount(IEnumerable<TrialResult?> results)
    {
        List<TrialResult> needed = [];
        _tally = TrialTally.Empty;
        HasEndlessTrial = false;
        foreach (var result in results.OfType<TrialResult>())
        {
            if (HasEnough())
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
