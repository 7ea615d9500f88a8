namespace Labs.Simulation;

/// <summary>The deviations that a run may have, compared with a benign world.</summary>
/// <remarks>In a benign world, every message arrives once and soon, nothing crashes, and events at the same time run first in, first out. A
/// listed deviation happens as the seed draws it, and all others are left out. Leaving one out doesn't change the others. A run without a
/// schedule has all deviations, and doesn't list them.</remarks>
/// <param name="Keys">The keys of the allowed deviations; <see langword="null"/> for all. A kind without further words, such as
/// <c>crash</c>, allows all of that kind.</param>
/// <param name="Variation">0 for the seed's original random numbers. Other values give the nodes different ones, which may bring back a
/// failure that disappeared after a deviation was left out.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Schedule(IReadOnlyList<string>? Keys, int Variation = 0)
{
    /// <summary>A schedule that allows all deviations, so that the run lists them.</summary>
    public static Schedule Everything { get; } = new(Keys: null);

    /// <summary>Whether the run of a search lists the steps by which an exhaustive search can continue its plan.</summary>
    public bool ListsChoices { get; init; }

    /// <summary>Whether the schedule allows every deviation of a kind. A search draws its plan if all steps are allowed.</summary>
    public bool AllowsAll(string kind) => Keys is null || Keys.Contains(kind);
}
