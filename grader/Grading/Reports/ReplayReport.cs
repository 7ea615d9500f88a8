using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>Prints one trial: its events in order, the submission's output, and the result.</summary>
internal sealed class ReplayReport(IAnsiConsole console, EventLines events, ReportPlace place)
{
    private const int LineMax = 2000;
    private const int LastEvents = 30;

    // The empty line above the result, and the next prompt.
    private const int RowsAround = 2;

    private Reminder _result = new([]);

    /// <summary>Whether to print all evidence of a failure.</summary>
    public bool IsVerbose { get; init; }

    public required IReadOnlyList<Testing.Rule> Rules { get; init; }

    /// <summary>Whether a person reads the output as it scrolls by.</summary>
    public required bool IsOnScreen { get; init; }

    /// <summary>Prints the trial.</summary>
    /// <param name="graded">The trial as it is graded, untraced.</param>
    /// <param name="traced">The same trial, traced.</param>
    /// <param name="shown">The explanation of that run.</param>
    /// <param name="field">The field whose changes replace the events; null for none.</param>
    /// <exception cref="InputException">The run has no such field.</exception>
    public void Print(Scenario scenario, TrialResult graded, TrialResult traced, ShownFailure shown, string? field)
    {
        var listed = field is null ? traced.Run.Trace : ChangesAndFaults(traced.Run, field);
        Print($"{scenario.Name}, seed {Seeds.Format(graded.Seed)}");
        Print("");
        string? cut = PrintEvents(listed, shown.Report.Diagnosis, mayCut: IsOnScreen && field is null && !events.HasFilter);
        if (traced.Run.Trace.Count == 0) Print("No events were recorded.");

        // Printed lines are among the events, if there are any.
        if (traced.Run.Trace.Count == 0) PrintBlock("The submission printed:", traced.Console);
        PrintBlock("Details:", ExactLines.Merge(graded, traced).Run.Failure?.Details ?? "");
        Print("");
        _result = new Reminder(ResultOf(scenario, graded));
        Print(_result.Lines);
        if (traced.Run.Failure is not null) Print(shown.Body(IsVerbose));
        var advice = new AdviceLayout(Rules) { PathFor = place.PathFor }.Blocks([.. Advice.In(scenario, [traced])], failures: []);
        Print([.. advice.SelectMany(block => block.Lines)]);
        if (cut is not null) Print(cut);
        if (KilledOrDied.Is(graded)) return;
        Print($"Trace hash {Seeds.Format(graded.Run.TraceHash)}, {graded.Run.Events:N0} events, {graded.Run.Calls:N0} calls.");
        PrintOtherCourse(scenario, graded, traced);
    }

    /// <summary>Prints a sentence about the release that has recorded the trial.</summary>
    public void PrintCaveat(string caveat)
    {
        Print("");
        Print(caveat);
    }

    /// <summary>Repeats the result if it has scrolled off the screen.</summary>
    public void PrintReminder()
    {
        if (!IsOnScreen || !_result.ScrollsOff(console, RowsAround)) return;
        Print("");
        Print(_result.Lines);
    }

    /// <summary>Compares the trial with the file that its schedule came from.</summary>
    public void PrintComparison(ScheduleFile file, TrialResult graded, bool isOtherRelease)
    {
        Print("");
        var (run, failure) = (graded.Run, graded.Run.Failure);
        // A later release may word the reason differently.
        if (failure is not null && run.TraceHash == file.TraceHash && FailureReport.Word(failure.Kind) == file.Kind)
            Print("The run is the same as that of the file, event by event.");
        else if (failure is not null && FailureReport.Word(failure.Kind) == file.Kind && failure.Reason == file.Reason)
            Print($"The failure is the same as in the file, but the events before it differ (trace hash {Seeds.Format(file.TraceHash)} there){(isOtherRelease ? "" : ": the submission has changed")}.");
        else
            Print($"The file recorded a different failure ({file.Kind}): {place.PathFor(PlainText.Line(file.Reason))}");
        if (run.UnusedKeys.Count == 0) return;
        Print($"{run.UnusedKeys.Count:N0} of {file.Deviations.Count:N0} faults and delays in the file didn't happen:");
        foreach (string key in run.UnusedKeys) Print($"  {PlainText.Line(key)}");
    }

