using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Something that a trial has shown, but that costs no points.</summary>
/// <param name="IsOfProbe">Whether it is a wrong state in the student's probe, and not a broken rule that only gives advice.</param>
internal sealed record Advice(Scenario Scenario, ulong Seed, Violation Finding, bool IsOfProbe)
{
    /// <summary>Returns the wrong state of a trial that has passed; null if it has none.</summary>
    public static Violation? StateIn(TrialResult trial) =>
        trial is { Verdict: Verdict.Passed, Run.Explanation: { } state } ? ReasonWords.Of(state.Violation, trial) : null;

    /// <summary>Returns the rule of advice that a trial has broken; null if it has broken none.</summary>
    public static Violation? RuleIn(TrialResult trial) => trial.Run.Advice is { } broken ? ReasonWords.Of(broken, trial) : null;

    /// <summary>Lists the wrong states and the broken rules in some trials of a scenario.</summary>
    public static IEnumerable<Advice> In(Scenario scenario, IEnumerable<TrialResult> trials)
    {
        foreach (var trial in trials)
        {
            if (StateIn(trial) is { } state)
                yield return new Advice(scenario, trial.Seed, state, IsOfProbe: true);
            if (RuleIn(trial) is { } broken)
                yield return new Advice(scenario, trial.Seed, broken, IsOfProbe: false);
        }
    }
}
