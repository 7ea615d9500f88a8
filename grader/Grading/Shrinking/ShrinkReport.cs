using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>Prints the progress and the result of shrinking, which removes from a failing trial all that its failure doesn't
/// need.</summary>
/// <remarks>
/// <para>The result says how much smaller the run has become, and then tells the run's <i>story</i>: its events in plain sentences. If the
/// scenario generates random steps, the size is given in steps, and otherwise in faults and delays.</para>
/// <para>Text from a run may come from the submission, so it goes through <c>PlainText.Line</c> before it is printed.</para>
/// </remarks>
internal sealed class ShrinkReport(IAnsiConsole console)
{
    private const int LineLengthMax = 2000;

    /// <summary>Whether the story is followed by the body of the failure report. Turn it off if the whole report will be printed
    /// afterwards.</summary>
    public bool ShowsEvidence { get; init; } = true;

    /// <summary>Runs the shrinking, while a spinner shows the size of the smallest run so far.</summary>
    /// <param name="run">Does the shrinking. It calls the given action with each smaller run and the number of attempts so far.</param>
    public ShrinkResult RunWithProgress(Scenario scenario, ulong seed, Func<Action<FailingRun, int>, ShrinkResult> run)
    {
        Print($"Shrinking {scenario.Name}, seed {Seeds.Format(seed)}.");
        return console.RunWithSpinner("Starting workers", show => run((best, attempts) =>
            show($"{Faults(best)}{(best.OperationCount > 0 ? $", {Count(best.OperationCount, "operation")}" : "")} after {Count(attempts, "run")}")));
    }

    /// <summary>Prints the result of shrinking.</summary>
    /// <param name="shown">The explanation of the smallest run.</param>
    public void Print(Scenario scenario, ShrinkResult run, ShownFailure shown)
    {
        var shrinker = run.Shrinker;
        var (before, after) = (shrinker.Original!, shrinker.Best);
        // Prefer the traced replay, because only that has events.
        var smallest = shown.Run ?? after.Result;
        // If the comparison throws, Guarded returns null, so that the rest is still printed.
        var warnings = shown.RunGuarded("comparison with the trial", () =>
            OtherBugSigns.WarningLinesFor(before, after, run.Stalled is null ? null : Stall.Explain(run.Stalled.Run),
                Stall.Explain(smallest.Run)));
        Print("");
        Print($"{Summary(before, after)}. Shrinking took {Count(shrinker.Attempts, "run")} and {run.Elapsed.TotalSeconds:0.0} s.");
        if (run.CutShort is { } reason) Print(reason);
        // The trial failed for lack of progress, but there was no time left to trace it for the comparison above.
        if (before.Failure.Kind == FailureKind.Liveness && run.Stalled is null)
            Print("This run was not compared with the trial, so it may be stuck for another reason.");
        Print("");
        Print($"{scenario.Title}:");
        foreach (string line in Story.DescribeLastingDeviations(smallest.Run))
        {
            Print($"     All along, {PlainText.Line(line, LineLengthMax)}.");
        }
        foreach (string line in Story.Of(smallest.Run)) Print(shown.Report.PathFor(PlainText.Line(line, LineLengthMax)));
        if (ShowsEvidence)
        {
            Print("");
            console.Print(shown.Body());
        }

        Print("");
        foreach (string line in warnings ?? [])
            Print(shown.Report.PathFor(PlainText.Line(line, LineLengthMax)));
        if (run.IsNondeterministic) Print("Two runs with the same seed and the same faults differed: the submission is not deterministic.");
    }

    /// <summary>Prints the path of the saved run, and the command that repeats it.</summary>
    public void PrintSaved(string path, string replay)
    {
        Print($"Saved in {path}; to replay it:");
        Print($"  {replay}");
    }

    /// <summary>Prints where to find the run's picture, an HTML diagram.</summary>
    /// <param name="path">Null if the picture could not be made.</param>
    public void PrintPicture(string? path) => Print(path is null
        ? "The picture could not be made. A debugger now runs the shrunk trial."
        : $"To see it as a picture, open {path} in a browser. A debugger now runs it, too.");

    /// <summary>Prints a different failure that turned up during shrinking.</summary>
    /// <param name="replay">The command that repeats it.</param>
    /// <param name="pathFor">Rewrites the source paths in a text, so that they can be opened from the terminal.</param>
    public void PrintOther(FailingRun other, string path, string replay, Func<string, string> pathFor)
    {
        string reason = pathFor(PlainText.Line(other.Failure.Reason));
        Print("");
        Print($"The search also found another failure ({FailureReport.KindName(other.Failure.Kind)}): {reason}");
        Print($"  seed {Seeds.Format(other.Attempt.Seed)}, {Faults(other)}, saved in {path}:");
        Print($"  {replay}");
    }

    // For example: "Smaller run: 2 faults or delays instead of 140, 3 operations instead of 60".
    private static string Summary(FailingRun before, FailingRun after)
    {
        List<string> parts = [];
        parts.Add(Steps(before) > 0
            ? Count(Steps(after), "step") + InsteadOf(Steps(before), Steps(after))
            : Faults(after) + (after.DeviationCount == 0 ? "" : InsteadOf(before.DeviationCount, after.DeviationCount)));
        if (after.OperationCount > 0)
        {
            parts.Add(Count(after.OperationCount, "operation") + InsteadOf(before.OperationCount, after.OperationCount));
        }
        bool isSmaller = after.Keys.Count < before.Keys.Count;
        return $"{(isSmaller ? "Smaller run" : "Nothing was left out")}: {string.Join(", ", parts)}";
    }

    private static string InsteadOf(int before, int after) => before == after ? "" : $" instead of {before:N0}";

    private static int Steps(FailingRun finding) => finding.Keys.Count(DeviationKinds.IsStep);

    private static string Faults(FailingRun finding) => finding.DeviationCount switch
    {
        _ when Steps(finding) > 0 => Count(Steps(finding), "step"),
        0 => "no faults or delays",
        1 => "1 fault or delay",
        var number => $"{number:N0} faults or delays",
    };

    private void Print(string line) => console.Print(line);
}
