namespace Labs.Reporting;

/// <summary>Sums up the scenarios of one part of a lab, such as part A, for that part's line in a student's report.</summary>
/// <remarks>An instructor can hide a scenario from students. The report then normally <i>conceals</i> its details: it arrives here with its
/// points and verdict, but with no failures, and with all its trial counts set to 0.</remarks>
/// <param name="Name">The part's letter.</param>
/// <param name="Tests">The result of each scenario. Its <c>Trials</c>, <c>Passed</c>, <c>Failed</c> and <c>Inconclusive</c> are numbers of
/// trials.</param>
internal sealed record PartResult(string Name, IReadOnlyList<TestResult> Tests)
{
    /// <summary>The part's title; empty if it is unknown.</summary>
    public string Title { get; init; } = "";

    /// <summary>The letter and the title, escaped so that they are safe to print.</summary>
    public string Heading => PlainText.Line(Title.Length == 0 ? Name : $"{Name}: {Title}");

    // ScoreOf and MaxScoreOf clamp the numbers to their valid range, as for every other total in the report.
    public int Score => Tests.Sum(StudentReport.ScoreOf);

    public int MaxScore => Tests.Sum(StudentReport.MaxScoreOf);

    /// <summary>The points in words, such as <c>3 of 5</c>, or <c>optional</c> if the part is worth no points.</summary>
    public string Points => MaxScore > 0 ? $"{Score} of {MaxScore}" : "optional";

    public bool IsPassed => Lost.Count == 0;

    /// <summary>Whether no scenario passed, and the only known reason is that the student hasn't written the code yet.</summary>
    public bool IsUnwritten => Lost.Count == Tests.Count && FailsOnlyOnUnwrittenCode;

    /// <summary>The outcome in a few words, such as <c>2 of 5 scenarios failed</c>.</summary>
    public string Outcome
    {
        get
        {
            string scenarioCount = Tests.Count == 1 ? "1 scenario" : $"{Tests.Count} scenarios";
            // A scenario may tolerate a few failed or inconclusive trials, so it can pass although not all of its trials did.
            if (IsPassed) return Tests.Any(test => test.Passed < test.Trials) ? "passed, within tolerance" : $"{scenarioCount} passed";
            if (IsUnwritten) return TestResult.DescribeUnwritten(Lost);
            if (FailsOnlyOnUnwrittenCode) return $"{Lost.Count} of {Tests.Count} {TestResult.DescribeUnwritten(Lost)}";
            int failed = Lost.Count(test => test.Failed > 0 || IsConcealed(test));
            if (failed > 0) return $"{failed} of {scenarioCount} failed";
            // No trial has failed. So either too many trials ended without a verdict (they are "inconclusive"), or none was run.
            return Lost.Any(test => test.Inconclusive > 0) ? $"{Lost.Count} of {Tests.Count} inconclusive" : "not finished";
        }
    }

    // The scenarios that did not pass, for whatever reason.
    private List<TestResult> Lost => [.. Tests.Where(test => test.Verdict != TestVerdict.Passed)];

    // A scenario IsUnwritten if all its listed failures are for a missing class, method or part. Why a concealed scenario failed is
    // unknown, so assume that it needs the same missing code.
    private bool FailsOnlyOnUnwrittenCode =>
        Lost.Any(test => test.IsUnwritten) && Lost.All(test => test.IsUnwritten || IsConcealed(test));

    private static bool IsConcealed(TestResult test) => test is { IsHidden: true, Trials: 0 };
}