    /// <summary>Prints the steps of a plan that didn't happen, because the run never reached them.</summary>
    public void PrintUnreached(TrialResult result)
    {
        // A step of a hidden plan may have run with another name for its message.
        var reached = PlanStep.In(result.Run.Deviations.Select(deviation => deviation.Key)).Select(step => step.Number);
        foreach (var step in PlanStep.In(result.Run.UnusedKeys).ExceptBy(reached, step => step.Number))
            Print($"The run never reached step {step.Number}: {PlainText.Line(step.Text)}");
    }

    public void PrintPicture(string path) => Print($"To see it as a picture, open {path} in a browser.");

    private static IReadOnlyList<TraceEvent> ChangesAndFaults(RunResult run, string field)
    {
        if (run.Trace.Count == 0) return [];
        if (run.Fields is null) throw new InputException("this run has no fields, because its scenario is hidden or they could not be read; remove --field");
        var listing = new FieldListing(run);
        var changes = listing.ChangesOf(field);
        if (changes.Count == 0)
        {
            string hint = Nearest.Hint(field, listing.Names, all: $"choose from {string.Join(", ", listing.Names)}");
            throw new InputException($"your code has no field or key '{field}' in this run; {hint}");
        }

        var nodes = changes.Select(change => change.Node).ToHashSet();
        var faults = run.Trace.Where(happened => happened.Is(EventRoles.Fault) && nodes.Contains(happened.Node));
        return [.. faults.Concat(changes).OrderBy(happened => happened.At).ThenBy(happened => happened.Id)];
    }

    private void PrintBlock(string title, string text)
    {
        if (text.Length == 0) return;
        Print("");
        Print(title);
        foreach (string line in PlainText.Lines(text, most: 64 * 1024).TrimEnd('\n').Split('\n'))
            Print($"  | {place.PathFor(line)}");
    }

    // Returns a sentence that says what was left out; null if nothing was.
    private string? PrintEvents(IReadOnlyList<TraceEvent> listed, Diagnosis? diagnosis, bool mayCut)
    {
        string[] all = [.. events.Of(listed, diagnosis)];
        if (!mayCut || all.Length <= LastEvents)
        {
            PrintLines(all);
            return null;
        }

        // A check may notice a wrong state or a wrong answer only much later.
        var last = diagnosis?.Scene.FirstSymptom ?? listed[^1];
        string[] shown = [.. events.Of([.. listed.Where(happened => happened.Id <= last.Id)], diagnosis).TakeLast(LastEvents)];
        PrintLines(shown);
        return $"Only the last {shown.Length} events up to {Wording.When(last)} are listed above. "
            + $"To see all, add --last {all.Length}, or redirect the output to a file.";
    }

    private void PrintLines(string[] lines)
    {
        foreach (string line in lines) Print(place.PathFor(PlainText.Line(line, LineMax)));
    }

    private void PrintOtherCourse(Scenario scenario, TrialResult graded, TrialResult traced)
    {
        if (HostMeter.HasEnded(graded) || HostMeter.HasEnded(traced))
        {
            Print("The events above are from a second run. A large trial that is near its limit of time or memory ends at a different event in each run.");
            return;
        }

        if (ShownFailure.IsSameRun(scenario, graded, traced)) return;
        if (KilledOrDied.Is(traced))
        {
            Print($"The second run, which should have shown the events, failed: {traced.Run.Failure!.Reason}.");
            return;
        }

        Print($"The second run, which kept its events, differed: trace hash {Seeds.Format(traced.Run.TraceHash)}.");
        Print(ResultOf(scenario, traced));
        Print("The reason may be a Log call with side effects, or code that behaves differently in each process.");
    }

    private List<ReportLine> ResultOf(Scenario scenario, TrialResult result)
    {
        string whole = $"after {TraceText.Time(result.Run.VirtualTime)} of virtual time";
        if (result.Verdict == Verdict.Passed) return [new("", $"Passed {whole}.")];
        var report = FailureReport.WithoutEvents(scenario, result);
        var reason = new ReportLayout(report with { Violation = report.Violation.WithTexts(place.PathFor) }).Reason();
        if (result.Run.Failure is not { } failure) return [new("", $"Inconclusive {whole}:", LineStyle.Title), .. reason];
        string when = KilledOrDied.Is(result) ? "" : $" at {TraceText.Time(failure.At)} of virtual time";
        return [new("", $"Failed{when}:", LineStyle.Title), .. reason];
    }

    private void Print(string line)
    {
        _result.AddRows(ReportLine.RowsOf([new("", line)]));
        console.Print(line);
    }

    private void Print(List<ReportLine> lines)
    {
        _result.AddRows(ReportLine.RowsOf(lines));
        console.Print(lines);
    }
}
