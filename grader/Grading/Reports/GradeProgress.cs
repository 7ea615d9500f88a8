using System.Diagnostics;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>Tells the user what is being graded and how far the grade has come: with a progress bar on a terminal, and with an occasional
/// line if the output goes to a log.</summary>
internal sealed class GradeProgress(IAnsiConsole console, GradeRequest request, GradeDetail detail)
{
    private const int Percent = 100;

    private static readonly TimeSpan FirstLineDelay = TimeSpan.FromSeconds(30);

    // Some job runners end a command that is silent for ten minutes.
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(5);

    private readonly Stopwatch _stopwatch = new();

    // Estimates the fraction done from simulated events, because trials differ too much in cost to be counted.
    private readonly WorkEstimate _work = new(request);

    private TimeSpan _nextLineAt = FirstLineDelay;

    // Null if the output is not a terminal, or if the grade is quiet.
    private ProgressTask? _bar;

    private int _failures;

    /// <summary>Runs a grading, and shows its progress.</summary>
    public void RunWithProgress(Action run)
    {
        if (detail != GradeDetail.Quiet) PrintHeader();
        _stopwatch.Start();
        console.RunWithProgress(detail == GradeDetail.Quiet, "Starting workers", steps: Percent, bar =>
        {
            _bar = bar;
            run();
        });
    }

    /// <summary>Updates the progress when a trial ends. Only one thread at a time may call this.</summary>
    /// <param name="result">Null for a skipped trial, and for the second run that some trials get to check determinism.</param>
    public void ReportFinished(Scenario scenario, TrialResult? result)
    {
        _work.Add(scenario, result);
        _bar?.Increment((Percent * _work.FractionDone) - _bar.Value);
        // An optional part of the lab that the student hasn't written yet doesn't count as a failure.
        if (result is null || FailureReport.IsLeftOut(scenario, result) || OptionalPart.IsMissing(result)) return;
        if (result.Verdict == Verdict.Failed) _failures++;
        if (_bar is not null)
        {
            _bar.Description = Count(_failures, "failure");
        }
        else if (detail != GradeDetail.Quiet && _stopwatch.Elapsed is var now && now >= _nextLineAt)
        {
            // The interval doubles up to SilenceMax, so that a long grade doesn't flood the log.
            _nextLineAt = now + (now < SilenceMax ? now : SilenceMax);
            console.Print($"... {(int)(Percent * _work.FractionDone)} % done, {Count(_failures, "failure")}");
        }
    }

    private void PrintHeader()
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
