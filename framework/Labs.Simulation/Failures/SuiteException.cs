namespace Labs.Simulation;

/// <summary>Wraps an unexpected exception from a lab's test code, such as a scenario or an invariant, as opposed to a failed
/// check.</summary>
/// <remarks>The cause may be a bug in the tests, or a value from the submission that the tests did not expect.</remarks>
/// <param name="inner">The unexpected exception.</param>
public sealed class SuiteException(Exception inner)
    : Exception($"The scenario itself threw {inner?.GetType().Name}: {inner?.Message}", inner);
