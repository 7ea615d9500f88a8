using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs a trial whose steps were saved, and makes sure that it passes only if all of them have run in full.</summary>
/// <remarks>
/// <para>A <i>plan</i> (the steps of one randomized trial) that shows a bug can be saved, edited and run again as a regression test.</para>
/// <para>To keep trials cheap, a long step is <i>cut short</i> if the run has had too many events or bytes, or if the submission is slow.
/// For example, "repeat the last step 3000 times" may end after 800 times. That is fine for a random plan. But a person may have written
/// 3000 because the bug shows only then. So a saved plan can take two runs:</para>
/// <list type="number">
/// <item>The first run has the usual limits, so that it repeats the failure from which the plan was saved.</item>
/// <item>If that run passes with a step cut short, a second run <i>at full size</i> decides. It has far higher limits on events and bytes,
/// and never cuts a step short because the submission is slow.</item>
/// </list>
/// <para>A change must keep this rule: a run with a step cut short never makes such a trial pass.</para>
/// </remarks>
internal static class SavedPlanRunner
{
    private const string TooLarge = "the plan could not run as it is written, because it reached the work limit of a trial; "
        + "look for timers or messages that repeat too often, or make the plan shorter";

    /// <summary>Runs the saved plan that the options contain. Call it only if <see cref="MustRunInFull"/> is true.</summary>
    public static TrialResult Run(TrialSimulator simulator, TrialOptions options)
    {
        // Prober.Run runs the trial, and may rerun it to inspect the servers' state, which helps to explain a failure.
        var first = Prober.Run(simulator, options);
        if (!HasPassedCutShort(first))
            return first;

        // IsFullSize raises the limits. The load cutoff is the event after which a slow submission gets less work, and this run has none.
        var fullSize = Prober.Run(simulator, options with { IsFullSize = true, LoadCutoff = TrialOptions.NoLoadCutoff });

        // A replay for a report comes through this method again, with the cutoff that the result stores. That cutoff applies only to the
        // first run above, so Copy returns the full-size result with the first run's cutoff.
        var result = LoadCutoff.Copy(from: first, to: fullSize);
        return HasPassedCutShort(result) ? AsInconclusive(result) : result;
    }

    /// <summary>Whether the options contain a saved plan whose steps must not be cut short.</summary>
    public static bool MustRunInFull(TrialOptions options)
    {
        // A schedule says which faults and steps may happen. If it allows all steps, the scenario chooses them at random. Otherwise it
        // lists the saved steps.
        bool hasSavedSteps = options.Schedule is { } schedule && !schedule.AllowsAll(PlanStep.Kind);

        // MayCutPlanShort is for plans whose size no person has chosen. For example, the grader sets it while it removes steps from a
        // random plan to find a smaller failure.
        return hasSavedSteps && !options.MayCutPlanShort;
    }

    // Run.Search holds what a scenario with steps reports about its run.
    private static bool HasPassedCutShort(TrialResult result) => result is { Verdict: Verdict.Passed, Run.Search.IsCutShort: true };

    /// <summary>Turns a pass into an inconclusive result, because even the run at full size has had a step cut short.</summary>
    private static TrialResult AsInconclusive(TrialResult passed)
    {
        // Both 'end' and 'cause' record that a limit on work has stopped the trial. The cause decides whether a grade can tolerate that.
        var inconclusive = TrialOutcome.NotChecked(passed.Seed, passed.Run, TooLarge, end: EarlyEnd.Cap, cause: UncheckedCause.Limit);

        // NotChecked builds a new result from the run alone. A report also needs the submission's output, and the servers' group name.
        return inconclusive with { Console = passed.Console, ServerGroup = passed.ServerGroup };
    }
}
