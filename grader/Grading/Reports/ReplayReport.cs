using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>Prints the output of <c>replay</c> for one trial: its events in order, its result, and the explanation of its
/// failure.</summary>
/// <remarks>
/// <para>Recording events can change a run, for example if the student's logging has side effects. So a replay runs the trial twice. The
/// <i>graded</i> run records nothing, as in a grade, and gives the result. The <i>traced</i> run gives the events. <see cref="Print"/>
/// combines the two:</para>
/// <code>
/// A_put_needs_the_right_version, seed 0x...
/// (the events)                                    traced
/// Details: (a stack trace, if any)                graded, with the traced run's line numbers
/// Failed at 0.008000 s of virtual time: (reason)  graded
/// (explanation of the failure, advice)            traced
/// Trace hash 0x..., 96 events, 12 calls.          graded
/// (a warning, if the runs differ)                 both
/// </code>
/// <para>The trace hash is a fingerprint of the events, which even the graded run has. If only the graded run fails, there is no
/// explanation, and the warning shows the traced run's result.</para>
/// <para>Call <see cref="Print"/> first and <see cref="PrintReminder"/> last. The other public methods add notes in between. All output
/// must go through <see cref="PrintLine"/> or <see cref="PrintReportLines"/>, which count the rows for the reminder. They escape nothing,
/// so pass text from the submission or from a file through <see cref="PlainText"/>. Check a change with <c>ReplayTests</c>.</para>
/// </remarks>
/// <param name="events">Filters the events and formats them as lines.</param>
/// <param name="place">Converts the paths in a text into ones that the reader can open.</param>
internal sealed class ReplayReport(IAnsiConsole console, EventLines events, ReportDestination place)
{
    private const int LineLengthMax = 2000;
    private const int EventLinesOnScreenMax = 30;

    // The rows that the result needs besides its own: the empty line above it, and the shell's next prompt.
    private const int RowsAround = 2;

    private Reminder _resultReminder = new([]);

    /// <summary>Whether to print all evidence of a failure.</summary>
    public bool IsVerbose { get; init; }

    /// <summary>The lab's rules, which are quoted in advice (findings that cost no points).</summary>
    public required IReadOnlyList<Testing.Rule> Rules { get; init; }

    /// <summary>Whether the output goes to a terminal. If so, a long list of events is cut short, and the result may be repeated at the
    /// end.</summary>
    public required bool IsOnScreen { get; init; }

    /// <summary>Prints the trial.</summary>
    /// <param name="graded">The trial as it is graded, untraced.</param>
    /// <param name="traced">The same trial, traced.</param>
    /// <param name="shown">The explanation of the traced run. Its <c>Diagnosis</c> picks out the events that matter for a failure.</param>
    /// <param name="field">A field of the student's code whose changes are listed instead of the events; null to list the events.</param>
    /// <exception cref="InputException">The run has no such field.</exception>
    public void Print(Scenario scenario, TrialResult graded, TrialResult traced, ShownFailure shown, string? field)
    {
        var listed = field is null ? traced.Run.Trace : ChangesAndFaults(traced.Run, field);
        PrintLine($"{scenario.Name}, seed {Seeds.Format(graded.Seed)}");
        PrintLine("");
        string? omissionNote =
            PrintEvents(listed, shown.Report.Diagnosis, mayCut: IsOnScreen && field is null && !events.HasFilter);
        if (traced.Run.Trace.Count == 0) PrintLine("No events were recorded.");

        // A trace includes what the submission has printed, so that output needs a block of its own only if there is no trace.
        if (traced.Run.Trace.Count == 0) PrintBlock("The submission printed:", traced.Console);
        // Details is usually a stack trace. The graded run's code is optimized, which makes its line numbers inexact. So Merge takes the
        // stack trace from the traced run, unless the two runs have diverged.
        PrintBlock("Details:", ExactLines.Merge(graded, traced).Run.Failure?.Details ?? "");
        PrintLine("");
        // Restart the count of rows, because only the rows from the result on can push it off the screen.
        _resultReminder = new Reminder(ResultOf(scenario, graded));
        PrintReportLines(_resultReminder.Lines);
        // Body is the failure's report without the reason, which the result has just shown.
        if (traced.Run.Failure is not null) PrintReportLines(shown.Body(IsVerbose));
        // Print the findings that cost no points. "failures" would suppress those that repeat a failure, but a replay shows them all.
        var advice = new AdviceLayout(Rules) { PathFor = place.PathFor }.Blocks([.. Advice.FindAll(scenario, [traced])], failures: []);
        PrintReportLines([.. advice.SelectMany(block => block.Lines)]);
        if (omissionNote is not null) PrintLine(omissionNote);
        // If the trial's process was killed or died, there are neither figures to print nor a run to compare.
        if (AbortedTrials.IsAborted(graded)) return;
        PrintLine($"Trace hash {Seeds.Format(graded.Run.TraceHash)}, {graded.Run.Events:N0} events, {graded.Run.Calls:N0} calls.");
        WarnIfRunsDiffer(scenario, graded, traced);
    }

