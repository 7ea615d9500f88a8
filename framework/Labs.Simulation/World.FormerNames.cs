namespace Labs.Simulation;

// Suites that were written for release 1.0.0 use these members. They aren't marked as obsolete, because a suite's warnings are errors.
public sealed partial class World
{
    /// <summary>The former name of <see cref="IsFaultSuppressed"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool IsFaultLeftOut => IsFaultSuppressed;

    /// <summary>The former name of <see cref="ShouldInclude"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool TakesPlace(string client, Func<string> text, bool isNeeded = true) => ShouldInclude(client, text, isNeeded);

    /// <summary>Adds a check that runs after every event in which a node's code ran, and doesn't need to know the node.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void AddInvariant(Action check)
    {
        ArgumentNullException.ThrowIfNull(check);
        AddInvariant(_ => check());
    }
}
