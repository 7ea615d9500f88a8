using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>Prints how a failing trial is shrunk, and the events of the shortest run.</summary>
internal sealed class ShrinkReport(IAnsiConsole console)
{
    private const int LineMax = 2000;

    /// <summary>Whether the evidence follows the story. It needn't if a whole report follows.</summary>
    public bool ShowsEvidence { get; init; } = true;

    /// <summary>Runs a search, and shows its progress.</summary>
    /// <param name="run">The search, which gets the action to call for each smaller run.</param>
    public ShrinkResult Watch(Scenario scenario, ulong seed, Func<Action<Finding, int>, ShrinkResult> run)
    {
        Print($"Shrinking {scenario.Name}, seed {Seeds.Format(seed)}.");
        return console.Spin("Starting workers", show => run((best, attempts) =>
            show($"{Faults(best)}{(best.Operations > 0 ? $", {Count(best.Operations, "operation")}" : "")} after {Count(attempts, "run")}")));
    }

    public void Print(Scenario scenario, ShrinkResult run, ShownFailure shown)
    {
        var shrinker = run.Shrinker;
        var (before, after) = (shrinker.Original!, shrinker.Best);
        var smallest = shown.Run ?? after.Result;
        var warnings = shown.Guarded("comparison with the trial", () =>
            OtherBugSigns.Of(before, after, run.Stalled is null ? null : Stall.In(run.Stalled.Run), Stall.In(smallest.Run)));
        Print("");
        Print($"{Summary(before, after)}. Shrinking took {Count(shrinker.Attempts, "run")} and {run.Elapsed.TotalSeconds:0.0} s.");
        if (run.CutShort is { } reason) Print(reason);
        if (before.Failure.Kind == FailureKind.Liveness && run.Stalled is null)
            Print("This run was not compared with the trial, so it may be stuck for another reason.");
        Print("");
        Print($"{scenario.Title}:");
        foreach (string line in Story.Lasting(smallest.Run)) Print($"     All along, {PlainText.Line(line, LineMax)}.");
        foreach (string line in Story.Of(smallest.Run)) Print(shown.Report.PathFor(PlainText.Line(line, LineMax)));
        if (ShowsEvidence)
        {
            Print("");
            console.Print(shown.Body());
        }

        Print("");
        foreach (string line in warnings ?? [])
            Print(shown.Report.PathFor(PlainText.Line(line, LineMax)));
        if (run.IsNondeterministic) Print("Two runs with the same seed and the same faults differed: the submission is not deterministic.");
    }

    /// <summary>Prints the path of the saved run, and the command that repeats it.</summary>
    public void PrintSaved(string path, string replay)
    {
        Print($"Saved in {path}; to replay it:");
        Print($"  {replay}");
    }

    /// <summary>Prints the path of the run's picture; null if there is none.</summary>
    public void PrintPicture(string? path) => Print(path is null
        ? "The picture could not be made. A debugger now runs the shrunk trial."
        : $"To see it as a picture, open {path} in a browser. A debugger now runs it, too.");

    /// <summary>Prints another failure that the search found.</summary>
    public void PrintOther(Finding other, string path, string replay, Func<string, string> pathFor)
    {
        string reason = pathFor(PlainText.Line(other.Failure.Reason));
        Print("");
        Print($"The search also found another failure ({FailureReport.Word(other.Failure.Kind)}): {reason}");
        Print($"  seed {Seeds.Format(other.Attempt.Seed)}, {Faults(other)}, saved in {path}:");
        Print($"  {replay}");
    }

    private static string Summary(Finding before, Finding after)
    {
        List<string> parts = [];
        parts.Add(Steps(before) > 0
            ? Count(Steps(after), "step") + InsteadOf(Steps(before), Steps(after))
            : Faults(after) + (after.Deviations == 0 ? "" : InsteadOf(before.Deviations, after.Deviations)));
        if (after.Operations > 0) parts.Add(Count(after.Operations, "operation") + InsteadOf(before.Operations, after.Operations));
        bool isSmaller = after.Keys.Count < before.Keys.Count;
        return $"{(isSmaller ? "Smaller run" : "Nothing was left out")}: {string.Join(", ", parts)}";
    }

    private static string InsteadOf(int before, int after) => before == after ? "" : $" instead of {before:N0}";

    private static int Steps(Finding finding) => finding.Keys.Count(DeviationKinds.IsStep);

    private static string Faults(Finding finding) => finding.Deviations switch
    {
        _ when Steps(finding) > 0 => Count(Steps(finding), "step"),
        0 => "no faults or delays",
        1 => "1 fault or delay",
        var number => $"{number:N0} faults or delays",
    };

    private void Print(string line) => console.Print(line);
}
