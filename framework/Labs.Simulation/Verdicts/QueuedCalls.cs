namespace Labs.Simulation;

/// <summary>Tracks the scenario's calls that are queued behind an earlier call to the same client, so that a failure report can mention
/// them.</summary>
/// <remarks>Some labs promise a student's client only one call at a time. A queued call has not reached the student's code, so it leaves no
/// event in the trace. If the run then fails for lack of progress, the cause may be that the scenario has called a busy client. Only the
/// note from this class lets the report see that.</remarks>
internal sealed class QueuedCalls
{
    // Compared by reference, because two calls that wait for the same node are equal as records.
    private readonly HashSet<WaitingCall> _calls = new(ReferenceEqualityComparer.Instance);

    /// <summary>Registers a call as waiting for a node, until the result is disposed or the node crashes.</summary>
    public IDisposable Add(SimulatedNode node)
    {
        var call = new WaitingCall(this, node, node.Incarnation);
        _calls.Add(call);
        return call;
    }

    /// <summary>Adds a note to the trace for each client that has a queued call. It is meant for the moment of a failure.</summary>
    public void RecordInTrace(Kernel kernel)
    {
        // A crash doesn't remove its node's calls from the set, so skip those from before the latest crash.
        var stillWaiting = _calls.Where(call => call.Node.IsUp && call.Node.Incarnation == call.Life);
        foreach (string client in stillWaiting.Select(call => call.Node.Address).Distinct().Order(StringComparer.Ordinal))
        {
            var note = TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), "tester", EventKind.Note, $"a call waits because {client} is busy");
            kernel.Trace.Record(note with { Variant = EventVariant.QueuedCall, Value = client });
        }
    }

    // Life is the value of Node.Incarnation when the call was queued. Each restart of the node raises that number.
    private sealed record WaitingCall(QueuedCalls Owner, SimulatedNode Node, int Life) : IDisposable
    {
        public void Dispose() => Owner._calls.Remove(this);
    }
}
