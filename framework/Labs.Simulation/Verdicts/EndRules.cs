namespace Labs.Simulation;

/// <summary>Decides which failed checks count against a submission, and which outcome a run keeps if it has more than one.</summary>
/// <remarks>
/// <para>A failure has one of three degrees, and a milder failure must never hide a proven bug:</para>
/// <list type="number">
/// <item>It doesn't count. It breaks a rule that is only <i>advice</i>, or exceeds a budget (such as a number of messages) in a stress
/// test.</item>
/// <item>It counts, but is <i>tolerable</i>. Even correct code can be unlucky, so grading accepts a few timeouts or exceeded
/// budgets.</item>
/// <item>It proves a bug.</item>
/// </list>
/// </remarks>
/// <param name="AdviceRules">The names of the lab's rules that cost no points.</param>
/// <param name="IsLarge">Whether a scenario with random steps has turned the trial into a stress test, for example by many repetitions.
/// Budgets then no longer apply.</param>
internal sealed record EndRules(IEnumerable<string> AdviceRules, bool IsLarge)
{
    public bool IsAdvice(Violation violation) => AdviceRules.Contains(violation.Rule);

    /// <summary>Whether a failed check counts against the submission. Advice doesn't, nor does a budget in a large trial.</summary>
    public bool CountsAsFailure(FailureKind kind, Violation violation)
    {
        bool isLiftedBudget = kind == FailureKind.Budget && IsLarge;
        return !isLiftedBudget && !IsAdvice(violation);
    }

    /// <summary>Whether an end is a failure that counts and is not tolerable. Null, for a run that has not ended, proves nothing.</summary>
    public bool ProvesBug(RunEnd? end) => end switch
    {
        // OutOfWork derives from Failed, but correct code can reach the limit on total work in a stress test.
        RunEnd.OutOfWork => false,
        RunEnd.Failed(var failure) => !failure.Kind.IsTolerable() && CountsAsFailure(failure.Kind, failure.Violation),
        _ => false,
    };

    /// <summary>Combines a run's end with the outcome of a <i>final check</i>, which runs however the run has ended, such as the check of
    /// the clients' history.</summary>
    /// <param name="earlier">The run's end before the check.</param>
    /// <param name="found">The outcome of the check; <see cref="RunEnd.Completed"/> if it has passed.</param>
    public RunEnd AfterFinalCheck(RunEnd earlier, RunEnd found)
    {
        // A proven bug even replaces an exception of the scenario, because the submission's wrong answer may have caused that exception.
        if (ProvesBug(found))
            return found;

        // The check has failed in a way that costs no points, which changes nothing.
        if (found is RunEnd.Failed(var failure) && !CountsAsFailure(failure.Kind, failure.Violation))
            return earlier;

        // Aborted means that the check has thrown, perhaps because it tripped over a wrong answer. A tolerable end must not hide that.
        if (found is RunEnd.Aborted && earlier is not RunEnd.Aborted)
            return found;

        // Otherwise keep the first problem, because later problems may be its consequences.
        return earlier is RunEnd.Completed ? found : earlier;
    }
}
