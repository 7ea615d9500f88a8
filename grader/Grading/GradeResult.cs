using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Turns the results of a grade's trials into a <see cref="LabResult"/>, which is what reports show and files store.</summary>
/// <remarks>
/// <para>The result has the points of each scenario, which <see cref="Scoring"/> calculates. It also says what was graded and how, so that
/// somebody else can verify the grade. <see cref="LabResult"/> documents each property.</para>
/// <para>A grade can be split over several machines, and each then runs one <i>shard</i> of the scenarios. For example, if 10 scenarios are
/// split into two shards, the request's <c>Selected</c> has all 10, and its <c>Scenarios</c> only those of this shard. Without shards, the
/// two lists are equal.</para>
/// <para>A change must preserve this: the class only reads, and accepts trials without a result, as in a canceled grade.</para>
/// </remarks>
internal static class GradeResult
{
    /// <summary>Creates the result from the trials that have finished.</summary>
    /// <param name="table">The trials and their results. No trial may be running.</param>
    /// <param name="workerSandbox">The protections that were in effect in every process that ran trials.</param>
    public static LabResult Create(GradeRequest request, TrialTable table, TimeSpan wallTime, SandboxFeatures workerSandbox)
    {
        // A suite is a lab's set of scenarios. The built suite also knows the files from which they were loaded.
        var builtSuite = request.Suite;
        var submission = request.Submission;
        return new LabResult
        {
            Lab = builtSuite.Suite.Lab.Name,
            Submission = submission.Name,
            SubmissionHash = submission.SourceHash,
            BaseSeed = request.BaseSeed,
            Tests = [.. request.Scenarios.Select(scenario => Score(scenario, table, submission))],
            // A student's copy of a lab lacks the instructor's hidden scenarios. The result states how many points it therefore omits.
            HiddenPoints = builtSuite.Suite.HiddenPointsBeside(request.Selected),
            // This says how much of the lab was graded. It is null if no scenario with points was left out.
            Coverage = builtSuite.CoverageOf(request.Selected),
            WallTime = wallTime,
            // The compiler has handled untrusted code, too. So the result claims only the protections that it also had.
            Sandbox = workerSandbox & submission.CompilerSandbox,
            Framework = Release.Current,
            CourseRelease = builtSuite.CourseRelease,
            SuiteHash = builtSuite.SourceHash,
            // A lab may build on earlier labs. This names those for which a test double ran instead of the student's solution.
            Models = submission.Job.Models,
            Notes = submission.Notes,
            Shard = request.Shard?.ToString(),
            // This hash is the same in all shards of one grade.
            ShardOf = request.ShardOf,
        };
    }

    /// <summary>Calculates a scenario's points from its finished trials, and adds the student's source lines to its failures.</summary>
    private static TestResult Score(Scenario scenario, TrialTable table, LoadedSubmission submission)
    {
        var finished = new List<(int Number, TrialResult Result)>();
        for (int index = 0; index < table.Trials.Count; index++)
        {
            if (table.ScenarioOf(index) == scenario.Name && table.Results[index] is { } result)
                finished.Add((table.Trials[index].Number, result));
        }

        var scored = Scoring.Combine(scenario, finished, submission.Commands);
        return scored with { Failures = [.. scored.Failures.Select(submission.Sources.Describe)] };
    }
}
