namespace Labs.Testing;

/// <summary>Tells a failure report where its run came from, if the seed alone doesn't reproduce that run.</summary>
/// <remarks>Such a run was <i>shrunk</i> (reduced to the faults that its failure needs), or follows a saved list of steps.</remarks>
/// <param name="Attempt">The seed, the number of servers and the allowed faults, which reproduce the run; null for the ordinary trial of
/// the seed.</param>
internal sealed record RunOrigin(Attempt? Attempt)
{
    /// <summary>The trace hash of the long run from which this one was shrunk; null if it was not shrunk.</summary>
    public ulong? ShrunkFrom { get; init; }

    /// <summary>A run that passes without one of this run's faults, delays, operations or steps, so that the reader can compare the two;
    /// null if none is known.</summary>
    public PassingRun? Passing { get; init; }
}
