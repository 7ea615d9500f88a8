using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A problem that a trial has revealed, and that the student is told about although it costs no points.</summary>
/// <remarks>Advice has two sources. A <i>probe</i>, the optional interface through which a student's server exposes its state, may show a
/// wrong state in a trial that still passes. Or the trial may break a rule that the lab declares as advisory.</remarks>
/// <param name="Finding">What was seen.</param>
/// <param name="IsOfProbe">True for a wrong state that a probe showed; false for a broken advisory rule.</param>
internal sealed record Advice(Scenario Scenario, ulong Seed, Violation Finding, bool IsOfProbe)
{
    /// <summary>Returns the first wrong state that a probe showed in a passed trial, worded for a report; otherwise null.</summary>
    /// <remarks>In a failed trial, the wrong state is instead part of the failure's reason.</remarks>
    public static Violation? FindWrongState(TrialResult trial) =>
        trial is { Verdict: Verdict.Passed, Run.Explanation: { } state } ? ReasonPhrasing.Reword(state.Violation, trial) : null;

    /// <summary>Returns a trial's violation of an advisory rule, worded for a report; null if there is none.</summary>
    public static Violation? FindBrokenRule(TrialResult trial) => trial.Run.Advice is { } broken
        ? ReasonPhrasing.Reword(broken, trial)
        : null;

    /// <summary>Lists all advice from some trials of a scenario, without removing duplicates.</summary>
    public static IEnumerable<Advice> FindAll(Scenario scenario, IEnumerable<TrialResult> trials)
    {
        foreach (var trial in trials)
        {
            if (FindWrongState(trial) is { } state)
                yield return new Advice(scenario, trial.Seed, state, IsOfProbe: true);
            if (FindBrokenRule(trial) is { } broken)
                yield return new Advice(scenario, trial.Seed, broken, IsOfProbe: false);
        }
    }
}
