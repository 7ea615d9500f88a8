namespace Labs.Simulation;

/// <summary>The outcome of one simulated run, with the statistics and recordings from which grades and reports are made.</summary>
/// <remarks>
/// <para>A run has passed if both <paramref name="Failure"/> and <paramref name="Inconclusive"/> are null.</para>
/// <para>An ordinary run records very little. For a report, Labs repeats the seed as a <i>traced</i> run, which records every event. A new
/// member that only traced runs fill must also be copied in <see cref="WithEventsOf"/>.</para>
/// </remarks>
/// <param name="Failure">The failure; <see langword="null"/> if there was none.</param>
/// <param name="Inconclusive">The reason why the run proves nothing; <see langword="null"/> if it passed or failed.</param>
/// <param name="VirtualTime">The virtual time at which the run ended.</param>
/// <param name="TraceHash">A fingerprint of what happened in the run, which shows whether a replay took the same course. Untraced runs have
/// it too.</param>
/// <param name="Events">The number of callbacks that the event loop ran. This is not the length of the trace.</param>
/// <param name="Calls">The number of calls between nodes.</param>
/// <param name="Bytes">The payload bytes of all requests and replies.</param>
/// <param name="Margins">How close the run came to each limit of the scenario, in the order in which the limits were first used.</param>
/// <param name="Trace">What happened, such as messages, crashes and log lines; empty in an untraced run.</param>
public sealed record RunResult(
    Failure? Failure,
    string? Inconclusive,
    TimeSpan VirtualTime,
    ulong TraceHash,
    long Events,
    long Calls,
    long Bytes,
    IReadOnlyList<Margin> Margins,
    IReadOnlyList<TraceEvent> Trace)
{
    /// <summary>The <i>deviations</i> that happened, oldest first: the faults, delays and unusual event orders.</summary>
    /// <remarks>They are recorded only if the run had a <see cref="Schedule"/>, which lists the keys of the deviations that may
    /// happen.</remarks>
    public IReadOnlyList<Deviation> Deviations { get; init; } = [];

    /// <summary>A breakdown of the messages that exceeded a budget of calls or bytes; <see langword="null"/> if the run didn't fail in that
    /// way, or was not traced.</summary>
    public CountedTraffic? Traffic { get; init; }

    /// <summary>The changes of the submission's fields; <see langword="null"/> if they were not recorded.</summary>
    public FieldLog? Fields { get; init; }

    /// <summary>The first wrong state that a probe showed; <see langword="null"/> if there was none, or the probes were not read.</summary>
    /// <remarks>A <i>probe</i> is an optional interface through which a student's server exposes its state. If the run failed a check, the
    /// failure's reason begins with this state. If the run passed, the state is only a warning.</remarks>
    public Explanation? Explanation { get; init; }

    /// <summary>The first violation of an advisory rule, which gives a warning but costs no points; <see langword="null"/> if there was
    /// none.</summary>
    public Violation? Advice { get; init; }

    /// <summary>Whether the run failed a check without reading the probes, so that a replay that reads them might find the cause.</summary>
    public bool CanBeExplained { get; init; }

    /// <summary>What a <i>search</i>, a scenario with random steps, reports besides the verdict; <see langword="null"/> if there is
    /// nothing.</summary>
    public SearchNotes? Search { get; init; }

    /// <summary>The keys of the deviations that the <see cref="Schedule"/> lists, but that never came up in this run.</summary>
    public IReadOnlyList<string> UnusedKeys { get; init; } = [];

    /// <summary>Whether the scenario recorded a history of client operations, but added no check with
    /// <see cref="World.AtAnyEnd"/>.</summary>
    /// <remarks>This is a mistake of the lab's author: only such a check still looks at the history if the run ends early.</remarks>
    public bool HasUncheckedHistory { get; init; }

    /// <summary>The phases that the scenario announced with <see cref="World.Announce"/>, oldest first; empty in an untraced run.</summary>
    internal IReadOnlyList<Announcement> Announcements { get; init; } = [];

    /// <summary>The nodes' last state values in full, so that a report can compare the nodes; empty unless the run was traced and ended in
    /// a liveness failure.</summary>
    internal IReadOnlyList<FinalValue> FinalValues { get; init; } = [];

    /// <summary>Returns a copy that keeps this verdict and these statistics, but takes the recordings from a traced run of the same
    /// trial.</summary>
    internal RunResult WithEventsOf(RunResult traced) => this with
    {
        Trace = traced.Trace,
        Deviations = traced.Deviations,
        Traffic = traced.Traffic,
        Fields = traced.Fields,
        Announcements = traced.Announcements,
        FinalValues = traced.FinalValues,
    };
}
