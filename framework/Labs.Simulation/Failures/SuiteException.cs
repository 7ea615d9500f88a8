namespace Labs.Simulation;

/// <summary>Thrown if a scenario or an invariant threw an unexpected exception.</summary>
/// <remarks>The cause may be a bug in the suite, or a value of the submission that the suite did not expect.</remarks>
/// <param name="inner">The unexpected exception.</param>
public sealed class SuiteException(Exception inner)
    : Exception($"The scenario itself threw {inner?.GetType().Name}: {inner?.Message}", inner);
