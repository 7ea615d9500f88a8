namespace Labs.Simulation;

/// <summary>Records the start and end of injected faults, such as cut links and pauses, in the run's <see cref="Trace"/>.</summary>
/// <remarks>
/// <para>Every run has a hash that identifies it. Only a <i>traced</i> run also keeps events, from which a failure report is made.</para>
/// <para>Each call of <see cref="Record"/> changes the hash, and old seeds must keep their hashes in later releases. So a new kind of fault
/// may call it, but don't add, remove or reorder calls for an existing kind. Of the arguments, only the node is hashed. The others only go
/// into the event, and can change freely.</para>
/// </remarks>
internal sealed class FaultRecorder(World world)
{
    private Kernel Kernel => world.Kernel;

    /// <summary>Records a fault or its end. Call it after the change has taken effect, because it inspects which links are cut.</summary>
    /// <param name="node">The node at which a report shows it; null if it concerns the whole network.</param>
    /// <param name="variant">Tells faults of one kind apart, such as a clock's jump forward and backward.</param>
    /// <param name="value">The size of the fault, such as '5 % fast', for reports that compose their own text.</param>
    public void Record(SimulatedNode? node, EventKind kind, string text, EventVariant variant = default, string? value = null)
    {
        Kernel.Trace.AddToHash(HashedAction.Fault, node?.Index ?? 0, content: 0);
        if (!Kernel.IsTraced)
            return;
        var fault = TraceEvent.Of(world.Now, node?.Address ?? "world", kind, text) with { Variant = variant, Value = value };
        int number = Kernel.Trace.Record(fault);
        RecordCuts(cause: number);
    }

    /// <summary>Records an event for each node whose set of cut-off peers has changed since the last call.</summary>
    /// <param name="cause">The number of the event that changed the links, or <see cref="Trace.NoEvent"/>.</param>
    public void RecordCuts(int cause)
    {
        if (!Kernel.IsTraced)
            return;
        foreach (var node in world.Nodes)
            Kernel.StateRecorder.RecordCut(node, cause);
    }

    /// <summary>Adds the line "all faults end" to the report. Unlike <see cref="Record"/>, it doesn't change the hash.</summary>
    public void RecordEndOfAllFaults()
    {
        // "tester" is the node on which the scenario runs. A Story event is a sentence in the plain-language account of the run.
        var line = TraceEvent.Of(world.Now, "tester", EventKind.Story, "all faults end");
        Kernel.Trace.Record(line with { Variant = EventVariant.EndsFault });
    }
}
