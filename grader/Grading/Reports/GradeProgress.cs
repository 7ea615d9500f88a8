using System.Diagnostics;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>Says what is graded, and shows the progress: as a bar on a terminal, and otherwise as a line now and then.</summary>
internal sealed class GradeProgress(IAnsiConsole console, GradeRequest request, GradeDetail detail)
{
    private const int Percent = 100;

    private static readonly TimeSpan FirstLine = TimeSpan.FromSeconds(30);

    // Some job runners end a command that is silent for ten minutes.
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(5);

    private readonly Stopwatch _watch = new();
    private readonly WorkEstimate _work = new(request);
    private TimeSpan _nextLine = FirstLine;
    private ProgressTask? _bar;
    private int _failures;

    /// <summary>Runs a grading, and shows its progress.</summary>
    public void Watch(Action run)
    {
        if (detail != GradeDetail.Quiet) PrintHead();
        _watch.Start();
        console.Watch(detail == GradeDetail.Quiet, "Starting workers", Percent, bar =>
        {
            _bar = bar;
            run();
        });
    }

    /// <summary>Updates the progress when a trial ends; the result is null for a repetition or a skipped trial.</summary>
    public void Finished(Scenario scenario, TrialResult? result)
    {
        _work.Add(scenario, result);
        _bar?.Increment((Percent * _work.FractionDone) - _bar.Value);
        if (result is null || FailureReport.IsLeftOut(scenario, result) || OptionalPart.IsMissing(result)) return;
        if (result.Verdict == Verdict.Failed) _failures++;
        if (_bar is not null)
        {
            _bar.Description = Count(_failures, "failure");
        }
        else if (detail != GradeDetail.Quiet && _watch.Elapsed is var now && now >= _nextLine)
        {
            _nextLine = now + (now < SilenceMax ? now : SilenceMax);
            console.Print($"... {(int)(Percent * _work.FractionDone)} % done, {Count(_failures, "failure")}");
        }
    }

    private void PrintHead()
    {
        string lab = request.Suite.Suite.Lab.Name;
        bool isVerbose = detail == GradeDetail.Verbose;
        string seed = isVerbose || request.BaseSeed != Seeds.OfLab(lab) ? $", base seed {Seeds.Format(request.BaseSeed)}" : "";
        string jobs = isVerbose ? $", {Count(request.Jobs, "trial")} at a time" : "";
        int withoutPoints = request.Scenarios.Count(scenario => scenario.Points == 0);
        string optional = withoutPoints > 0 && withoutPoints < request.Scenarios.Count ? $" ({withoutPoints} optional)" : "";
        console.Print($"Grading {lab} with the code in '{request.Submission.Name}': {Count(request.Scenarios.Count, "scenario")}{optional}{seed}{jobs}.");
        if (request.Suite.CourseRelease is { } release)
            console.Print($"Course release {PlainText.Line(release, most: 100)}, on release {Release.Current} of Labs.");
    }
}
