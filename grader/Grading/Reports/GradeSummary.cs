using Labs.Grader.Terminal;
using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>The end of a grade. Scripts read the points from its last line.</summary>
/// <param name="result">The result.</param>
/// <param name="isMine">Whether the scenarios are the student's own, which give no points.</param>
internal sealed class GradeSummary(LabResult result, bool isMine)
{
    // With so few trials, the bound is above 25 %, which would sound like bad news. A lab may give only some scenarios so few.
    private const int FewTrials = 10;

    private readonly int _trials = result.Tests.Sum(test => test.Trials);
    private readonly int _failed = result.Tests.Sum(test => test.Failed);
    private readonly int _inconclusive = result.Tests.Sum(test => test.Inconclusive);
    private readonly int _endedEarly = result.Tests.Sum(test => test.EndedEarly);

    private string Models => string.Concat(result.Models.Select(lab => $", on the model of {lab}"));

    private string Points => $"{result.Lab}, {result.Submission}{Models}: " + (isMine
        ? $"{result.Tests.Count(test => test.Verdict == TestVerdict.Passed)} of your {Count(result.Tests.Count, "test")} passed"
        : LabResult.DescribePoints(result.Score, result.MaxScore, result.HiddenPoints));

    private string Failures =>
        (_failed == 0 ? $"no failure in {Count(_trials, "trial")}" : $"{_failed:N0} of {Count(_trials, "trial")} failed")
        + (_inconclusive > 0 ? $", {_inconclusive:N0} inconclusive" : "");

    private bool IsClean => _failed + _inconclusive == 0 && _trials > 0;

    private bool HasFewTrials => IsClean && result.Tests.All(test => test.Trials <= FewTrials);

    private string? Bound => IsClean && result.Tests.Min(test => test.Trials) is > FewTrials and var least
        ? $"{FailureRate.Describe(0, least)}, with 95 % confidence"
        : null;

    private bool FailsOnlyInOptionalParts =>
        !isMine && _failed + _inconclusive > 0 && result.Tests.All(test => test.Points == 0 || test.Passed == test.Trials);

    /// <summary>Returns the summary as a single line.</summary>
    public string Line()
    {
        string remark = Bound is { } bound ? $" (every scenario {bound})"
            : HasFewTrials ? " (too few trials to find rare failures)"
            : FailsOnlyInOptionalParts ? " (only in optional parts, which cost no points)"
            : "";
        string early = _endedEarly == 0 ? "" : $"{Count(_endedEarly, "trial")} ended early; ";
        return $"{Points}; {Failures}{remark}; {early}"
            + $"{result.VirtualTime.Ticks / TimeSpan.TicksPerSecond:N0} s of virtual time in {result.WallTime.TotalSeconds:0.0} s.";
    }

    /// <summary>Returns the summary as lines that fit a terminal.</summary>
    public IEnumerable<string> ShortLines()
    {
        if (_endedEarly > 0)
            yield return $"{Count(_endedEarly, "trial")} ended early, with right answers up to then. This costs no points.";
        if (Bound is { } bound) yield return $"Every scenario {bound}.";
        if (HasFewTrials) yield return "These are too few trials to find rare failures.";
        if (FailsOnlyInOptionalParts) yield return "Only optional parts have failures, which cost no points.";
        string last = $"{Points}; {Failures}.";
        if (last.Length > Screen.Width)
        {
            yield return $"{char.ToUpperInvariant(Failures[0])}{Failures[1..]}.";
            last = $"{Points}; {(_failed + _inconclusive == 0 ? "no failure" : "not all trials passed")}.";
        }

        yield return last;
    }
}
