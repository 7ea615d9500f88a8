using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Decides whether a trial has passed, has failed, or was not checked.</summary>
/// <remarks>A trial passes only if nothing has stopped it: its scenario has returned, and all checks are decided. It fails if it has broken
/// a rule. Any other stop proves nothing.</remarks>
internal static class Outcome
{
    /// <summary>Returns the result of a run that is over.</summary>
    public static TrialResult Of(ulong seed, RunEnd end, EndRules rules, RunResult run)
    {
        switch (end)
        {
            case RunEnd.Completed:
                return new TrialResult(seed, Verdict.Passed, run);
            case RunEnd.Undecided(var reason, var isAtLimit):
                return NotChecked(seed, run, reason, EarlyEnd.Undecided, isAtLimit ? UncheckedCause.Limit : UncheckedCause.Scenario);
            case RunEnd.OutOfWork(var failure) when rules.IsLarge:
                // The totals of the simulation are made for trials of the usual size.
                return NotChecked(seed, run, failure.Violation.Text, EarlyEnd.SimulationLimit, UncheckedCause.Limit);
            case RunEnd.Failed(var failure) when !rules.Counts(failure.Kind, failure.Violation):
                // The failure itself costs nothing, but the rest of the scenario has not run.
                var early = failure.Kind == FailureKind.Budget ? EarlyEnd.Budget : EarlyEnd.Undecided;
                string text = $"the scenario could not reach its final checks after this: {failure.Violation.Text}";
                return NotChecked(seed, run, text, early, UncheckedCause.Scenario);
            default:
                return new TrialResult(seed, Verdict.Failed, run);
        }
    }

    /// <summary>Returns the result of a run that proves nothing.</summary>
    public static TrialResult NotChecked(ulong seed, RunResult run, string reason, EarlyEnd end, UncheckedCause cause)
    {
        var notes = run.Search is { IsLarge: true, EarlyEnd: EarlyEnd.None } large ? large with { EarlyEnd = end } : run.Search;
        var stopped = run with { Failure = null, Inconclusive = reason, Search = notes };
        return new TrialResult(seed, Verdict.Inconclusive, stopped) { UncheckedCause = cause };
    }
}
