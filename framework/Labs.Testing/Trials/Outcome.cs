using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Decides whether a trial has passed, has failed, or was not checked.</summary>
/// <remarks>A trial passes only if nothing has stopped it: its scenario has returned, and all checks are decided. It fails if it has broken
/// a rule. Any other stop proves nothing.</remarks>
internal static class Outcome
{
    /// <summary>Returns the result of a run that is over.</summary>
    public static TrialResult Of(Kernel kernel, RunResult run)
    {
        if (run.Failure is not { } failure)
        {
            return run.Inconclusive is { } reason
                ? NotChecked(kernel, run, reason, EarlyEnd.Undecided)
                : new TrialResult(kernel.Seed, Verdict.Passed, run);
        }

        // The totals of the simulation are made for trials of the usual size.
        if (kernel.IsLarge && kernel.HasReachedTotal)
            return NotChecked(kernel, run, failure.Violation.Text, EarlyEnd.SimulationLimit);
        if (kernel.Counts(failure.Kind, failure.Violation))
            return new TrialResult(kernel.Seed, Verdict.Failed, run);
        var end = failure.Kind == FailureKind.Budget ? EarlyEnd.Budget : EarlyEnd.Undecided;
        return NotChecked(kernel, run, $"the scenario could not reach its final checks after this: {failure.Violation.Text}", end);
    }

    private static TrialResult NotChecked(Kernel kernel, RunResult run, string reason, EarlyEnd end)
    {
        var notes = run.Search is { IsLarge: true, EarlyEnd: EarlyEnd.None } large ? large with { EarlyEnd = end } : run.Search;
        return new TrialResult(kernel.Seed, Verdict.Inconclusive, run with { Failure = null, Inconclusive = reason, Search = notes });
    }
}
