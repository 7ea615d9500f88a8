using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A fault or a call of a plan, with its time.</summary>
/// <param name="Harm">The fault; none for a call.</param>
/// <param name="Node">The node of the fault, or the node at which the call begins.</param>
internal sealed record TimelineEntry(Harm Harm, SimulatedNode Node, TimeSpan Start)
{
    /// <summary>The seconds of a jump, the number of further losses in a row, or the length of a call's longest text.</summary>
    public int Amount { get; set; }

    /// <summary>The time at which the fault has ended; null while it lasts.</summary>
    public TimeSpan? End { get; set; }

    public static TimelineEntry OfCall(SimulatedNode node, TimeSpan start, object?[] inputs) =>
        new(Harm.None, node, start) { Amount = inputs.OfType<string>().Select(text => text.Length).DefaultIfEmpty().Max() };
}
