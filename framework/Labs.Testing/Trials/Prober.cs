namespace Labs.Testing;

/// <summary>Runs a trial, and decides whether the run also looks into the servers' state.</summary>
/// <remarks>
/// <para>A <i>probe</i> is an optional method by which a student's server shows its state, and a <i>probed</i> run calls the probes
/// whenever a node's code has run. For example, a client may read a stale value after 9 seconds. The probed run can add that two servers
/// have disagreed since second 4, which is much nearer to the bug.</para>
/// <para>Probes cost time, so <see cref="TrialOptions.Probing"/> says when to use them:</para>
/// <list type="bullet">
/// <item><see cref="Probing.Always"/>: the trial is probed from the start.</item>
/// <item><see cref="Probing.AfterFailure"/>: the trial first runs unprobed. If it fails, it runs again, probed.</item>
/// <item><see cref="Probing.Never"/>: the trial runs unprobed.</item>
/// </list>
/// <para>A run that records its events for a report is always probed, whatever that option says.</para>
/// <para>A change must keep this rule: probes explain a failure, but must not affect points. They are student code, and may have side
/// effects. So a probed rerun replaces the unprobed run only if both have the same hash of events. This class makes no such comparison for
/// a trial that is probed from the start.</para>
/// </remarks>
internal static class Prober
{
    public static TrialResult Run(TrialSimulator simulator, TrialOptions options)
    {
        // IsProbed is true for Probing.Always and for a run that records its events. A slow submission is given less work from some event
        // on, its "load cutoff", and probes make it look slower. So RunProbed may repeat the run, to give it an unprobed run's cutoff.
        if (options.IsProbed)
            return LoadCutoff.RunProbed(simulator, options);

        var unprobed = simulator.Run(options);
        if (options.Probing == Probing.Never)
            return unprobed;
        return RerunIfFailed(simulator, unprobed, options);
    }

    /// <summary>Reruns a failed trial with probes.</summary>
    /// <returns>The probed run, or <paramref name="unprobed"/> if that didn't fail or probes can't explain its failure.</returns>
    public static TrialResult RerunIfFailed(TrialSimulator simulator, TrialResult unprobed, TrialOptions options)
    {
        // CanBeExplained is false if the lab has no probes, or if the failure already names a line of code, as an exception does.
        if (unprobed.Verdict != Verdict.Failed || !unprobed.Run.CanBeExplained)
            return unprobed;

        // Reuse the unprobed run's load cutoff, so that both runs get the same work.
        var probed = simulator.Run(options with { Probing = Probing.Always, LoadCutoff = LoadCutoff.Of(unprobed) });

        // If the hashes differ, the probes have changed the run, and their findings don't explain the original failure.
        return probed.Run.TraceHash == unprobed.Run.TraceHash ? probed : unprobed;
    }
}
