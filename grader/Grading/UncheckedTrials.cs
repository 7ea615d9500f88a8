using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Counts unchecked trials for a command that stops at the first failure. It goes on as long as a grade would pass.</summary>
internal sealed class UncheckedTrials
{
    private readonly Dictionary<Scenario, int> _trials = [];
    private readonly Dictionary<Scenario, int> _unchecked = [];

    /// <summary>The number of trials that were not checked.</summary>
    public int Count => _unchecked.Values.Sum();

    /// <summary>Counts a trial.</summary>
    public void Add(Scenario scenario, TrialResult result)
    {
        _trials[scenario] = _trials.GetValueOrDefault(scenario) + 1;
        if (result.Verdict == Verdict.Inconclusive) _unchecked[scenario] = _unchecked.GetValueOrDefault(scenario) + 1;
    }

    /// <summary>Whether the command goes on after a trial that was counted.</summary>
    public bool MayGoOn(Scenario scenario, TrialResult result) => result.Verdict != Verdict.Failed
        && _unchecked.GetValueOrDefault(scenario) <= scenario.UncheckedMax(Math.Max(scenario.Trials, _trials[scenario]));
}
