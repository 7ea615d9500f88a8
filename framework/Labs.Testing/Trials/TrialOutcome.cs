using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns the way in which a run has ended into the verdict of its trial: passed, failed, or not checked (inconclusive).</summary>
/// <remarks>
/// <para>A trial fails if the submission has broken a rule that costs points. But a run can also be stopped by something that isn't held
/// against the submission, for example by a rule that is only <i>advice</i>, or by certain limits in a <i>large</i> trial, which is a
/// stress test with many operations or much data. Such a trial is not checked.</para>
/// <para>The <see cref="UncheckedCause"/> then matters for the points. <see cref="VerdictRule"/> may tolerate a trial that hit a limit on
/// work, but never one that was stopped by advice or by a lab's <i>budget</i> of messages or bytes.</para>
/// <para>A change must keep this rule: a trial passes only if its scenario has run to its end, and all checks are decided. Otherwise a
/// wrong submission could pass by stopping the run before the check that would catch it. For that reason, a check that costs no points
/// should let the scenario continue. <c>EarlyEndTests</c> tries each early stop with each kind of bug.</para>
/// </remarks>
internal static class TrialOutcome
{
    public static TrialResult Of(ulong seed, RunEnd end, EndRules rules, RunResult run)
    {
        switch (end)
        {
            case RunEnd.Completed:
                return new TrialResult(seed, Verdict.Passed, run);
            case RunEnd.Undecided(var reason, var isAtLimit):
                return NotChecked(seed, run, reason, EarlyEnd.Undecided, isAtLimit ? UncheckedCause.Limit : UncheckedCause.Scenario);
            case RunEnd.OutOfWork(var failure) when rules.IsLarge:
                // The limits on a run's total of events and steps are made for trials of the usual size, so correct code can reach them.
                return NotChecked(seed, run, failure.Violation.Text, EarlyEnd.SimulationLimit, UncheckedCause.Limit);
            case RunEnd.Failed(var failure) when !rules.CountsAsFailure(failure.Kind, failure.Violation):
                // The run has broken an advisory rule, or exceeded a budget in a large trial. That doesn't count as a failure, but the rest
                // of the scenario has not run, so the trial can't pass either.
                var early = failure.Kind == FailureKind.Budget ? EarlyEnd.Budget : EarlyEnd.Undecided;
                string text = $"the scenario could not reach its final checks after this: {failure.Violation.Text}";
                return NotChecked(seed, run, text, early, UncheckedCause.Scenario);
            default:
                return new TrialResult(seed, Verdict.Failed, run);
        }
    }

    /// <summary>Creates the inconclusive result of a run that proves nothing.</summary>
    /// <param name="run">The run. Any failure is removed from it.</param>
    /// <param name="end">What stopped the run. It is recorded only for a large trial, and only if no earlier stop was recorded.</param>
    /// <param name="cause">The cause, from which <see cref="VerdictRule"/> decides whether the trial can be tolerated.</param>
    public static TrialResult NotChecked(ulong seed, RunResult run, string reason, EarlyEnd end, UncheckedCause cause)
    {
        var notes = run.Search is { IsLarge: true, EarlyEnd: EarlyEnd.None } large ? large with { EarlyEnd = end } : run.Search;
        var stopped = run with { Failure = null, Inconclusive = reason, Search = notes };
        return new TrialResult(seed, Verdict.Inconclusive, stopped) { UncheckedCause = cause };
    }
}
