namespace Labs.Testing;

/// <summary>Sums up how the scenarios in one part of a lab fared under <c>dotnet test</c>. This is not a grade, so it has no
/// points.</summary>
/// <param name="Name">The part's letter.</param>
/// <param name="Scenarios">The total number of scenarios in the part.</param>
/// <param name="Outcomes">The outcomes of the scenarios that NUnit was asked to run. With a test filter, these may be fewer than
/// all.</param>
internal sealed record PartOutcome(string Name, int Scenarios, IReadOnlyList<TestOutcome> Outcomes)
{
    /// <summary>For each of the unwritten scenarios whose missing code belongs to an earlier lab, the name of that lab.</summary>
    public IReadOnlyList<string> MissingLabs { get; init; } = [];

    public bool HasRun => Run > 0;

    /// <summary>Whether all scenarios were run, and have passed.</summary>
    public bool HasPassed => Passed == Scenarios;

    /// <summary>Whether a scenario has failed, or needs code that is not written yet.</summary>
    public bool HasFailed => Run > Passed;

    /// <summary>Whether a scenario has passed with fewer trials than a grade runs.</summary>
    public bool HasFewTrials => Outcomes.Contains(TestOutcome.PassedFewTrials);

    private int Passed => Count(TestOutcome.Passed) + Count(TestOutcome.PassedFewTrials);

    // The number of scenarios that actually ran.
    private int Run => Outcomes.Count - Count(TestOutcome.NotRun);

    /// <summary>Returns the result in a few words, such as <c>6 passed, 2 failed</c>.</summary>
    public string Describe()
    {
        if (!HasRun)
            return "not run";
        if (Count(TestOutcome.Unwritten) == Run)
            return DescribeUnwritten(MissingLabs.Count == Run ? MissingLabs : []);

        (int Count, string Words)[] counts =
        [
            (Passed, "passed"),
            (Count(TestOutcome.Failed), "failed"),
            (Count(TestOutcome.Unwritten) - MissingLabs.Count, DescribeUnwritten([])),
            (MissingLabs.Count, DescribeUnwritten(MissingLabs)),
            (Scenarios - Run, "not run"),
        ];
        return string.Join(", ", counts.Where(some => some.Count > 0).Select(some => $"{some.Count} {some.Words}"));
    }

    /// <summary>Says why scenarios lack code: because of the given earlier labs or, if there are none, because of their own lab.</summary>
    public static string DescribeUnwritten(IEnumerable<string?> missingLabs) =>
        missingLabs.OfType<string>().Distinct().Order(StringComparer.Ordinal).ToList() is [_, ..] labs
            ? $"blocked by unfinished {string.Join(" and ", labs)}"
            : "not written yet";

    private int Count(TestOutcome wanted) => Outcomes.Count(outcome => outcome == wanted);
}

/// <summary>The result of one scenario under <c>dotnet test</c>.</summary>
/// <remarks><see cref="LastTestRuns"/> stores these names in files, and relies on <see cref="NotRun"/> being the default value.</remarks>
internal enum TestOutcome
{
    /// <summary>The scenario was skipped.</summary>
    NotRun,

    /// <summary>The scenario needs code that is not written yet.</summary>
    Unwritten,

    /// <summary>The scenario failed, or was inconclusive.</summary>
    Failed,

    /// <summary>The scenario passed, but with fewer trials than grading runs, so it could still fail there.</summary>
    PassedFewTrials,

    /// <summary>The scenario passed with at least as many trials as grading runs, or needs only one trial.</summary>
    Passed,
}
