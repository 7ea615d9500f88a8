namespace Labs.Testing;

/// <summary>Runs a single trial of a scenario under a debugger, normally the failed trial whose report the student has just read.</summary>
/// <remarks>
/// <para>Reports save their trials in <see cref="ShownTrialStore"/>. With <c>labs debug --event N</c>, the student can also choose an event
/// of that trial, before which the debugger then stops.</para>
/// <para>Labs normally reruns a failed trial, to trace its events or to inspect (<i>probe</i>) its servers. That would hit each breakpoint
/// several times, so both are turned off here. <see cref="TrialRunner"/> still reruns the trial in two rare cases: after an exception in
/// the suite, and if a saved list of steps has passed although a step was cut short.</para>
/// <para>No file is written. The debugged code isn't instrumented, so a new <i>picture</i> (the run's HTML diagram) would lack source
/// lines.</para>
/// </remarks>
/// <param name="place">The folders of the submission and of its repository. <c>Root</c> is null outside a repository.</param>
/// <param name="entry">The hook that breaks into the debugger; null if the test assembly has none.</param>
internal sealed class DebugSession(SubmissionLocation place, string lab, DebugEntryAttribute? entry, TextWriter output)
{
    /// <summary>Chooses the trial and runs it.</summary>
    /// <param name="subject">The submission, loaded without instrumentation.</param>
    /// <param name="seed">The seed that the student has asked for; null to prefer the trial that a report has shown.</param>
    /// <returns>The report; null if the trial passed.</returns>
    public FailureReport? Run(Scenario scenario, Subject subject, ulong? seed)
    {
        var (trial, stopAt) = ChooseTrial(scenario, seed);
        Announce(trial, stopAt);

        bool hasStopped = false;
        var options = new TrialOptions
        {
            Probing = Probing.Never,
            // An attempt holds a run's seed, its number of servers, and the schedule of the faults that may happen.
            Schedule = trial.Attempt.Schedule,
            Servers = trial.Attempt.Servers,
            // The shown run may have reduced its load for a slow submission. Without instrumentation, this run can't find that point again.
            LoadCutoff = trial.LoadCutoff,
            // StopBefore translates the event's number into a point of the run. The simulator calls Reached once, when it gets there.
            Stop = trial.StopBefore(stopAt) is { } point ? point with { Reached = BreakIntoDebugger } : null,
        };
        // The shown trial may have used fakes ("models") in place of the student's solutions of earlier labs, so use those fakes, too.
        var result = TrialRunner.Run(scenario, subject.WithModels([.. trial.Models.Union(subject.Models)]), trial.Attempt.Seed, options);
        // Each run has a hash of its events. The hash 0 means that there is no earlier run to compare with.
        bool isSameRun = trial.TraceHash == 0 || trial.TraceHash == result.Run.TraceHash;
        if (stopAt > 0 && !hasStopped)
            output.WriteLine($"The debugger did not stop, because no code ran at event {stopAt} or after it.");
        if (!isSameRun)
            output.WriteLine("This run differed from the one that was shown. Has your code, a test or the course changed since?");

        if (result.Verdict == Verdict.Passed)
            return null;
        // WithPaths adds the paths of the lab's README and of the scenario's source. The old picture is valid only for the same run.
        var report = ReportDestination.WithPaths(FailureReport.Of(scenario, result), lab, scenario, place.PathFor);
        return report with { Picture = isSameRun ? trial.Picture : null };

        void BreakIntoDebugger(string nodeAndTime)
        {
            hasStopped = true;
            entry?.StopBefore($"event {stopAt}: {nodeAndTime}");
        }
    }

    private void Announce(ShownTrial trial, int stopAt)
    {
        output.WriteLine($"Debugging {trial.Describe()}.{(trial.Picture is { } picture ? $" Its picture is {picture}." : "")}");
        if (trial.Submission is { } other && other != place.Submission)
            output.WriteLine($"That trial was shown for the code in {other}, but the debugger runs the code in {place.Submission}.");
        if (stopAt > 0)
            output.WriteLine($"The debugger stops before event {stopAt}. To run without this stop: {ShellWord.Launcher} debug --event 0");
    }

    // In order of preference: the requested seed, the trial that a report has shown, a seed that has failed before, and the lab's default
    // seed. Stop is the number of the event before which the debugger stops, or 0 for none.
    private (ShownTrial Trial, int Stop) ChooseTrial(Scenario scenario, ulong? seed)
    {
        if (seed is null && place.Root is { } root)
        {
            if (new ShownTrialStore(root).FindTrialToDebug(lab, scenario.Name) is { } shown)
                return shown;
            // The latest failed seed comes first. SeedName is a name of the scenario that survives a renaming.
            if (new RememberedSeeds(root).Of(lab, scenario.SeedName) is [var failed, ..])
                seed = failed;
        }

        var attempt = ShownTrial.AttemptOf(scenario, seed ?? Seeds.OfLab(lab));
        return (new ShownTrial(lab, scenario.Name, attempt, TraceHash: 0) { Models = place.Models }, 0);
    }
}
