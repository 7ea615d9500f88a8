using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns the way in which a run has ended into the verdict of its trial: passed, failed, or not checked (inconclusive).</summary>
/// <remarks>
/// <para>A trial fails if the submission has broken a rule that costs points. It is not checked if the run was stopped by something that
/// isn't held against the submission. One example is an <i>advisory</i> rule, which costs no points. Another is a limit on work, or a lab's
/// <i>budget</i> of messages or bytes, in a <i>large</i> trial (a stress test with many operations or much data).</para>
/// <para>An unchecked trial records why it stopped in two ways. <see cref="EarlyEnd"/> describes the stop, and is kept only for large
/// trials. <see cref="UncheckedCause"/> affects the points: <see cref="VerdictRule"/> may tolerate <c>Limit</c>, but no other cause.</para>
/// <para>A change must keep this rule: a trial passes only if its scenario has run to its end, and all checks are decided. Otherwise a
/// wrong submission could pass by stopping the run before the check that would catch it. For that reason, a check that costs no points
/// should let the scenario continue. <c>EarlyEndTests</c> tries each early stop with each kind of bug.</para>
/// </remarks>
internal static class TrialOutcome
{
    /// <summary>Returns the result of a run in which the lab's test code has not thrown an exception.</summary>
    public static TrialResult Of(ulong seed, RunEnd end, EndRules rules, RunResult run)
    {
        switch (end)
        {
            case RunEnd.Completed:
                return new TrialResult(seed, Verdict.Passed, run);
            case RunEnd.Undecided(var reason, var isAtLimit):
                return NotChecked(seed, run, reason, EarlyEnd.Undecided, isAtLimit ? UncheckedCause.Limit : UncheckedCause.Scenario);
            case RunEnd.OutOfWork(var failure) when rules.IsLarge:
                // The simulator's limits on a run's total work are made for trials of the usual size, so correct code can reach them here.
                // OutOfWork derives from Failed, so this case must stay above the next one.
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
        // Search holds the notes of a scenario with random steps, the only kind that has large trials.
        var notes = run.Search is { IsLarge: true, EarlyEnd: EarlyEnd.None } large ? large with { EarlyEnd = end } : run.Search;
        var stopped = run with { Failure = null, Inconclusive = reason, Search = notes };
        return new TrialResult(seed, Verdict.Inconclusive, stopped) { UncheckedCause = cause };
    }
}
