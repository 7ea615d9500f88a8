namespace Labs.Simulation;

/// <summary>A scenario's description of its current phase, such as "the leader is cut off", valid until the next announcement.</summary>
/// <param name="Text">The description that a failure report shows; empty while the scenario is in no phase.</param>
/// <param name="Source">The line of the test suite that began the phase; null if the harness began it, or if there is no phase.</param>
/// <param name="AfterEvent">The number of the last trace event before the announcement took effect.</param>
internal sealed record Announcement(string Text, SourceLine? Source, int AfterEvent = 0);
