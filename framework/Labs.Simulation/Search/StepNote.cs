namespace Labs.Simulation;

/// <summary>Describes one kind of step that a search (a scenario with random steps) can take, and says whether a run covered it.</summary>
/// <param name="Sentence">The step's syntax, with a placeholder for each value, such as <c>crash NODE DURATION</c>.</param>
/// <param name="Example">The sentence filled with sample values; <see langword="null"/> if a placeholder has no sample value.</param>
/// <param name="HasOccurred">Whether the run took a step of this kind.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StepNote(string Sentence, string? Example, bool HasOccurred);
