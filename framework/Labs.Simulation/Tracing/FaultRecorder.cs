namespace Labs.Simulation;

/// <summary>Records when a scenario's faults begin and end, such as cut links and pauses.</summary>
/// <remarks>Only the fault's node enters the run's hash; the consequences enter it by themselves. Old seeds must keep their hashes, so
/// add nothing to that. The description is recorded only if the run is <i>traced</i> for a report.</remarks>
internal sealed class FaultRecorder(World world)
{
    private Kernel Kernel => world.Kernel;

    /// <summary>Records a fault or its end.</summary>
    /// <param name="node">The node at which a report shows it; null if it concerns the whole network.</param>
    /// <param name="kind">The kind of fault.</param>
    /// <param name="text">The details, for readers.</param>
    /// <param name="variant">A special case for code that reads the trace, such as a clock that jumps backward.</param>
    /// <param name="value">The fault's amount, such as '5 % fast'.</param>
    public void Record(SimulatedNode? node, EventKind kind, string text, EventVariant variant = default, string? value = null)
    {
        Kernel.Trace.AddToHash(HashedAction.Fault, node?.Index ?? 0, content: 0);
        if (!Kernel.IsTraced)
            return;
        var fault = TraceEvent.Of(world.Now, node?.Address ?? "world", kind, text) with { Variant = variant, Value = value };
        int number = Kernel.Trace.Record(fault);
        RecordCuts(cause: number);
    }

    /// <summary>Records, for each node whose links have changed, from which other nodes it is now cut off.</summary>
    public void RecordCuts(int cause)
    {
        if (!Kernel.IsTraced)
            return;
        foreach (var node in world.Nodes)
            Kernel.States.NoteCut(node, cause);
    }

    /// <summary>Tells the reader of a report that the scenario ends all faults. Each end is recorded separately.</summary>
    public void RecordEndOfAllFaults() =>
        Kernel.Trace.Record(TraceEvent.Of(world.Now, "tester", EventKind.Story, "all faults end") with { Variant = EventVariant.EndsFault });
}
