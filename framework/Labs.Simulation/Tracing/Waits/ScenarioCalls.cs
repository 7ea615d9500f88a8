namespace Labs.Simulation;

/// <summary>Remembers the scenario's calls of nodes, in a traced run.</summary>
/// <remarks>Each call reserves its events, but they enter the trace only if a failure needs them: <see cref="EventKind.Pending"/> if the
/// run stalls while the call is open, or <see cref="EventKind.Called"/> and <see cref="EventKind.Returned"/> if its result is wrong. The
/// call of a client's operation needs neither of the last two, because the suite records the operation's begin and end itself.</remarks>
internal sealed class ScenarioCalls(Kernel kernel)
{
    private readonly Dictionary<Task, (Incarnation Node, TraceEvent Pending)> _open = [];
    private readonly Dictionary<Task, (TraceEvent Called, TraceEvent Returned)> _ended = [];

    // An operation is known by the number of the event that began it. It moves from the first table to the second when it makes its call.
    private readonly Dictionary<int, string> _nodeOfOperation = [];
    private readonly Dictionary<Task, int> _operationOfCall = [];

    /// <summary>Records that an event begins a client's operation, whose call of the node will follow.</summary>
    public void BeginOperation(int operation, string node) => _nodeOfOperation[operation] = node;

    /// <summary>Returns the event that began the operation of an open call; <see cref="Trace.NoEvent"/> if there is none.</summary>
    public int OperationOf(Task call) => _operationOfCall.GetValueOrDefault(call);

    /// <summary>Records that the scenario calls a node, and makes the call the cause of what the node does next.</summary>
    public void Begin(Task call, Incarnation node)
    {
        const string Text = "the scenario calls this node, and never gets a result";
        kernel.Trace.Activities.Begin();
        int cause = kernel.Trace.Causes.Current;
        bool isCallOfOperation = _nodeOfOperation.GetValueOrDefault(cause) == node.Node.Address;
        if (isCallOfOperation)
        {
            _nodeOfOperation.Remove(cause);
            _operationOfCall[call] = cause;
            kernel.Trace.Amend(cause, begin => begin with { Activity = Activities.Current });
        }

        var pending = TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), node.Node.Address, EventKind.Pending, Text);
        _open[call] = (node, kernel.Trace.Reserve(pending with { Incarnation = node.Node.Incarnation }));
        kernel.Trace.UseAsCause(_open[call].Pending);
    }

    /// <summary>Records that a call ends. If it has waited, its end becomes the cause of what follows; otherwise the call is already
    /// among the causes.</summary>
    public void End(Task call, bool hasWaited)
    {
        bool isCallOfOperation = _operationOfCall.Remove(call);
        bool wasOpen = _open.Remove(call, out var open);
        if (!wasOpen || isCallOfOperation)
            return;
        var pending = open.Pending;
        var now = TimeSpan.FromTicks(kernel.Now);
        var returned = kernel.Trace.Reserve(TraceEvent.Of(now, pending.Node, EventKind.Returned, "the scenario's call returns"));
        var called = TraceEvent.Of(pending.At, pending.Node, EventKind.Called, "the scenario calls this node") with
        {
            Id = pending.Id,
            Iteration = pending.Iteration,
            Cause = pending.Cause,
            Call = pending.Id,
            Activity = pending.Activity,
        };
        _ended[call] = (called, returned with { Call = pending.Id });
        if (hasWaited)
            kernel.Trace.UseAsCause(returned);
    }

    /// <summary>Adds the call whose result the scenario is checking to the trace, if there is one.</summary>
    public void InsertCheckedCall()
    {
        var (call, events) = _ended.FirstOrDefault(ended => ended.Value.Returned.Id == kernel.Trace.Causes.Current);
        if (call is not null && events.Returned.At.Ticks == kernel.Now)
            Insert(call);
    }

    /// <summary>Adds a call to the trace, if it has returned.</summary>
    public void Insert(Task call)
    {
        if (_ended.Remove(call, out var events))
            kernel.Trace.Insert([events.Called, events.Returned]);
    }

    /// <summary>Lists the open calls of nodes that are alive: first the late ones, marked as awaited, and then the others.</summary>
    public IEnumerable<TraceEvent> PendingEvents(Predicate<Task> isLate) =>
        _open.Where(call => call.Value.Node.IsAlive)
            .Select(call => isLate(call.Key) ? call.Value.Pending with { Variant = EventVariant.Awaited } : call.Value.Pending)
            .OrderBy(pending => pending.Variant != EventVariant.Awaited).ThenBy(pending => pending.Id);
}
