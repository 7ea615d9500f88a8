namespace Labs.Reporting;

/// <summary>The source of a report's words. The grader takes them from the code that describes a failure for a terminal.</summary>
internal interface IReportWords
{
    FailureWords Of(TestResult test, TrialFailure failure);

    IEnumerable<AdviceWords> AdviceIn(IReadOnlyList<TestResult> tests);
}

/// <summary>The words of a failure.</summary>
/// <param name="Reason">The kind and the reason, in one line.</param>
internal sealed record FailureWords(string Reason)
{
    /// <summary>The lines that say what the scenario was doing; none if that is unknown.</summary>
    public IReadOnlyList<string> During { get; init; } = [];

    /// <summary>The line with the broken rule; none if the check names no rule.</summary>
    public IReadOnlyList<string> Rule { get; init; } = [];

    /// <summary>The lines with the test and the page to read, as far as they are known.</summary>
    public IReadOnlyList<string> ToRead { get; init; } = [];

    /// <summary>The advice to run the scenario on a model, with the words before its command; null if there is none.</summary>
    public (string Purpose, string Command)? Model { get; init; }
}

/// <summary>The words of a finding that costs no points.</summary>
/// <param name="Lines">The finding, its rule, and the page to read.</param>
internal sealed record AdviceWords(IReadOnlyList<string> Lines, string Scenario, ulong Seed);
