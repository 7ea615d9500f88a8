namespace Labs.Reporting;

/// <summary>Sums up the scenarios of one part of a lab, such as part A, for that part's line in a student's report.</summary>
/// <remarks>The scenarios come from a redacted report (see <see cref="StudentReport.Redacted"/>), in which a hidden scenario may have only
/// its points and verdict left, and no trials.</remarks>
/// <param name="Name">The part's letter.</param>
internal sealed record PartResult(string Name, IReadOnlyList<TestResult> Tests)
{
    /// <summary>The part's title; empty if it is unknown.</summary>
    public string Title { get; init; } = "";

    public string Heading => PlainText.Line(Title.Length == 0 ? Name : $"{Name}: {Title}");

    public int Score => Tests.Sum(StudentReport.ScoreOf);

    public int MaxScore => Tests.Sum(StudentReport.MaxScoreOf);

    /// <summary>The points in words, such as <c>3 of 5</c>, or <c>optional</c> if the part is worth no points.</summary>
    public string Points => MaxScore > 0 ? $"{Score} of {MaxScore}" : "optional";

    public bool IsPassed => Lost.Count == 0;

    /// <summary>Whether no scenario passed, and the only known reason is that the student hasn't written the code yet.</summary>
    public bool IsUnwritten => Lost.Count == Tests.Count && FailsOnlyOnUnwrittenCode;

    /// <summary>The outcome in a few words, such as <c>2 of 5 scenarios failed</c>.</summary>
    /// <remarks>A scenario can pass <i>within tolerance</i> although a few of its trials did not. A scenario is <i>inconclusive</i> if too
    /// many of its trials ended without a verdict.</remarks>
    public string Outcome
    {
        get
        {
            string scenarioCount = Tests.Count == 1 ? "1 scenario" : $"{Tests.Count} scenarios";
            if (IsPassed) return Tests.Any(test => test.Passed < test.Trials) ? "passed, within tolerance" : $"{scenarioCount} passed";
            if (IsUnwritten) return "not written yet";
            if (FailsOnlyOnUnwrittenCode) return $"{Lost.Count} of {Tests.Count} not written yet";
            int failed = Lost.Count(test => test.Failed > 0 || IsConcealed(test));
            if (failed > 0) return $"{failed} of {scenarioCount} failed";
            return Lost.Any(test => test.Inconclusive > 0) ? $"{Lost.Count} of {Tests.Count} inconclusive" : "not finished";
        }
    }

    // The scenarios that did not pass, for whatever reason.
    private List<TestResult> Lost => [.. Tests.Where(test => test.Verdict != TestVerdict.Passed)];

    // The reason why a concealed scenario failed is unknown, so assume that it needs the same missing code as the visible scenarios.
    private bool FailsOnlyOnUnwrittenCode =>
        Lost.Any(test => test.IsUnwritten) && Lost.All(test => test.IsUnwritten || IsConcealed(test));

    // Recognizes a hidden scenario whose trials have been redacted, so that the report knows its verdict but not the reason.
    private static bool IsConcealed(TestResult test) => test is { IsHidden: true, Trials: 0 };
}
