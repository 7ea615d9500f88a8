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
            Commands = [report.IsUnwritten ? replay.Watch() : again],
        };
    }

    /// <summary>Adds the evidence of a run that was ordered with its events and fields, or says what is missing.</summary>
    public static FailureReport Explained(this FailureReport report, Scenario scenario, TrialResult traced)
    {
        if (traced.Run.Trace.Count == 0) return report with { LacksEvents = HostEnded.Is(traced) && report.OrderForPicture() is not null };
        return report.WithEventsOf(traced) with { LacksFields = traced.Run.Fields is null && !scenario.IsHidden };
    }

    /// <summary>Returns the report of a single run without its title and its command, for a command that has printed these.</summary>
    public static List<ReportLine> BodyOf(Scenario scenario, TrialResult traced, LoadedSubmission submission, bool isVerbose = false)
    {
        if (traced.Run.Failure is null) return [];
        var report = FailureReport.Of(scenario, traced).With(submission).Explained(scenario, traced) with { Commands = [] };
        return new ReportLayout(report) { IsVerbose = isVerbose }.Body();
    }

    /// <summary>Creates the page of a run. It quotes only the submission's own lines.</summary>
    public static RunPage PageOf(Scenario scenario, TrialResult traced, LoadedSubmission submission, IReadOnlyList<string> replays) =>
        new(scenario.Title, traced) { Replays = replays, PathFor = submission.FromHere, MayQuote = submission.Sources.Has };

    /// <summary>Creates the order for the trial that a picture shows; null if the trial has no useful events.</summary>
    public static TrialOrder? OrderForPicture(this FailureReport report) => !report.IsUnwritten && FailureReport.IsRepeatable(report.Kind)
        ? TrialOrder.ToShow(report.Scenario, report.Seed)
        : null;

    /// <summary>Adds a picture of the trial to the report that a student should start with, and lets a debugger run that trial.</summary>
    /// <param name="report">The report.</param>
    /// <param name="catalog">The repository in which to write the picture.</param>
    /// <param name="submission">The submission.</param>
    /// <param name="scenario">The scenario.</param>
    /// <param name="traced">The trial, if possible with its events; null if it was not run again.</param>
    public static FailureReport Show(
        this FailureReport report, LabCatalog catalog, LoadedSubmission submission, Scenario scenario, TrialResult? traced)
    {
        string lab = submission.Replay.Lab;
        if (traced is null or { Verdict: Verdict.Passed })
            traced = TrialResult.WithoutRun(report.Seed, new Failure(FailureKind.Worker, report.Reason, TimeSpan.Zero));
        else
            report = report.Explained(scenario, traced);
        string path = PictureFile.PathOf(lab, scenario, isShrunk: false);
        var page = PageOf(scenario, traced, submission, report.Commands) with
        {
            PathFor = source => Path.GetFullPath(submission.FromHere(source)),
        };
        string? picture = traced.Run.Trace.Count == 0 ? null : PictureFile.Write(catalog.Root, path, page);
        new ShownTrials(catalog.Root).Show(ShownTrial.Of(lab, scenario, traced) with { Picture = picture, Models = submission.Job.Models });
        if (submission.Replay.Submission is null && scenario.Plan is null && !report.IsUnwritten)
            new RememberedSeeds(catalog.Root).Update(lab, scenario.SeedName, failed: [report.Seed], passed: []);
        bool canShrink = report is { CanShrink: true, IsUnwritten: false } && scenario.Plan is null;
        return report with
        {
            Picture = picture is null ? null : SourcePaths.FromHere(catalog, picture),
            ShrinkCommand = canShrink ? submission.Replay.ForLast("shrink") : null,
        };
    }
}
