using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Passes each result of a running grade on to the journal, the progress bar and the early report of a failure.</summary>
/// <remarks>
/// <para>The progress bar expects one step for each trial, and one for each <i>repeat</i>, which is the second run that some trials get to
/// check determinism. For example, a scenario with 40 trials and 2 repeats has 42 steps, even if most of its trials are skipped.</para>
/// <para>A change must preserve this: the class only observes, and never changes the table. A result is saved before it is reported, so
/// that an interrupted grade resumes with all that it has shown.</para>
/// <para>Threads: there is no lock. Trials and repeats each come from a <see cref="TrialQueue"/>, whose callbacks never overlap, and the
/// repeats start after the last trial. The queue usually holds its lock meanwhile, so a slow method here holds up all workers.</para>
/// </remarks>
/// <param name="table">The trials. The methods identify a trial by its index in this table.</param>
/// <param name="journal">The file that saves results, so that an interrupted grade can resume; null for none.</param>
/// <param name="earlyReport">Shows one failure while the other trials still run; null for none.</param>
/// <param name="reportProgress">Advances the progress bar by one step. It gets the result of a finished trial, and null for a skipped trial
/// or a repeat.</param>
internal sealed class GradeRecorder(
    TrialTable table,
    Dictionary<string, Scenario> scenarios,
    TrialJournal? journal,
    EarlyFailureReport? earlyReport,
    Action<Scenario, TrialResult?> reportProgress)
{
    /// <summary>Reports the results that the table has taken from the journal. Call it before any trial runs.</summary>
    public void ReportSavedResults()
    {
        for (int index = 0; index < table.Trials.Count; index++)
            if (table.Results[index] is { } result) ReportTrial(index, result);
    }

    /// <summary>Saves and reports the final result of a trial.</summary>
    public void TrialFinished(int index, TrialResult result)
    {
        journal?.Store(table.Trials[index], isRepeat: false, result);
        ReportTrial(index, result);
    }

    /// <summary>Reports a trial that won't run, because its scenario has already failed too often.</summary>
    public void TrialSkipped(int index)
    {
        ReportTrial(index, result: null);
        // If the trial was due for a repeat, the progress bar also expects that step, although the repeat won't run either.
        if (RepeatCheck.IsDue(table.Trials[index])) ReportRepeat(index);
    }

    /// <summary>Saves and reports the result of a trial's repeat.</summary>
    public void RepeatFinished(int index, TrialResult result)
    {
        journal?.Store(table.Trials[index], isRepeat: true, result);
        ReportRepeat(index);
    }

    private void ReportTrial(int index, TrialResult? result)
    {
        earlyReport?.Add(index, result);
        reportProgress(ScenarioOf(index), result);
    }

    // A repeat is reported without its result, or the progress bar would count a failure twice.
    private void ReportRepeat(int index) => reportProgress(ScenarioOf(index), null);

    private Scenario ScenarioOf(int index) => scenarios[table.ScenarioOf(index)];
}
