namespace Labs.Simulation;

/// <summary>The place in the submission's code that caused a trace event, with the context that a report shows for it.</summary>
/// <param name="Line">The line that caused the event, for example by sending a request or creating a reply. It is null only for a reply
/// whose line is unknown.</param>
/// <param name="Caller">The line that called the method containing <paramref name="Line"/>; null if it is unknown. Callers are remembered
/// only for the current turn of the event loop.</param>
internal sealed record Origin(SourceLine? Line, SourceLine? Caller)
{
    /// <summary>For a request that one class of the submission sends for another, the outermost calling line; otherwise null.</summary>
    public SourceLine? Outer { get; init; }

    /// <summary>For a request that the suite sends on behalf of the submission, the call that asked for it; otherwise null.</summary>
    public CallText? SuiteCall { get; init; }
}
