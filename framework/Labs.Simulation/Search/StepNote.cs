namespace Labs.Simulation;

/// <summary>A kind of step that a search has defined.</summary>
/// <param name="Sentence">Its sentence, with a placeholder for each value.</param>
/// <param name="Example">A step of this kind, as text; <see langword="null"/> if one of its words has no example.</param>
/// <param name="HasOccurred">Whether the run's plan has a step of this kind.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StepNote(string Sentence, string? Example, bool HasOccurred);
