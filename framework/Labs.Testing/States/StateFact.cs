namespace Labs.Testing;

/// <summary>An observation about the student's fields. It is true, but need not be the cause of the failure.</summary>
/// <param name="Text">One or two sentences.</param>
/// <param name="Node">The node that it is mainly about.</param>
/// <param name="Event">The number of the event at which a picture shows it.</param>
/// <param name="Paths">The paths that it names.</param>
internal sealed record StateFact(string Text, string Node, int Event, IReadOnlyList<int> Paths);
