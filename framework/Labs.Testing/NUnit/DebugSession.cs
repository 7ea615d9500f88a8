namespace Labs.Testing;

/// <summary>Runs one trial of a scenario under a debugger: the one that a report has shown last.</summary>
/// <remarks>
/// <para>The trial runs untraced and unprobed, so each breakpoint is hit in one pass. It runs again only after an exception of the suite,
/// or if a saved plan has passed with a step cut short. No file is written, because a picture of code that isn't woven would lack its
/// lines.</para>
/// <para><see cref="ShownFailure.Keep"/> passes each trial that a report shows to <see cref="ShownTrials"/>, which chooses the one to
/// debug. This class is called by a test, or by <c>labs/DebugEntry.cs</c>, which is the program that F5 starts.</para>
/// </remarks>
/// <param name="entry">The code in which the debugger stops; null if the suite has none.</param>
internal sealed class DebugSession(SuitePlace place, string lab, DebugEntryAttribute? entry, TextWriter output)
{
    /// <summary>Runs the trial.</summary>
    /// <param name="subject">The submission, without weaving.</param>
    /// <param name="seed">The seed that the student has asked for; null for the trial that was shown.</param>
    /// <returns>The report; null if the trial has passed.</returns>
    public FailureReport? Run(Scenario scenario, Subject subject, ulong? seed)
    {
        var (trial, stop) = Choose(scenario, seed);
        Announce(trial, stop);

        bool isStopped = false;
        var options = new TrialOptions
        {
            Probing = Probing.Never,
            Schedule = trial.Attempt.Schedule,
            Servers = trial.Attempt.Servers,
            LoadCutoff = trial.LoadCutoff,
            Stop = trial.StopBefore(stop) is { } point ? point with { Reached = Stop } : null,
        };
        var result = TrialRunner.Run(scenario, subject.WithModels([.. trial.Models.Union(subject.Models)]), trial.Attempt.Seed, options);
        bool isSame = trial.TraceHash == 0 || trial.TraceHash == result.Run.TraceHash;
        if (stop > 0 && !isStopped)
            output.WriteLine($"The debugger did not stop, because no code ran at event {stop} or after it.");
        if (!isSame)
            output.WriteLine("This run differed from the one that was shown. Has your code, a test or the course changed since?");

        if (result.Verdict == Verdict.Passed)
            return null;
        var report = ReportPlace.WithPaths(FailureReport.Of(scenario, result), lab, scenario, place.PathFor);
        return report with { Picture = isSame ? trial.Picture : null };

        void Stop(string node)
        {
            isStopped = true;
            entry?.StopBefore($"event {stop}: {node}");
        }
    }

    private void Announce(ShownTrial trial, int stop)
    {
        output.WriteLine($"Debugging {trial.Describe()}.{(trial.Picture is { } picture ? $" Its picture is {picture}." : "")}");
        if (trial.Submission is { } other && other != place.Submission)
            output.WriteLine($"That trial was shown for the code in {other}, but the debugger runs the code in {place.Submission}.");
        if (stop > 0)
            output.WriteLine($"The debugger stops before event {stop}. To run without this stop: {ShellWord.Launcher} debug --event 0");
    }

    // Stop is the number of the event before which the debugger stops; 0 for none.
    private (ShownTrial Trial, int Stop) Choose(Scenario scenario, ulong? seed)
    {
        if (seed is null && place.Root is { } root)
        {
            if (new ShownTrials(root).ToDebug(lab, scenario.Name) is { } shown)
                return shown;
            if (new RememberedSeeds(root).Of(lab, scenario.SeedName) is [var failed, ..])
                seed = failed;
        }

        var attempt = ShownTrial.AttemptOf(scenario, seed ?? Seeds.OfLab(lab));
        return (new ShownTrial(lab, scenario.Name, attempt, TraceHash: 0) { Models = place.Models }, 0);
    }
}
