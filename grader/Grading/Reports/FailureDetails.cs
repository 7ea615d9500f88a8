using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Adds details of the submission to a failure's report: paths to open, commands to paste, a picture.</summary>
internal static class FailureDetails
{
    /// <summary>Adds paths and commands to a report.</summary>
    public static FailureReport With(this FailureReport report, LoadedSubmission submission)
    {
        var replay = submission.Replay;
        string again = replay.For(report.Scenario, report.Seed);
        return report with
        {
            Handout = $"labs/{replay.Lab}/README.md",
            Violation = report.Violation.WithTexts(submission.FromHere),
            PathFor = submission.FromHere,
            Commands = report.IsUnwritten ? [replay.Watch()]
                : report.CanShrink ? [replay.Shrink(report.Scenario, report.Seed), again]
                : [again],
        };
    }

    /// <summary>Creates the order for the trial that a picture shows; null if the trial has no useful events.</summary>
    public static TrialOrder? OrderForPicture(this FailureReport report) => !report.IsUnwritten && FailureReport.IsRepeatable(report.Kind)
        ? new TrialOrder(report.Scenario, 0, report.Seed, KeepTrace: true) { Schedule = Schedule.Everything }
        : null;

    /// <summary>Adds a picture of the trial to a report.</summary>
    /// <param name="report">The report.</param>
    /// <param name="catalog">The repository in which to write the picture.</param>
    /// <param name="lab">The lab's name.</param>
    /// <param name="scenario">The scenario.</param>
    /// <param name="traced">The trial, which was run with its events.</param>
    public static FailureReport WithPicture(
        this FailureReport report, LabCatalog catalog, string lab, Scenario scenario, TrialResult traced) =>
        traced.Verdict != Verdict.Passed
        && PictureFile.Write(catalog.Root, lab, scenario, traced, report.Commands, report.PathFor) is { } picture
            ? report.WithEventsOf(traced) with { Picture = SourcePaths.FromHere(catalog, picture) }
            : report;
}
