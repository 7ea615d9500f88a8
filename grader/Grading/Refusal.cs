using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Creates the result for a submission that can't be run, for example because it doesn't compile or uses a banned API.</summary>
/// <remarks>Reports and gradebooks still need a result. It has the usual form, with every scenario failed without any trial, and it states
/// the reason.</remarks>
internal static class Refusal
{
    /// <summary>Creates a result with no points.</summary>
    /// <param name="submission">The submission's name.</param>
    /// <param name="baseSeed">The <see cref="GradeSettings.BaseSeed"/> that the grade would have had.</param>
    /// <param name="reason">The message for the student, such as the compiler's errors.</param>
    public static LabResult Result(
        BuiltSuite suite, IReadOnlyList<Scenario> scenarios, string submission, ulong baseSeed, string reason) => new()
        {
            Lab = suite.Suite.Lab.Name,
            Submission = submission,
            SubmissionHash = "",
            BaseSeed = baseSeed,
            Tests = [.. scenarios.Select(scenario => WithoutTrials(scenario, suite.Suite.Lab))],
            // These two state what the maximum omits: the instructor's hidden scenarios, and the scenarios that were not selected.
            HiddenPoints = suite.Suite.HiddenPointsBeside(scenarios),
            Coverage = suite.CoverageOf(scenarios),
            WallTime = TimeSpan.Zero,
            Framework = Release.Current,
            CourseRelease = suite.CourseRelease,
            SuiteHash = suite.SourceHash,
            Refusal = reason,
        };

    // Scoring calls a scenario without trials inconclusive, so the verdict is overridden.
    private static TestResult WithoutTrials(Scenario scenario, Lab lab)
    {
        var commands = new SuggestedCommands(lab.Name, Submission: null, WithReference: []);
        return Scoring.Combine(scenario, trials: [], commands) with { Verdict = TestVerdict.Failed };
    }
}
