namespace Labs.Testing;

/// <summary>Decides which trials are probed, in the same way for <c>dotnet test</c> and for the grader's commands.</summary>
/// <remarks>A <i>probe</i> is an optional method through which a student's server shows its state to the tests. Calling probes throughout a
/// run costs time, so most trials are probed only in a rerun after a failure.</remarks>
internal static class ProbeRule
{
    /// <summary>The default: a failed trial is rerun with probes, so that its report can begin with the first wrong state.</summary>
    public const Probing Usual = Probing.AfterFailure;

    /// <summary>The index of the one trial per scenario that is always probed, so that a student is warned of a wrong state even if all
    /// trials pass.</summary>
    public const int AlwaysProbedTrial = 0;

    /// <summary>Returns when to probe a trial.</summary>
    /// <param name="trial">The trial's index in its scenario, from 0.</param>
    /// <param name="probesLater">True if the caller shows only one failure, and will rerun just that trial with
    /// <see cref="TrialRunner.ProbeFailure"/>.</param>
    public static Probing OfTrial(int trial, bool probesLater = false)
    {
        if (trial == AlwaysProbedTrial)
            return Probing.Always;
        return probesLater ? Probing.Never : Usual;
    }
}
