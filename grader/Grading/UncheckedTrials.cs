using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Counts unchecked trials for a command that stops at the first failure. It goes on as long as a grade would pass.</summary>
internal sealed class UncheckedTrials
{
    private readonly Dictionary<Scenario, TrialTally> _tallies = [];

    public int Count => (int)_tallies.Values.Sum(tally => tally.NotChecked);

    public void Add(Scenario scenario, TrialResult result)
    {
        // If the command goes on after a failure, it has chosen to ignore it, as with code that is not written yet.
        if (result.Verdict != Verdict.Failed) _tallies[scenario] = _tallies.GetValueOrDefault(scenario, TrialTally.Empty).Add(result);
    }

    /// <summary>Whether the command goes on after a trial that was counted.</summary>
    public bool MayGoOn(Scenario scenario, TrialResult result)
    {
        if (result.Verdict != Verdict.Inconclusive) return result.Verdict == Verdict.Passed;
        var tally = _tallies[scenario];
        long leftInGrade = Math.Max(0, scenario.Trials - tally.Count);
        return VerdictRule.OfDebugging(scenario).Judge(tally, leftInGrade) == Verdict.Passed;
    }
}
