namespace Labs.Simulation;

/// <summary>The result of a run.</summary>
/// <param name="Failure">The failure; <see langword="null"/> if there was none.</param>
/// <param name="Inconclusive">The reason why the run proves nothing; <see langword="null"/> if it passed or failed.</param>
/// <param name="VirtualTime">The virtual time of the run.</param>
/// <param name="TraceHash">A hash of all events.</param>
/// <param name="Events">The number of events.</param>
/// <param name="Calls">The number of calls between nodes.</param>
/// <param name="Bytes">The payload bytes of all requests and replies.</param>
/// <param name="Margins">The largest use of each limit of the scenario, in the order of their first use.</param>
/// <param name="Trace">The events; empty if they were not kept.</param>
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
    /// <summary>The faults, delays and unusual orders of the run, by time; empty for a run without a schedule.</summary>
    public IReadOnlyList<Deviation> Deviations { get; init; } = [];

    /// <summary>The messages that have broken a budget; <see langword="null"/> for other runs, and for untraced ones.</summary>
    public CountedTraffic? Traffic { get; init; }

    /// <summary>The changes of the submission's fields; <see langword="null"/> if they were not recorded.</summary>
    public FieldLog? Fields { get; init; }

    /// <summary>The first wrong state that a probe showed; <see langword="null"/> if there was none, or probes were not read.</summary>
    /// <remarks>If the run failed, the failure's reason begins with it. Otherwise it is advice.</remarks>
    public Explanation? Explanation { get; init; }

    /// <summary>The rule that the run has broken, if that rule only gives advice; otherwise <see langword="null"/>.</summary>
    public Violation? Advice { get; init; }

    /// <summary>Whether another run might explain this one, because this one did not read the probes.</summary>
    public bool CanBeExplained { get; init; }

    /// <summary>The notes of the run's search; <see langword="null"/> if there are none.</summary>
    public SearchNotes? Search { get; init; }

    /// <summary>The keys of the schedule that were never used.</summary>
    public IReadOnlyList<string> UnusedKeys { get; init; } = [];

    /// <summary>Whether the suite has recorded a history, but has given <see cref="World.AtAnyEnd"/> no check.</summary>
    public bool HasUncheckedHistory { get; init; }

    /// <summary>The changes of the scenario's phase, oldest first; empty in an untraced run.</summary>
    internal IReadOnlyList<Announcement> Announcements { get; init; } = [];

    /// <summary>The whole values behind the nodes' last states; empty unless the run has stalled, and is traced.</summary>
    internal IReadOnlyList<FinalValue> FinalValues { get; init; } = [];

    /// <summary>Returns this result with the events of another run of its trial, and all else that only a traced run records.</summary>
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
