using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The result of a submission that can't run, because it does not compile or breaks a rule: no points, and the reason.</summary>
internal static class Refusal
{
    /// <summary>Creates the result.</summary>
    /// <param name="baseSeed">The seed, or the id of the set of seeds.</param>
    public static LabResult Result(
        BuiltSuite suite, IReadOnlyList<Scenario> scenarios, string submission, ulong baseSeed, string reason) => new()
        {
            Lab = suite.Suite.Lab.Name,
            Submission = submission,
            SubmissionHash = "",
            BaseSeed = baseSeed,
            Tests = [.. scenarios.Select(scenario => WithoutTrials(scenario, suite.Suite.Lab))],
            HiddenPoints = suite.Suite.HiddenPointsBeside(scenarios),
            Coverage = suite.CoverageOf(scenarios),
            WallTime = TimeSpan.Zero,
            Framework = Release.Current,
            CourseRelease = suite.CourseRelease,
            SuiteHash = suite.SourceHash,
            Refusal = reason,
        };

    private static TestResult WithoutTrials(Scenario scenario, Lab lab) =>
        Scoring.Combine(scenario, trials: [], new SuggestedCommands(lab.Name, null, [])) with { Verdict = TestVerdict.Failed };
}
