using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The inputs that determine one run of a scenario on a submission, so that the run can be repeated or varied.</summary>
/// <remarks>For example, shrinking makes many attempts with ever fewer faults, to find a smaller run that still fails in the same
/// way.</remarks>
/// <param name="Servers">The number of servers.</param>
/// <param name="Schedule">The faults, delays and generated steps that are allowed to happen in the run.</param>
public sealed record Attempt(ulong Seed, int Servers, Schedule Schedule);
