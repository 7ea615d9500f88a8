using Labs.Simulation;

namespace Labs.Testing;

/// <summary>An observation that may explain why a run made no progress.</summary>
/// <param name="Text">A sentence without a full stop. It names no place in the code.</param>
/// <param name="Event">The event to look at first.</param>
public sealed record StallClue(string Text, TraceEvent Event)
{
    /// <summary>The submission's line at which the clue was seen; null if none is known. The bug is often elsewhere.</summary>
    public SourceLine? Source { get; init; } = Event.Source;

    internal ClueWeight Weight { get; init; }
}
