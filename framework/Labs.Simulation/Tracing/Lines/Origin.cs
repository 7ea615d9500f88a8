namespace Labs.Simulation;

/// <summary>The code that caused an event.</summary>
/// <param name="Caller">The line that called its method in the same turn; null if there is none.</param>
internal sealed record Origin(SourceLine Line, SourceLine? Caller)
{
    /// <summary>The time at which the line has made a reply, in ticks; null for other lines.</summary>
    public long? MadeAt { get; init; }

    /// <inheritdoc cref="TraceEvent.Outer"/>
    public SourceLine? Outer { get; init; }

    /// <summary>The call that made the suite's code send this request; null if the submission sent the request itself.</summary>
    public CallText? SuiteCall { get; init; }
}
