namespace Labs.Simulation;

/// <summary>The scenario's calls that wait for a busy client. They have no events, so a failure adds a note.</summary>
internal sealed class QueuedCalls
{
    private readonly HashSet<Waiting> _calls = new(ReferenceEqualityComparer.Instance);

    /// <summary>Counts a call as waiting until the result is disposed, or its node crashes.</summary>
    public IDisposable Add(SimulatedNode node)
    {
        var call = new Waiting(this, node, node.Incarnation);
        _calls.Add(call);
        return call;
    }

    /// <summary>Adds a note for each client for which a call waits.</summary>
    public void Note(Kernel kernel)
    {
        var open = _calls.Where(call => call.Node.IsUp && call.Node.Incarnation == call.Life);
        foreach (string client in open.Select(call => call.Node.Address).Distinct().Order(StringComparer.Ordinal))
        {
            var note = TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), "tester", EventKind.Note, $"a call waits because {client} is busy");
            kernel.Trace.Record(note with { Variant = EventVariant.QueuedCall, Value = client });
        }
    }

    private sealed record Waiting(QueuedCalls Owner, SimulatedNode Node, int Life) : IDisposable
    {
        public void Dispose() => Owner._calls.Remove(this);
    }
}
