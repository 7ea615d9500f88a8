namespace Labs.Simulation;

/// <summary>Ends a scenario without a verdict, because the run can't show whether the submission is correct.</summary>
/// <remarks>This never counts as passed: a scenario with one inconclusive trial gives no points.</remarks>
/// <param name="reason">The reason.</param>
public sealed class InconclusiveException(string reason) : Exception(reason);
