namespace Labs.Testing;

/// <summary>A name that a scenario had only in a release with other trials. It still selects the scenario, but has no effect on its
/// seeds.</summary>
/// <param name="Name">The name in that release.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RetiredName(string Name, string Release);
