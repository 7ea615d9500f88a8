namespace Labs.Simulation;

/// <summary>Restricts which of a seed's faults and delays may happen in a run, so that a failure can be shrunk to its causes.</summary>
/// <remarks>
/// <para>In an undisturbed run, every message arrives once and soon, nothing crashes, and simultaneous events run first in, first out.
/// Anything else is a <i>deviation</i>. Each deviation has a key that begins with its kind, such as <c>crash NODE #2</c> for the second
/// crash of a node.</para>
/// <para>A schedule is a filter: the deviations that it lists happen as the seed decides, and all others are left out. Leaving out a
/// deviation doesn't change the others. A run without a schedule allows all deviations, and doesn't record which ones happened.</para>
/// <para>A <i>search</i> is a scenario that generates a <i>plan</i> of random steps, and those steps are one kind of deviation. If the
/// schedule allows that whole kind, the search generates its plan from the seed. Otherwise it replays the steps listed as keys.</para>
/// </remarks>
/// <param name="Keys">The keys of the allowed deviations; <see langword="null"/> for all. A key that is only a kind, such as <c>crash</c>,
/// allows every deviation of that kind.</param>
/// <param name="Variation">0 for the seed's original random numbers. Other values give the nodes different random numbers, which may bring
/// back a failure that disappeared after a deviation was left out.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Schedule(IReadOnlyList<string>? Keys, int Variation = 0)
{
    /// <summary>A schedule that leaves nothing out. Use it to make a run record its deviations.</summary>
    public static Schedule Everything { get; } = new(Keys: null);

    /// <summary>Whether a run that replays a plan also reports which steps could come next.</summary>
    /// <remarks>An exhaustive search extends the plan by each of these steps in turn, instead of choosing at random.</remarks>
    public bool ListsChoices { get; init; }

    /// <summary>Whether the schedule allows every deviation of a kind.</summary>
    public bool AllowsAll(string kind) => Keys is null || Keys.Contains(kind);
}
