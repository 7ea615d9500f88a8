namespace Labs.Testing;

/// <summary>A scenario in a <c>lab.json</c>.</summary>
/// <param name="Name">The method's name.</param>
/// <param name="Tolerance">The share of the trials that may fail with a liveness or budget failure.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LabScenario(string Name, int Points, int Trials, Tolerance Tolerance)
{
    /// <summary>The names that the scenario had before, the oldest first. The oldest determines its seeds.</summary>
    public IReadOnlyList<string> FormerNames { get; init; } = [];

    /// <summary>The names that the scenario had only in releases with other trials.</summary>
    public IReadOnlyList<RetiredName> RetiredNames { get; init; } = [];

    /// <summary>Whether the file marks the scenario as one that students don't get.</summary>
    public bool IsHidden { get; init; }

    /// <summary>All names that select the scenario, beginning with the current one.</summary>
    public IEnumerable<string> Names => [Name, .. FormerNames, .. RetiredNames.Select(retired => retired.Name)];
}
