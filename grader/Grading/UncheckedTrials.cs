using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Decides whether a command that stops at the first failure, such as <c>watch</c>, may go on after an <i>unchecked</i>
/// trial.</summary>
/// <remarks>An unchecked trial has neither passed nor failed (<see cref="Verdict.Inconclusive"/>), for example because a limit stopped it.
/// A grade tolerates a few in some scenarios, so stopping at the first would be a false alarm. This class counts each scenario's results,
/// and lets the command go on as long as the scenario could still pass in a grade.</remarks>
internal sealed class UncheckedTrials
{
    private readonly Dictionary<Scenario, TrialTally> _tallies = [];

    /// <summary>The number of unchecked trials so far, in all scenarios.</summary>
    public int Count => (int)_tallies.Values.Sum(tally => tally.NotChecked);

    public void Add(Scenario scenario, TrialResult result)
    {
        // A failure normally ends the command. If the command goes on, it has chosen to ignore the failure, as with code that is not
        // written yet, so the failure must not count against later trials.
        if (result.Verdict != Verdict.Failed) _tallies[scenario] = _tallies.GetValueOrDefault(scenario, TrialTally.Empty).Add(result);
    }

    /// <summary>Whether the command may go on after a trial, which must have been passed to <see cref="Add"/> first.</summary>
    public bool MayGoOn(Scenario scenario, TrialResult result)
    {
        if (result.Verdict != Verdict.Inconclusive) return result.Verdict == Verdict.Passed;
        var tally = _tallies[scenario];
        // Judge the best case: the scenario gets as many trials as in a grade, and all remaining ones pass. OfDebugging tolerates as many
        // unchecked trials as a grade does, but no failures.
        long leftInGrade = Math.Max(0, scenario.Trials - tally.Count);
        return VerdictRule.OfDebugging(scenario).Judge(tally, leftInGrade) == Verdict.Passed;
    }
}
