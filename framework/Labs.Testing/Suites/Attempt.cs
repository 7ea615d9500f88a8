using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The inputs that determine one run of a scenario on a submission, so that the run can be repeated or varied.</summary>
/// <remarks>For example, to simplify a failure, Labs makes many attempts with the same seed and ever fewer faults, and keeps those that
/// still fail in the same way.</remarks>
/// <param name="Servers">The number of servers.</param>
/// <param name="Schedule">The faults, delays and generated steps that are allowed to happen in the run.</param>
public sealed record Attempt(ulong Seed, int Servers, Schedule Schedule);
