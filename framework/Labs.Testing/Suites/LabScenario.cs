namespace Labs.Testing;

/// <summary>A scenario's entry in <c>lab.json</c>, which says how the scenario is graded.</summary>
/// <param name="Name">The name of the scenario, usually that of its method.</param>
/// <param name="Tolerance">The share of the trials that may fail by being too slow, or by using too many messages or bytes.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LabScenario(string Name, int Points, int Trials, Tolerance Tolerance)
{
    /// <summary>The names that the scenario had before it was renamed, oldest first. Seeds are derived from the oldest name, so renaming
    /// doesn't change the trials.</summary>
    public IReadOnlyList<string> FormerNames { get; init; } = [];

    /// <summary>Old names that still select the scenario but, unlike <see cref="FormerNames"/>, don't affect its seeds.</summary>
    public IReadOnlyList<RetiredName> RetiredNames { get; init; } = [];

    /// <summary>Whether the file marks the scenario as one that students don't get.</summary>
    public bool IsHidden { get; init; }

    /// <summary>All names that select the scenario, beginning with the current one.</summary>
    public IEnumerable<string> Names => [Name, .. FormerNames, .. RetiredNames.Select(retired => retired.Name)];
}
