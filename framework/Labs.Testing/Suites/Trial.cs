using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The context of one run of a scenario with one seed. It is passed to the constructor of the lab's test harness (its
/// cluster).</summary>
/// <param name="World">The simulation, which is new for each run.</param>
/// <param name="Subject">The compiled submission under test.</param>
/// <param name="Servers">The number of servers to start.</param>
public sealed record Trial(World World, Subject Subject, int Servers)
{
    /// <summary>The part of the lab to which the scenario belongs; null outside a scenario.</summary>
    internal string? Part { get; init; }

    /// <summary>Records what the submission returns to the tests. It is null except in a rerun that investigates an exception in the test
    /// code.</summary>
    internal ReturnValueSpy? Spy { get; init; }

    /// <summary>The leader elections of all server groups, which can extend the time limit of a wait.</summary>
    /// <remarks>The log belongs to the trial because a wait in one cluster can depend on an election in another.</remarks>
    internal ElectionLog Elections { get; } = new();
}
