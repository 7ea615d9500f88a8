namespace Labs.Testing;

/// <summary>Gives all runs of a trial the same <i>load cutoff</i>, the event after which a slow submission gets less work.</summary>
/// <remarks>
/// <para>The simulation measures a submission's speed by counting its calls and loop iterations. If that count gets too high, a scenario
/// with random steps cuts its remaining work short, so that the trial stays cheap. The load cutoff is the number of events that the run
/// has had by then. Most runs have none.</para>
/// <para>A <i>probed</i> run also calls methods by which the student's servers show their state, and may execute log statements. That code
/// is counted, too. For example, an unprobed run may have its cutoff at event 9,000, and the probed run of the same seed at event 7,000.
/// The two runs would differ from there on, and could get different verdicts.</para>
/// <para>A change must keep this rule: the unprobed run decides the cutoff, and a probed run is given it through
/// <see cref="TrialOptions.LoadCutoff"/>. That option has three kinds of value:</para>
/// <list type="bullet">
/// <item>null: the run finds its own cutoff by counting;</item>
/// <item>a number of events: the run has its cutoff there, whatever it counts;</item>
/// <item><see cref="TrialOptions.NoLoadCutoff"/>: the run has no cutoff, whatever it counts.</item>
/// </list>
/// <para>A result stores its cutoff as <c>Search.SlowSince</c>, or null there if it had none. That name is public, so it must stay.</para>
/// </remarks>
internal static class LoadCutoff
{
    /// <summary>Runs a trial probed, with the cutoff of an unprobed run. That usually takes one run, and at most three.</summary>
    public static TrialResult RunProbed(TrialSimulator simulator, TrialOptions options)
    {
        var probed = simulator.Run(options);

        // A caller that gives a cutoff has already decided it.
        if (options.LoadCutoff is not null)
            return probed;

        // An unprobed run executes less code, so it can't have a cutoff if the probed run has none.
        if (Of(probed) == TrialOptions.NoLoadCutoff)
            return probed;

        // KeepTrace records the events, which would make the run a probed one again.
        var unprobed = simulator.Run(options with { KeepTrace = false, Probing = Probing.Never });
        if (Of(unprobed) == Of(probed))
            return probed;

        // The first run had the wrong amount of work, so it is discarded.
        return simulator.Run(options with { LoadCutoff = Of(unprobed) });
    }

    /// <summary>Returns the value of <see cref="TrialOptions.LoadCutoff"/> with which another run gets the cutoff of this result.</summary>
    public static long Of(TrialResult result) => result.Run.Search?.SlowSince ?? TrialOptions.NoLoadCutoff;

    /// <summary>Returns a result that stores the cutoff of another result in place of its own.</summary>
    public static TrialResult Copy(TrialResult from, TrialResult to)
    {
        // Search holds statistics about a run's random steps. It is null, for example, if the lab's test code has thrown an exception.
        if (to.Run.Search is not { } statistics)
            return to;

        var withCutoff = statistics with { SlowSince = from.Run.Search?.SlowSince };
        return to with { Run = to.Run with { Search = withCutoff } };
    }
}