    /// <summary>Prints the warning that the trial may run differently now than in the release of Labs that recorded it.</summary>
    public void PrintCaveat(string caveat)
    {
        PrintLine("");
        PrintLine(caveat);
    }

    /// <summary>Repeats the result if it has scrolled off the screen.</summary>
    public void PrintReminder()
    {
        if (!IsOnScreen || !_resultReminder.ScrollsOff(console, RowsAround)) return;
        PrintLine("");
        PrintReportLines(_resultReminder.Lines);
    }

    /// <summary>Says whether the replay of a <i>schedule</i>, the saved list of faults and delays of a shrunk trial, has reproduced the
    /// failure that the schedule's file records.</summary>
    /// <param name="isOtherRelease">Whether another release may explain a difference, so that it isn't blamed on a changed
    /// submission.</param>
    public void PrintComparison(ScheduleFile file, TrialResult graded, bool isOtherRelease)
    {
        PrintLine("");
        var (run, failure) = (graded.Run, graded.Run.Failure);
        // If the trace hashes match, don't compare the reasons, because a later release may word them differently.
        if (failure is not null && run.TraceHash == file.TraceHash && FailureReport.KindName(failure.Kind) == file.Kind)
            PrintLine("The run is the same as that of the file, event by event.");
        else if (failure is not null && FailureReport.KindName(failure.Kind) == file.Kind && failure.Reason == file.Reason)
            PrintLine($"The failure is the same as in the file, but the events before it differ (trace hash {Seeds.Format(file.TraceHash)} there){(isOtherRelease ? "" : ": the submission has changed")}.");
        else
            PrintLine($"The file recorded a different failure ({PlainText.Line(file.Kind)}): {place.PathFor(PlainText.Line(file.Reason))}");
        // The file lists each fault or delay (deviation) under a key, such as "crash raft/1 #2". UnusedKeys are the listed keys that never
        // came up in this run.
        if (run.UnusedKeys.Count == 0) return;
        PrintLine($"{run.UnusedKeys.Count:N0} of {file.Deviations.Count:N0} faults and delays in the file didn't happen:");
        foreach (string key in run.UnusedKeys) PrintLine($"  {PlainText.Line(key)}");
    }

    /// <summary>Prints the steps of a <i>plan</i>, the saved operations and faults of a randomized trial, that the run never
    /// reached.</summary>
    public void PrintUnreached(TrialResult result)
    {
        // A plan's steps are listed and recorded like faults, under keys of the form "step NUMBER TEXT". The text may name a message type.
        // If the plan was saved from another solution, this run may take the step but record it with its own type's name. The plan's key
        // then looks unused although the step was reached. So compare the steps by number.
        var reached = PlanStep.In(result.Run.Deviations.Select(deviation => deviation.Key)).Select(step => step.Number);
        foreach (var step in PlanStep.In(result.Run.UnusedKeys).ExceptBy(reached, step => step.Number))
            PrintLine($"The run never reached step {step.Number}: {PlainText.Line(step.Text)}");
    }

    public void PrintPicture(string path) => PrintLine($"To see it as a picture, open {path} in a browser.");

    // Lists the changes of a field as events, merged with the faults of the nodes on which the field has changed.
    private static IReadOnlyList<TraceEvent> ChangesAndFaults(RunResult run, string field)
    {
        if (run.Trace.Count == 0) return [];
        if (run.Fields is null) throw new InputException("this run has no fields, because its scenario is hidden or they could not be read; remove --field");
        var listing = new FieldListing(run);
        var changes = listing.ChangesOf(field);
        if (changes.Count == 0)
        {
            string hint = DidYouMean.Hint(field, listing.Names, all: $"choose from {string.Join(", ", listing.Names)}");
            throw new InputException($"your code has no field or key '{field}' in this run; {hint}");
        }

        var nodes = changes.Select(change => change.Node).ToHashSet();
        var faults = run.Trace.Where(happened => happened.HasRole(EventRoles.Fault) && nodes.Contains(happened.Node));
        return [.. faults.Concat(changes).OrderBy(happened => happened.At).ThenBy(happened => happened.Id)];
    }

