namespace Labs.Reporting;

/// <summary>The scenarios of one part, summed up for a line of a report.</summary>
/// <param name="Name">The part's letter.</param>
internal sealed record PartResult(string Name, IReadOnlyList<TestResult> Tests)
{
    /// <summary>The part's title; empty if it is unknown.</summary>
    public string Title { get; init; } = "";

    public string Heading => PlainText.Line(Title.Length == 0 ? Name : $"{Name}: {Title}");

    public int Score => Tests.Sum(StudentReport.ScoreOf);

    public int MaxScore => Tests.Sum(StudentReport.PointsOf);

    /// <summary>The points in words, such as <c>3 of 5</c>.</summary>
    public string Points => MaxScore > 0 ? $"{Score} of {MaxScore}" : "optional";

    public bool IsPassed => Lost.Count == 0;

    public bool IsUnwritten => Lost.Count == Tests.Count && LosesOnlyUnwritten;

    public string Outcome
    {
        get
        {
            string all = Tests.Count == 1 ? "1 scenario" : $"{Tests.Count} scenarios";
            if (IsPassed) return Tests.Any(test => test.Passed < test.Trials) ? "passed, within tolerance" : $"{all} passed";
            if (IsUnwritten) return "not written yet";
            if (LosesOnlyUnwritten) return $"{Lost.Count} of {Tests.Count} not written yet";
            int failed = Lost.Count(test => test.Failed > 0 || IsConcealed(test));
            if (failed > 0) return $"{failed} of {all} failed";
            return Lost.Any(test => test.Inconclusive > 0) ? $"{Lost.Count} of {Tests.Count} inconclusive" : "not finished";
        }
    }

    private List<TestResult> Lost => [.. Tests.Where(test => test.Verdict != TestVerdict.Passed)];

    private bool LosesOnlyUnwritten => Lost.Any(test => test.IsUnwritten) && Lost.All(test => test.IsUnwritten || IsConcealed(test));

    // A student's report doesn't know why a hidden scenario has failed.
    private static bool IsConcealed(TestResult test) => test is { IsHidden: true, Trials: 0 };
}
