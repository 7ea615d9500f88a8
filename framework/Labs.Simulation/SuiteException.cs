namespace Labs.Simulation;

/// <summary>Thrown if a scenario or an invariant threw an unexpected exception.</summary>
/// <remarks>This is an error of the suite, never of the submission.</remarks>
/// <param name="inner">The unexpected exception.</param>
public sealed class SuiteException(Exception inner)
    : Exception($"The scenario itself threw {inner?.GetType().Name}: {inner?.Message}", inner);
