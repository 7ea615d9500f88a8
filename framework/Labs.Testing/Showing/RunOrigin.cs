namespace Labs.Testing;

/// <summary>Says where a reported run came from, for runs that the seed alone doesn't reproduce, such as a shrunk run or a saved
/// plan.</summary>
/// <param name="Attempt">The seed, servers and schedule that reproduce the run; null for the ordinary trial of the seed.</param>
internal sealed record RunOrigin(Attempt? Attempt)
{
    /// <inheritdoc cref="ShownTrial.ShrunkFrom"/>
    public ulong? ShrunkFrom { get; init; }

    /// <inheritdoc cref="RunPage.Passing"/>
    public PassingRun? Passing { get; init; }
}
