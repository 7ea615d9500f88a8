namespace Labs.Simulation;

/// <summary>Thrown if a run can't be set up, because of an error in the suite, or because the submission lacks a class or
/// constructor.</summary>
/// <param name="message">The problem, and how to fix it.</param>
#pragma warning disable MA0053 // Labs.Testing derives more specific exceptions.
public class SetupException(string message) : Exception(message);
#pragma warning restore MA0053
