using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Makes results without running a trial.</summary>
internal static class SampleResult
{
    /// <summary>Makes a result with the scenarios <c>a</c>, <c>b</c> and <c>c</c>.</summary>
    /// <param name="passed">The names of the scenarios that pass.</param>
    /// <param name="points">The points of each scenario.</param>
    public static LabResult Of(string passed, int points = 1) => new()
    {
        Lab = "any",
        Submission = "s",
        SubmissionHash = passed,
        BaseSeed = 1,
        WallTime = TimeSpan.Zero,
        Framework = Release.Current,
        SuiteHash = "",
        Tests = [.. "abc".Select(name => Test($"{name}", points, passed.Contains(name, StringComparison.Ordinal)))],
    };

    private static TestResult Test(string name, int points, bool isPassed) => new()
    {
        Name = name,
        Part = "A",
        Points = points,
        Score = isPassed ? points : 0,
        Verdict = isPassed ? TestVerdict.Passed : TestVerdict.Failed,
        Passed = 0,
        Failed = 0,
        Inconclusive = 0,
        Failures = [],
        VirtualTime = TimeSpan.Zero,
        Rpcs = 0,
        Events = 0,
    };
}
