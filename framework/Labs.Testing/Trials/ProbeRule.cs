namespace Labs.Testing;

/// <summary>Decides when a student's trial is probed, for <c>dotnet test</c> and for all commands.</summary>
internal static class ProbeRule
{
    /// <summary>A failure is repeated with the probe, so that its report can begin with the first wrong state.</summary>
    public const Probing Usual = Probing.AfterFailure;

    /// <summary>The number of the one trial of each scenario that is probed even if it passes. That gives the advice.</summary>
    public const int Trial = 0;

    /// <summary>Returns the probing of a trial.</summary>
    /// <param name="trial">The trial's number in its scenario, from 0.</param>
    /// <param name="probesLater">Whether the caller shows only one failure, and passes it to
    /// <see cref="TrialRunner.ProbeFailure"/>.</param>
    public static Probing OfTrial(int trial, bool probesLater = false)
    {
        if (trial == Trial)
            return Probing.Always;
        return probesLater ? Probing.Never : Usual;
    }
}
