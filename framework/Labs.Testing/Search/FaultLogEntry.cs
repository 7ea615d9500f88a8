using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Records when a fault or a client's call happened in a randomized test, so that <see cref="PairCoverageMeter"/> can tell
/// which faults the trial has combined with each other, or with large inputs.</summary>
/// <param name="Harm">The kind of fault, or <see cref="Harm.None"/> for a call.</param>
/// <param name="Node">The node of the fault, or the node at which the call begins.</param>
internal sealed record FaultLogEntry(Harm Harm, SimulatedNode Node, TimeSpan Start)
{
    /// <summary>The size of the event: for a clock jump, its seconds (negative if backwards); for a lost message, the number of further
    /// losses in a row; for a call, the length of its longest string.</summary>
    public int Amount { get; set; }

    /// <summary>The time at which the fault has ended; null while it lasts.</summary>
    public TimeSpan? End { get; set; }

    public static FaultLogEntry OfCall(SimulatedNode node, TimeSpan start, object?[] inputs) =>
        new(Harm.None, node, start) { Amount = inputs.OfType<string>().Select(text => text.Length).DefaultIfEmpty().Max() };
}
