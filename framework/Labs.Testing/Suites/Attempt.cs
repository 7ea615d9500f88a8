using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A candidate for a smaller run that still fails in the same way.</summary>
/// <param name="Schedule">The deviations that the run may have.</param>
public sealed record Attempt(ulong Seed, int Servers, Schedule Schedule);
