namespace Labs.Simulation;

/// <summary>Remembers the calls that the scenario makes directly to nodes, so that a failure report can show the call that never returned,
/// or that returned a wrong result.</summary>
/// <remarks>
/// <para>Most calls are irrelevant to a failure. So a call only <i>reserves</i> its events: they get their numbers, but enter the trace
/// only when a failure needs them. That is <see cref="EventKind.Pending"/> if the run stalls (fails for lack of progress) while the call is
/// unfinished, or <see cref="EventKind.Called"/> and <see cref="EventKind.Returned"/> if its result is wrong. A call is identified by its
/// task.</para>
/// <para>Each event names its <i>cause</i>, the number of the event that led to it, so that a report can follow a failure backwards. By
/// default, that is the cause of the running code, <c>Causes.Current</c>.</para>
/// <para>Some calls carry out a client's <i>operation</i>, such as a put. The suite records the start and end of an operation itself, so
/// such a call needs only the pending event.</para>
/// </remarks>
internal sealed class ScenarioCalls(Kernel kernel)
{
    private readonly Dictionary<Task, (Incarnation Node, TraceEvent Pending)> _open = [];
    private readonly Dictionary<Task, (TraceEvent Called, TraceEvent Returned)> _ended = [];

    // An operation is identified by the number of the trace event that began it. The operation is in _nodeOfOperation until it makes its
    // call, and then in _operationOfCall until that call ends.
    private readonly Dictionary<int, string> _nodeOfOperation = [];
    private readonly Dictionary<Task, int> _operationOfCall = [];

    /// <summary>Records that a trace event begins a client's operation, which will go on to call the node with this address.</summary>
    public void BeginOperation(int operation, string node) => _nodeOfOperation[operation] = node;

    /// <summary>Returns the event that began an unfinished call's operation; <see cref="Trace.NoEvent"/> if it has none.</summary>
    public int OperationOf(Task call) => _operationOfCall.GetValueOrDefault(call);

    /// <summary>Records that the scenario calls a node, and makes the call the cause of what the node does next.</summary>
    public void Begin(Task call, Incarnation node)
    {
        const string Text = "the scenario calls this node, and never gets a result";
        // Each call starts a new activity (a chain of awaits), by which a report finds the code that is working on the call.
        kernel.Trace.Activities.Begin();
        int cause = kernel.Trace.Causes.Current;
        // The call carries out an operation if the operation's first event is its direct cause, and names the same node.
        bool isCallOfOperation = _nodeOfOperation.GetValueOrDefault(cause) == node.Node.Address;
        if (isCallOfOperation)
        {
            _nodeOfOperation.Remove(cause);
            _operationOfCall[call] = cause;
            // Add the new activity to the operation's first event, which is already in the trace.
            kernel.Trace.Amend(cause, begin => begin with { Activity = Activities.Current });
        }

        var pending = TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), node.Node.Address, EventKind.Pending, Text);
        _open[call] = (node, kernel.Trace.ReserveEvent(pending with { Incarnation = node.Node.Incarnation }));
        // If the pending event is never inserted, the trace attributes the node's next events to that event's own cause instead.
        kernel.Trace.UseAsCause(_open[call].Pending);
    }

    /// <summary>Records that a call has ended, and reserves the events that would show its result.</summary>
    /// <param name="hasWaited">Whether the call finished asynchronously. Its return then becomes the cause of what the scenario does next.
    /// Otherwise the current cause, which already leads back to the call, stays.</param>
    public void End(Task call, bool hasWaited)
    {
        bool isCallOfOperation = _operationOfCall.Remove(call);
        bool wasOpen = _open.Remove(call, out var open);
        if (!wasOpen || isCallOfOperation)
            return;
        var pending = open.Pending;
        var now = TimeSpan.FromTicks(kernel.Now);
        var returned = kernel.Trace.ReserveEvent(TraceEvent.Of(now, pending.Node, EventKind.Returned, "the scenario's call returns"));
        // The Called event takes over the number of the Pending event, which the node's events already give as their cause. Iteration is
        // the round of the event loop in which the call began. Call pairs the two events: in both, it is the number of the first.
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

    /// <summary>After a failed check, adds the call whose result was being checked to the trace, if there is one.</summary>
    /// <remarks>That is the call that returned at the instant of the check, and whose return led to the check.</remarks>
    /// <param name="checkedAt">The time of the check, in ticks.</param>
    /// <param name="cause">The number of the event that led to the check.</param>
    public void InsertCheckedCall(long checkedAt, int cause)
    {
        var (call, events) = _ended.FirstOrDefault(ended => ended.Value.Returned.Id == cause);
        if (call is not null && events.Returned.At.Ticks == checkedAt)
            Insert(call);
    }

    /// <summary>Adds a call to the trace, if it has returned.</summary>
    public void Insert(Task call)
    {
        if (_ended.Remove(call, out var events))
            kernel.Trace.Insert([events.Called, events.Returned]);
    }

    /// <summary>Lists the unfinished calls to nodes that haven't crashed since, with the late calls first and marked as awaited.</summary>
    /// <param name="isLate">Says whether a call is among those that the stall is blamed on.</param>
    public IEnumerable<TraceEvent> PendingEvents(Predicate<Task> isLate) =>
        _open.Where(call => call.Value.Node.IsAlive)
            .Select(call => isLate(call.Key) ? call.Value.Pending with { Variant = EventVariant.Awaited } : call.Value.Pending)
            .OrderBy(pending => pending.Variant != EventVariant.Awaited).ThenBy(pending => pending.Id);
}
