namespace Labs.Simulation;

/// <summary>Records when a scenario's faults begin and end, such as cut links and pauses.</summary>
/// <remarks>
/// <para>Each call of <see cref="Record"/> adds the fault's node to the run's hash, and an event to a traced run.</para>
/// <para>Old seeds must keep their hashes. So a new kind of fault may call <see cref="Record"/>, but an existing one must keep its calls.
/// Descriptions can change freely. Call it after the fault has taken effect, because it looks at the links.</para>
/// </remarks>
internal sealed class FaultRecorder(World world)
{
    private Kernel Kernel => world.Kernel;

    /// <summary>Records a fault or its end.</summary>
    /// <param name="node">The node at which a report shows it; null if it concerns the whole network.</param>
    /// <param name="variant">Tells faults of one kind apart, such as a clock's jump forward and backward.</param>
    /// <param name="value">The fault's amount, such as '5 % fast', for reports that word the event themselves.</param>
    public void Record(SimulatedNode? node, EventKind kind, string text, EventVariant variant = default, string? value = null)
    {
        Kernel.Trace.AddToHash(HashedAction.Fault, node?.Index ?? 0, content: 0);
        if (!Kernel.IsTraced)
            return;
        var fault = TraceEvent.Of(world.Now, node?.Address ?? "world", kind, text) with { Variant = variant, Value = value };
        int number = Kernel.Trace.Record(fault);
        RecordCuts(cause: number);
    }

    /// <summary>Records from which other nodes each node is cut off, if that has changed since the last call.</summary>
    /// <param name="cause">The number of the event that has changed it.</param>
    public void RecordCuts(int cause)
    {
        if (!Kernel.IsTraced)
            return;
        foreach (var node in world.Nodes)
            Kernel.States.NoteCut(node, cause);
    }

    /// <summary>Adds a line to the report, which says that the scenario now ends all faults. The hash doesn't change.</summary>
    public void RecordEndOfAllFaults()
    {
        var line = TraceEvent.Of(world.Now, "tester", EventKind.Story, "all faults end");
        Kernel.Trace.Record(line with { Variant = EventVariant.EndsFault });
    }
}
