namespace Labs.Testing;

/// <summary>What <c>dotnet test</c> has found in one part. It is not a grade, and has no points.</summary>
/// <param name="Name">The part's letter.</param>
/// <param name="Scenarios">The number of all its scenarios.</param>
/// <param name="Outcomes">The outcomes of those that NUnit was asked to run.</param>
internal sealed record PartOutcome(string Name, int Scenarios, IReadOnlyList<TestOutcome> Outcomes)
{
    public bool HasRun => Run > 0;

    /// <summary>Whether all scenarios were run, and have passed.</summary>
    public bool HasPassed => Passed == Scenarios;

    /// <summary>Whether a scenario has failed, or needs code that is not written yet.</summary>
    public bool HasFailed => Run > Passed;

    /// <summary>Whether a scenario has passed with fewer trials than a grade runs.</summary>
    public bool HasFewTrials => Outcomes.Contains(TestOutcome.PassedFewTrials);

    private int Passed => Count(TestOutcome.Passed) + Count(TestOutcome.PassedFewTrials);

    private int Run => Outcomes.Count - Count(TestOutcome.NotRun);

    /// <summary>Returns the result in a few words, such as <c>6 passed, 2 failed</c>.</summary>
    public string Describe()
    {
        if (!HasRun)
            return "not run";
        if (Count(TestOutcome.Unwritten) == Run)
            return "not written yet";

        (int Count, string Words)[] counts =
        [
            (Passed, "passed"),
            (Count(TestOutcome.Failed), "failed"),
            (Count(TestOutcome.Unwritten), "not written yet"),
            (Scenarios - Run, "not run"),
        ];
        return string.Join(", ", counts.Where(some => some.Count > 0).Select(some => $"{some.Count} {some.Words}"));
    }

    private int Count(TestOutcome wanted) => Outcomes.Count(outcome => outcome == wanted);
}

/// <summary>The result of one scenario under <c>dotnet test</c>.</summary>
internal enum TestOutcome
{
    /// <summary>The scenario was skipped.</summary>
    NotRun,

    /// <summary>It needs code that is not written yet.</summary>
    Unwritten,

    /// <summary>It has failed, or could not be checked.</summary>
    Failed,

    /// <summary>It has passed fewer trials than a grade runs.</summary>
    PassedFewTrials,

    /// <summary>It has passed as many trials as a grade runs.</summary>
    Passed,
}
