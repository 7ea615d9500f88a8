using Labs.Grader.Terminal;
using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>Formats the last lines of a grade: the points, the number of failed trials, and how much a grade without failures
/// proves.</summary>
/// <remarks>
/// <para>Scripts read the points from the last line, so both <see cref="Line"/> and <see cref="ShortLines"/> must keep them there.</para>
/// <para>A trial is <i>not checked</i> if it has neither passed nor failed, for example because a limit stopped it. Each entry in
/// <c>result.Tests</c> is one scenario, and a scenario without points is optional.</para>
/// </remarks>
/// <param name="areOwnTests">Whether the scenarios are the student's own, which give no points.</param>
internal sealed class GradeSummary(LabResult result, bool areOwnTests)
{
    // With this many trials or fewer, the upper bound on the failure rate is above 25 %, which would sound like bad news. The bound is then
    // omitted, even if only one of the scenarios has so few trials.
    private const int FewTrials = 10;

    private readonly int _trials = result.Tests.Sum(test => test.Trials);
    private readonly int _failed = result.Tests.Sum(test => test.Failed);
    private readonly int _notChecked = result.NotChecked;

    /// <summary>Whether to add a remark such as <c>(only part A)</c> to the points, if less than the whole lab was graded.</summary>
    public bool NamesParts { get; init; }

    private string Parts => NamesParts ? GradedScope.SuffixFor(result) : "";

    // A model is the suite's stand-in for the student's solution of an earlier lab.
    private string Models => string.Concat(result.Models.Select(lab => $", on the model of {lab}"));

    private string Points => $"{result.Lab}, {result.Submission}{Models}: " + (areOwnTests
        ? $"{result.Tests.Count(test => test.Verdict == TestVerdict.Passed)} of your {Count(result.Tests.Count, "test")} passed"
        : LabResult.DescribePoints(result.Score, result.MaxScore, result.HiddenPoints) + Parts);

    private string Failures =>
        (_failed == 0 ? $"no failure in {Count(_trials, "trial")}" : $"{_failed:N0} of {Count(_trials, "trial")} failed")
        + (_notChecked > 0 ? $", {_notChecked:N0} not checked" : "");

    private bool IsClean => _failed == 0 && _trials > 0 && !result.Tests.Any(IsInconclusive);

    private bool HasFewTrials => IsClean && result.Tests.All(test => test.Trials <= FewTrials);

    // Passing every trial doesn't rule out a rare bug, so say how rare it would have to be, as in "fails in fewer than 3 % of runs". The
    // bound must hold for every scenario, so it comes from the one with the fewest checked trials.
    private string? FailureRateBound => IsClean && result.Tests.Min(test => test.Trials - test.NotChecked) is > FewTrials and var fewest
        ? $"{FailureRate.Describe(0, fewest)}, with 95 % confidence"
        : null;

    private bool FailsOnlyInOptionalParts =>
        !areOwnTests && _failed > 0 && result.Tests.All(test => test.Points == 0 || (test.Failed == 0 && !IsInconclusive(test)));

    /// <summary>Returns the whole summary as one long line, including the virtual and the real time.</summary>
    public string Line()
    {
        string remark = FailureRateBound is { } bound ? $" (every scenario {bound})"
            : HasFewTrials ? " (too few trials to find rare failures)"
            : FailsOnlyInOptionalParts ? " (only in optional parts, which cost no points)"
            : "";
        return $"{Points}; {Failures}{remark}; "
            + $"{result.VirtualTime.Ticks / TimeSpan.TicksPerSecond:N0} s of virtual time in {result.WallTime.TotalSeconds:0.0} s.";
    }

    /// <summary>Returns the summary as lines that fit a terminal.</summary>
    public IEnumerable<string> ShortLines()
    {
        if (FailureRateBound is { } bound) yield return $"Every scenario {bound}.";
        if (HasFewTrials) yield return "These are too few trials to find rare failures.";
        if (FailsOnlyInOptionalParts) yield return "Only optional parts have failures, which cost no points.";
        string last = $"{Points}; {Failures}.";
        // If the last line would wrap on a small terminal, move the counts to a line of their own.
        if (last.Length > Screen.Width)
        {
            yield return $"{char.ToUpperInvariant(Failures[0])}{Failures[1..]}.";
            last = $"{Points}; {(_failed + _notChecked == 0 ? "no failure" : "not all trials passed")}.";
        }

        yield return last;
    }

    // Whether the scenario has run, but too many of its trials were not checked.
    private static bool IsInconclusive(TestResult test) => test is { Verdict: TestVerdict.Inconclusive, Trials: > 0 };
}
