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
        var replay = submission.Replay with { NamesRelease = false };
        string again = replay.For(report.Scenario, report.Seed);
        return report with
        {
            Handout = $"labs/{replay.Lab}/README.md",
            Violation = report.Violation.WithTexts(submission.FromHere),
            PathFor = submission.FromHere,
            TextOf = submission.Sources.TextOf,
            ModelAdvice = replay.ModelAdvice(report.Scenario),
            Commands = report.IsUnwritten ? [replay.Watch()]
                : report.CanShrink ? [replay.Shrink(report.Scenario, report.Seed), again]
                : [again],
        };
    }

    /// <summary>Returns the lines that follow the failure of a single run: its code, rule, clues and state.</summary>
    public static IEnumerable<string> After(Scenario scenario, TrialResult traced, SourceLines sources)
    {
        var report = FailureReport.Of(scenario, traced) with { TextOf = sources.TextOf };
        string[] rule = report.Violation.Rule is null ? [] : [$"The rule {report.Violation.RuleText()}"];
        return [.. report.CodeLines(), .. rule, .. Stall.In(traced.Run)?.Lines() ?? [], .. report.StateLines()];
    }

    /// <summary>Creates the order for the trial that a picture shows; null if the trial has no useful events.</summary>
    public static TrialOrder? OrderForPicture(this FailureReport report) => !report.IsUnwritten && FailureReport.IsRepeatable(report.Kind)
        ? new TrialOrder(report.Scenario, 0, report.Seed, KeepTrace: true) { KeepFields = true, Schedule = Schedule.Everything }
        : null;

    /// <summary>Adds a picture of the trial to the report that a student should start with, and lets a debugger run that trial.</summary>
    /// <param name="report">The report.</param>
    /// <param name="catalog">The repository in which to write the picture.</param>
    /// <param name="submission">The submission.</param>
    /// <param name="scenario">The scenario.</param>
    /// <param name="traced">The trial, if possible with its events; null if it was not run again.</param>
    /// <param name="path">The picture's path from the repository's root; null for that of the scenario.</param>
    public static FailureReport Show(
        this FailureReport report,
        LabCatalog catalog,
        LoadedSubmission submission,
        Scenario scenario,
        TrialResult? traced,
        string? path = null)
    {
        string lab = submission.Replay.Lab;
        if (traced is null or { Verdict: Verdict.Passed })
            traced = TrialResult.WithoutRun(report.Seed, new Failure(FailureKind.Worker, report.Reason, TimeSpan.Zero));
        path ??= PictureFile.PathOf(lab, scenario, isShrunk: false);
        var page = new RunPage(scenario.Title, traced)
        {
            Replays = report.Commands,
            PathFor = source => Path.GetFullPath(report.PathFor(source)),
        };
        string? picture = traced.Run.Trace.Count == 0 ? null : PictureFile.Write(catalog.Root, path, page);
        new ShownTrials(catalog.Root).Show(ShownTrial.Of(lab, scenario, traced) with { Picture = picture, Models = submission.Job.Models });
        if (submission.Replay.Submission is null && scenario.Plan is null && !report.IsUnwritten)
            new RememberedSeeds(catalog.Root).Update(lab, scenario.SeedName, failed: [report.Seed], passed: []);
        return picture is null ? report : report.WithEventsOf(traced) with { Picture = SourcePaths.FromHere(catalog, picture) };
    }
}
