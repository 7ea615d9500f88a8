namespace Labs.Testing;

/// <summary>The origin of a shown run that is not simply the trial of its seed.</summary>
/// <param name="Attempt">The shrunk or planned run; null for the trial of the seed.</param>
internal sealed record RunOrigin(Attempt? Attempt)
{
    /// <inheritdoc cref="ShownTrial.ShrunkFrom"/>
    public ulong? ShrunkFrom { get; init; }

    /// <inheritdoc cref="RunPage.Passing"/>
    public PassingRun? Passing { get; init; }
}
