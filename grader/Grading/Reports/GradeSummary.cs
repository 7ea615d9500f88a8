using Labs.Grader.Terminal;
using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>The end of a grade. Scripts read the points from its last line.</summary>
/// <param name="areOwnTests">Whether the scenarios are the student's own, which give no points.</param>
internal sealed class GradeSummary(LabResult result, bool areOwnTests)
{
    // With so few trials, the bound is above 25 %, which would sound like bad news. A lab may give only some scenarios so few.
    private const int FewTrials = 10;

    private readonly int _trials = result.Tests.Sum(test => test.Trials);
    private readonly int _failed = result.Tests.Sum(test => test.Failed);
    private readonly int _notChecked = result.NotChecked;

    /// <summary>Whether the points are followed by the parts that they are for, if these are not the whole lab.</summary>
    public bool NamesParts { get; init; }

    private string Parts => NamesParts ? Coverage.RemarkOn(result) : "";

    private string Models => string.Concat(result.Models.Select(lab => $", on the model of {lab}"));

    private string Points => $"{result.Lab}, {result.Submission}{Models}: " + (areOwnTests
        ? $"{result.Tests.Count(test => test.Verdict == TestVerdict.Passed)} of your {Count(result.Tests.Count, "test")} passed"
        : LabResult.DescribePoints(result.Score, result.MaxScore, result.HiddenPoints) + Parts);

    private string Failures =>
        (_failed == 0 ? $"no failure in {Count(_trials, "trial")}" : $"{_failed:N0} of {Count(_trials, "trial")} failed")
        + (_notChecked > 0 ? $", {_notChecked:N0} not checked" : "");

    private bool IsClean => _failed == 0 && _trials > 0 && !result.Tests.Any(IsUndecided);

    private bool HasFewTrials => IsClean && result.Tests.All(test => test.Trials <= FewTrials);

    private string? Bound => IsClean && result.Tests.Min(test => test.Trials - test.NotChecked) is > FewTrials and var least
        ? $"{FailureRate.Describe(0, least)}, with 95 % confidence"
        : null;

    private bool FailsOnlyInOptionalParts =>
        !areOwnTests && _failed > 0 && result.Tests.All(test => test.Points == 0 || (test.Failed == 0 && !IsUndecided(test)));

    public string Line()
    {
        string remark = Bound is { } bound ? $" (every scenario {bound})"
            : HasFewTrials ? " (too few trials to find rare failures)"
            : FailsOnlyInOptionalParts ? " (only in optional parts, which cost no points)"
            : "";
        return $"{Points}; {Failures}{remark}; "
            + $"{result.VirtualTime.Ticks / TimeSpan.TicksPerSecond:N0} s of virtual time in {result.WallTime.TotalSeconds:0.0} s.";
    }

    /// <summary>Returns the summary as lines that fit a terminal.</summary>
    public IEnumerable<string> ShortLines()
    {
        if (Bound is { } bound) yield return $"Every scenario {bound}.";
        if (HasFewTrials) yield return "These are too few trials to find rare failures.";
        if (FailsOnlyInOptionalParts) yield return "Only optional parts have failures, which cost no points.";
        string last = $"{Points}; {Failures}.";
        if (last.Length > Screen.Width)
        {
            yield return $"{char.ToUpperInvariant(Failures[0])}{Failures[1..]}.";
            last = $"{Points}; {(_failed + _notChecked == 0 ? "no failure" : "not all trials passed")}.";
        }

        yield return last;
    }

    private static bool IsUndecided(TestResult test) => test is { Verdict: TestVerdict.Inconclusive, Trials: > 0 };
}
