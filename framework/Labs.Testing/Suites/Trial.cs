using Labs.Simulation;

namespace Labs.Testing;

/// <summary>One run of one scenario with one seed. A suite's cluster is created from it.</summary>
public sealed record Trial(World World, Subject Subject, int Servers)
{
    /// <summary>The part of the lab to which the scenario belongs; null outside a scenario.</summary>
    internal string? Part { get; init; }

    /// <summary>The recorder of the submission's answers; null unless this run repeats one in which the suite has thrown.</summary>
    internal AnswerSpy? Spy { get; init; }

    /// <summary>The elections of all groups, because a wait of one cluster can depend on another.</summary>
    internal ElectionLog Elections { get; } = new();
}
