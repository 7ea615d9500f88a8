using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns the way in which a run has ended into the verdict of its trial: passed, failed, or not checked (inconclusive).</summary>
/// <remarks>
/// <para>A trial fails if it has broken a rule that costs points. Some limits are not the submission's fault in a <i>large</i> trial, which
/// is a stress test with many operations or much data. And a rule that is only <i>advice</i> never fails a trial. If one of these stops the
/// run, the trial is not checked. <see cref="VerdictRule"/> may tolerate that after a limit, but never after advice or a budget.</para>
/// <para>A change must keep this rule: a trial passes only if its scenario has run to its end, and all checks are decided. Otherwise a
/// wrong submission could pass by stopping the run before the check that would catch it. For that reason, a check that costs no points
/// should let the scenario continue. <c>EarlyEndTests</c> tries each early stop with each kind of bug.</para>
/// </remarks>
internal static class Outcome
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
            case RunEnd.Failed(var failure) when !rules.Counts(failure.Kind, failure.Violation):
                // The run has broken advice, or a budget (such as a number of messages) in a large trial. That is no failure, but the
                // rest of the scenario has not run.
                var early = failure.Kind == FailureKind.Budget ? EarlyEnd.Budget : EarlyEnd.Undecided;
                string text = $"the scenario could not reach its final checks after this: {failure.Violation.Text}";
                return NotChecked(seed, run, text, early, UncheckedCause.Scenario);
            default:
                return new TrialResult(seed, Verdict.Failed, run);
        }
    }

    /// <summary>Returns the result of a run that proves nothing.</summary>
    /// <param name="run">The run. Its failure, if it has one, is removed.</param>
    /// <param name="end">What has stopped the run. It is noted only for a large trial, and only if no earlier stop is noted.</param>
    /// <param name="cause">The cause, from which <see cref="VerdictRule"/> decides whether the trial can be tolerated.</param>
    public static TrialResult NotChecked(ulong seed, RunResult run, string reason, EarlyEnd end, UncheckedCause cause)
    {
        var notes = run.Search is { IsLarge: true, EarlyEnd: EarlyEnd.None } large ? large with { EarlyEnd = end } : run.Search;
        var stopped = run with { Failure = null, Inconclusive = reason, Search = notes };
        return new TrialResult(seed, Verdict.Inconclusive, stopped) { UncheckedCause = cause };
    }
}
