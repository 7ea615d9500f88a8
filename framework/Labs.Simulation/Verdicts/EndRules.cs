namespace Labs.Simulation;

/// <summary>The rules that say which failures of a run count, and which of two ends it keeps.</summary>
/// <param name="IsLarge">Whether a step of a search has made the trial large.</param>
internal sealed record EndRules(IEnumerable<string> AdviceRules, bool IsLarge)
{
    public bool IsAdvice(Violation violation) => AdviceRules.Contains(violation.Rule);

    /// <summary>Whether a failed check counts against the submission. Advice doesn't, nor does a budget in a large trial.</summary>
    public bool Counts(FailureKind kind, Violation violation)
    {
        bool isLiftedBudget = kind == FailureKind.Budget && IsLarge;
        return !isLiftedBudget && !IsAdvice(violation);
    }

    /// <summary>Whether an end is a failure that no tolerance, rule of advice or size of the trial can excuse.</summary>
    public bool ProvesBug(RunEnd? end) => end switch
    {
        RunEnd.OutOfWork => false,
        RunEnd.Failed(var failure) => !failure.Kind.IsTolerable() && Counts(failure.Kind, failure.Violation),
        _ => false,
    };

    /// <summary>Returns the end that a run has after one of its final checks.</summary>
    /// <param name="earlier">The end before the check.</param>
    /// <param name="found">The end of the check itself.</param>
    public RunEnd AfterFinalCheck(RunEnd earlier, RunEnd found)
    {
        // This even replaces an exception of the scenario, because the wrong answer may have caused it.
        if (ProvesBug(found))
            return found;

        // The check has run, and what it found costs nothing.
        if (found is RunEnd.Failed(var failure) && !Counts(failure.Kind, failure.Violation))
            return earlier;

        // A check that throws may have met a wrong answer. An end that can be tolerated must not hide that.
        if (found is RunEnd.Aborted && earlier is not RunEnd.Aborted)
            return found;

        // Otherwise, the first stop stays, because later ones may be its consequences.
        return earlier is RunEnd.Completed ? found : earlier;
    }
}
