namespace Labs.Testing;

/// <summary>A scenario that has not passed under <c>dotnet test</c>.</summary>
/// <param name="Planned">The number of trials that would have run without a failure.</param>
internal sealed record FailedTest(Scenario Scenario, List<TrialResult> Results, int Planned)
{
    /// <summary>The trial to report. One that names a line of code is the easiest to fix.</summary>
    public TrialResult Shown { get; init; } =
        Results.Find(result => result.Verdict == Verdict.Failed && FailureReport.Of(Scenario, result).HasLine)
        ?? Results.Find(result => result.Verdict == Verdict.Failed)
        ?? Results.Find(result => result is { Verdict: Verdict.Inconclusive, UncheckedCause: not UncheckedCause.Limit })
        ?? Results.First(result => result.Verdict == Verdict.Inconclusive);

    /// <summary>Creates the report of <see cref="Shown"/>, with the counts of the trials.</summary>
    public FailureReport Report()
    {
        var tally = TrialTally.Of(Results);
        string count = $"{tally.Failed} of {tally.Count} trials failed";
        if (tally.NotChecked > 0)
            count += $", {tally.NotChecked} not checked";
        long left = Planned - tally.Count;
        if (left > 0)
            count += left == 1 ? " (the other one was not run)" : $" (the other {left:N0} were not run)";
        return FailureReport.WithoutEvents(Scenario, Shown) with { Count = count, Share = (double)tally.Failed / tally.Count };
    }
}
