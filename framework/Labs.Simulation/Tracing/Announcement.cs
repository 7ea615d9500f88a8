namespace Labs.Simulation;

/// <summary>What a scenario does from a point of its run until the next announcement.</summary>
/// <param name="Text">The sentence; empty outside all phases.</param>
/// <param name="Source">The line of the suite at which the phase begins; null for a phase of the harness.</param>
/// <param name="AfterEvent">The number of the last event before that point.</param>
internal sealed record Announcement(string Text, SourceLine? Source, int AfterEvent = 0);