    private void PrintBlock(string title, string text)
    {
        if (text.Length == 0) return;
        PrintLine("");
        PrintLine(title);
        foreach (string line in PlainText.Lines(text, most: 64 * 1024).TrimEnd('\n').Split('\n'))
            PrintLine($"  | {place.PathFor(line)}");
    }

    // Prints the events. If mayCut is true, a long list is cut to an excerpt. Returns a sentence that says so; null if all were printed.
    private string? PrintEvents(IReadOnlyList<TraceEvent> listed, Diagnosis? diagnosis, bool mayCut)
    {
        string[] all = [.. events.Format(listed, diagnosis)];
        if (!mayCut || all.Length <= EventLinesOnScreenMax)
        {
            PrintEventLines(all);
            return null;
        }

        // The trial may fail long after things went wrong. So end the excerpt at the first symptom: a server's wrong state, or else a
        // client's wrong result, or else the failure. Without a diagnosis, end it at the last event.
        var last = diagnosis?.Scene.FirstSymptom ?? listed[^1];
        string[] excerpt =
            [.. events.Format([.. listed.Where(happened => happened.Id <= last.Id)], diagnosis).TakeLast(EventLinesOnScreenMax)];
        PrintEventLines(excerpt);
        return $"Only the last {excerpt.Length} events up to {PhraseFormatter.FormatTime(last)} are listed above. "
            + $"To see all, add --last {all.Length}, or redirect the output to a file.";
    }

    private void PrintEventLines(string[] lines)
    {
        foreach (string line in lines) PrintLine(place.PathFor(PlainText.Line(line, LineLengthMax)));
    }

    private void WarnIfRunsDiffer(Scenario scenario, TrialResult graded, TrialResult traced)
    {
        // A large trial stops by itself when it nears the limit of real processor time or memory, so the two runs can't be expected to
        // match.
        if (HostMeter.HasEndedEarly(graded) || HostMeter.HasEndedEarly(traced))
        {
            PrintLine("The events above are from a second run. A large trial that is near its limit of time or memory ends at a different event in each run.");
            return;
        }

        // Compare the verdicts, the kinds of failure and the trace hashes.
        if (ShownFailure.IsSameRun(scenario, graded, traced)) return;
        if (AbortedTrials.IsAborted(traced))
        {
            PrintLine($"The second run, which should have shown the events, failed: {traced.Run.Failure!.Reason}.");
            return;
        }

        PrintLine($"The second run, which kept its events, differed: trace hash {Seeds.Format(traced.Run.TraceHash)}.");
        PrintReportLines(ResultOf(scenario, traced));
        PrintLine("The reason may be a Log call with side effects, or code that behaves differently in each process.");
    }

    // Returns the verdict and, unless the trial passed, its reason.
    private List<ReportLine> ResultOf(Scenario scenario, TrialResult result)
    {
        string duration = $"after {TraceText.Time(result.Run.VirtualTime)} of virtual time";
        if (result.Verdict == Verdict.Passed) return [new("", $"Passed {duration}.")];
        var report = FailureReport.WithoutEvents(scenario, result);
        var reason = new ReportLayout(report with { Violation = report.Violation.WithTexts(place.PathFor) }).Reason();
        if (result.Run.Failure is not { } failure) return [new("", $"Inconclusive {duration}:", LineStyle.Title), .. reason];
        string when = AbortedTrials.IsAborted(result) ? "" : $" at {TraceText.Time(failure.At)} of virtual time";
        return [new("", $"Failed{when}:", LineStyle.Title), .. reason];
    }

    private void PrintLine(string line)
    {
        _resultReminder.AddRows(ReportLine.CountRows([new("", line)]));
        console.Print(line);
    }

    private void PrintReportLines(List<ReportLine> lines)
    {
        _resultReminder.AddRows(ReportLine.CountRows(lines));
        console.Print(lines);
    }
}
