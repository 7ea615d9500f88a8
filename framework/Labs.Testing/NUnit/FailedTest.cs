namespace Labs.Testing;

/// <summary>The trials of a scenario that didn't pass under <c>dotnet test</c>, of which one is picked for the report.</summary>
/// <param name="Results">The trials that ran. At least one must have failed or been inconclusive ("not checked").</param>
/// <param name="Planned">The number of trials that would have run if the scenario hadn't stopped early.</param>
internal sealed record FailedTest(Scenario Scenario, List<TrialResult> Results, int Planned)
{
    /// <summary>The trial to report.</summary>
    /// <remarks>A failure that points to a line of the submission (<c>HasLine</c>), such as an exception, is the easiest to fix, so it is
    /// preferred to other failures. If no trial failed, an inconclusive trial is shown. A trial that merely reached a limit of time, memory
    /// or work comes last, because a few of those may be tolerated.</remarks>
    public TrialResult Shown { get; init; } =
        Results.Find(result => result.Verdict == Verdict.Failed && FailureReport.Of(Scenario, result).HasLine)
        ?? Results.Find(result => result.Verdict == Verdict.Failed)
        ?? Results.Find(result => result is { Verdict: Verdict.Inconclusive, UncheckedCause: not UncheckedCause.Limit })
        ?? Results.First(result => result.Verdict == Verdict.Inconclusive);

    /// <summary>Creates a report of <see cref="Shown"/> that says how many of the trials failed, but has no timeline of events.</summary>
    public FailureReport Report()
    {
        var tally = TrialTally.Of(Results);
        string count = $"{tally.Failed} of {tally.Count} trials failed";
        if (tally.NotChecked > 0)
            count += $", {tally.NotChecked} not checked";
        long notRun = Planned - tally.Count;
        if (notRun > 0)
            count += notRun == 1 ? " (the other one was not run)" : $" (the other {notRun:N0} were not run)";
        return FailureReport.WithoutEvents(Scenario, Shown) with { Count = count, Share = (double)tally.Failed / tally.Count };
    }
}
