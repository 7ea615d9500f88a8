using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>Prints the progress and the result of shrinking, which reduces a failing trial to what its failure needs.</summary>
/// <remarks>
/// <para>Shrinking (which messages call "the search") reruns the trial with fewer and fewer of its faults, delays and clients' operations.
/// In a scenario that generates random <i>steps</i>, it removes steps too.</para>
/// <para>The result has these sections: how much smaller the run has become; its <i>story</i>, the events in plain sentences; the body of
/// the failure report; and warnings.</para>
/// <para>Text from a run may come from the submission. So it goes through <c>PlainText.Line</c>, which makes it safe for a terminal and
/// limits its length.</para>
/// </remarks>
internal sealed class ShrinkReport(IAnsiConsole console)
{
    private const int LineLengthMax = 2000;

    /// <summary>Whether the story is followed by the body of the failure report. Turn it off if the whole report will be printed
    /// afterwards.</summary>
    public bool ShowsEvidence { get; init; } = true;

    /// <summary>Runs the shrinking, while a spinner shows the size of the smallest run so far.</summary>
    /// <param name="run">Does the shrinking. It calls the given action with each smaller run and the number of reruns so far.</param>
    public ShrinkResult RunWithProgress(Scenario scenario, ulong seed, Func<Action<FailingRun, int>, ShrinkResult> run)
    {
        Print($"Shrinking {scenario.Name}, seed {Seeds.Format(seed)}.");
        return console.RunWithSpinner("Starting workers", show => run((best, attempts) =>
            show($"{DescribeSize(best)}{(best.OperationCount > 0 ? $", {Count(best.OperationCount, "operation")}" : "")} after {Count(attempts, "run")}")));
    }

    /// <summary>Prints the result of shrinking.</summary>
    /// <param name="run">The outcome of the whole shrinking, with the original run and the smallest one.</param>
    /// <param name="shown">The failure report of the smallest run.</param>
    public void Print(Scenario scenario, ShrinkResult run, ShownFailure shown)
    {
        var shrinker = run.Shrinker;
        var (before, after) = (shrinker.Original!, shrinker.Best);
        // shown.Run is a replay of the smallest run that has recorded the events for the story. It is null if the replay went differently.
        var smallest = shown.Run ?? after.Result;
        // Shrinking can drift to another bug that breaks the same rule, so compare the smallest run with the original trial. If that trial
        // stalled (failed for lack of progress), Stalled has its events, and Stall.Explain finds the source lines at which it was stuck. If
        // the comparison throws, RunGuarded adds a note to the report and returns null.
        var warnings = shown.RunGuarded("comparison with the trial", () =>
            OtherBugSigns.WarningLinesFor(before, after, run.Stalled is null ? null : Stall.Explain(run.Stalled.Run),
                Stall.Explain(smallest.Run)));
        Print("");
        Print($"{Summary(before, after)}. Shrinking took {Count(shrinker.Attempts, "run")} and {run.Elapsed.TotalSeconds:0.0} s.");
        if (run.CutShort is { } reason) Print(reason);
        // The original trial stalled, but there was no time left to record its events for the comparison above.
        if (before.Failure.Kind == FailureKind.Liveness && run.Stalled is null)
            Print("This run was not compared with the trial, so it may be stuck for another reason.");
        Print("");
        Print($"{scenario.Title}:");
        // Conditions that last for the whole run, such as jitter, come first. The indent aligns them with the story's numbered lines.
        foreach (string line in Story.DescribeLastingDeviations(smallest.Run))
        {
            Print($"     All along, {PlainText.Line(line, LineLengthMax)}.");
        }
        // PathFor rewrites the source paths in a line, so that they can be opened from the terminal.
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

    /// <summary>Prints the sentences about files that were moved to make room for a saved run.</summary>
    public void PrintMoved(IEnumerable<string> sentences)
    {
        foreach (string sentence in sentences) Print(sentence);
    }

    /// <summary>Prints where to find the run's picture, an HTML diagram.</summary>
    /// <remarks>The sentence about the debugger assumes that the caller saves the shrunk run as the trial to debug.</remarks>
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
        Print($"  seed {Seeds.Format(other.Attempt.Seed)}, {DescribeSize(other)}, saved in {path}:");
        Print($"  {replay}");
    }

    // For example: "Smaller run: 2 faults or delays instead of 140, 3 operations instead of 60". A run's Keys name everything that
    // shrinking can remove. OperationCount counts the clients' operations among them, and DeviationCount all others, including steps.
    private static string Summary(FailingRun before, FailingRun after)
    {
        List<string> parts = [];
        parts.Add(Steps(before) > 0
            ? Count(Steps(after), "step") + InsteadOf(Steps(before), Steps(after))
            : DescribeSize(after) + (after.DeviationCount == 0 ? "" : InsteadOf(before.DeviationCount, after.DeviationCount)));
        if (after.OperationCount > 0)
        {
            parts.Add(Count(after.OperationCount, "operation") + InsteadOf(before.OperationCount, after.OperationCount));
        }
        // Compare all keys, because the printed counts omit the faults and delays of a run with steps.
        bool isSmaller = after.Keys.Count < before.Keys.Count;
        return $"{(isSmaller ? "Smaller run" : "Nothing was left out")}: {string.Join(", ", parts)}";
    }

    private static string InsteadOf(int before, int after) => before == after ? "" : $" instead of {before:N0}";

    private static int Steps(FailingRun failing) => failing.Keys.Count(DeviationKinds.IsStep);

    // Gives the size in steps if the run has any, and otherwise in faults and delays.
    private static string DescribeSize(FailingRun failing) => failing.DeviationCount switch
    {
        _ when Steps(failing) > 0 => Count(Steps(failing), "step"),
        0 => "no faults or delays",
        1 => "1 fault or delay",
        var number => $"{number:N0} faults or delays",
    };

    private void Print(string line) => console.Print(line);
}
