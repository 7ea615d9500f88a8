namespace Labs.Simulation;

/// <summary>Remembers what the scenario and the nodes' code are waiting for, in a traced run.</summary>
/// <remarks>Nearly all waits end soon, and would only fill the trace. So a wait becomes an event only if the run fails for lack of
/// progress. The event is at the moment when the wait began. Likewise, a call of the scenario becomes events only if its result is
/// wrong.</remarks>
internal sealed class OpenWaits(Kernel kernel)
{
    private const int CallsMax = 100;
    private const int WaitsMax = 1000;

    private readonly Dictionary<Task, (Incarnation Node, TraceEvent Begin)> _calls = [];
    private readonly Dictionary<string, TraceEvent> _expected = new(StringComparer.Ordinal);
    private readonly Dictionary<int, Task> _awaited = [];

    // The node of each operation that the suite shows itself, by the event that began it, until the scenario has made its call.
    private readonly Dictionary<int, string> _operations = [];
    private readonly Dictionary<Task, int> _shownCalls = [];
    private readonly Dictionary<Task, (TraceEvent Call, TraceEvent Return)> _returned = [];
    private readonly Dictionary<Exception, TraceEvent> _thrown = [];
    private TraceEvent? _overdue;
    private bool _areNoted;
    private (long At, WaitDetail? Detail) _lacking;
    private (long At, Predicate<Task>? Has) _late;

    /// <summary>The waits of the nodes' code.</summary>
    public CodeWaits Code { get; } = new(kernel);

    /// <summary>The ends of the nodes' timers and delays.</summary>
    public TimerEnds Ends { get; } = new(kernel);

    /// <summary>The tasks of the scenario that wait for its calls.</summary>
    public TaskWaiters Waiters { get; } = new();

    /// <summary>The event of the wait that the scenario has begun last; null if it has ended.</summary>
    public TraceEvent? Current { get; private set; }

    /// <summary>The task of the scenario itself; null until it first waits.</summary>
    public Task? Scenario { get; set; }

    private WaitDetail? Lacking => _lacking.At == kernel.Now ? _lacking.Detail : null;

    /// <summary>Records that the scenario begins to wait for something; null if its wait has ended.</summary>
    public void Expect(string? what)
    {
        _lacking = default;
        Current = what is null
            ? null
            : kernel.Trace.Reserve(TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), "tester", EventKind.Expects, what));
        if (Current is not null)
            _expected[Current.Text] = Current;
    }

    /// <summary>Records the task for which the wait that the scenario has just begun is waiting.</summary>
    public void Await(Task task) => _awaited[Current!.Id] = task;

    /// <summary>Records that a failure at this instant is about the calls for which a task waits.</summary>
    public void NoteLate(Task task) => _late = (kernel.Now, call => Waiters.WaitsFor(task, call));

    /// <summary>Records that a failure at this instant is about the operation that an event has begun.</summary>
    public void NoteLate(int begin) => _late = (kernel.Now, call => _shownCalls.GetValueOrDefault(call) == begin);

    /// <summary>Records that a failure at this instant is about too little progress in the whole run, so each open call is late.</summary>
    public void NoteAllLate()
    {
        if (_late.At != kernel.Now)
            _late = (kernel.Now, _ => true);
    }

    /// <summary>Records that a limit of the run ends it, and not a check. The late calls are those for which the scenario waits.</summary>
    public void NoteStuck()
    {
        _overdue ??= Current is null ? null : Current with { Wait = Lacking };
        // A wait for a condition has named its call when it last looked.
        var named = _late.At >= _overdue?.At.Ticks ? _late.Has : null;
        var waiter = _awaited.GetValueOrDefault(_overdue?.Id ?? 0) ?? Scenario;
        _late = (kernel.Now, call => named?.Invoke(call) == true || (waiter is not null && Waiters.WaitsFor(waiter, call)));
    }

    /// <summary>Records which of the scenario's waits has taken too long.</summary>
    public void TimeOut(string what) => _overdue = _expected.TryGetValue(what, out var wait) ? wait with { Wait = Lacking } : null;

    /// <summary>Records the exception of a wait that has taken too long. Several waits can do so at once, but only one ends the
    /// run.</summary>
    public void TimeOut(TraceEvent wait, Exception error) => _thrown[error] = wait with { Wait = Lacking };

    /// <summary>Records the exception that ends the run.</summary>
    public void EndBy(FailureException error) => _overdue = _thrown.GetValueOrDefault(error) ?? _overdue;

    /// <summary>Records which nodes lack what the scenario waits for. It counts only if the wait ends at this instant.</summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="state">The names of the shown values that they lack; null if these nodes are only the ones that are needed, which
    /// says less.</param>
    public void NoteLacking(IEnumerable<SimulatedNode> nodes, IReadOnlyList<string>? state)
    {
        if (state is not null || Lacking?.Nodes is not [_, ..])
            _lacking = (kernel.Now, new() { Nodes = [.. nodes.Select(node => node.Address)], State = state ?? Lacking?.State });
    }

    /// <summary>Records which node is late at this instant, and the event that has created the demand; 0 if none is known.</summary>
    public void NoteDemand(SimulatedNode late, int demand) => _lacking = (kernel.Now, new() { Nodes = [late.Address], Event = demand });

    /// <summary>Records that the scenario calls a node, and makes the call the cause of what the node does next.</summary>
    public void Call(Task returned, Incarnation node)
    {
        const string Text = "the scenario calls this node, and never gets a result";
        kernel.Trace.Activities.Begin();
        int cause = kernel.Trace.Causes.Current;
        if (_operations.GetValueOrDefault(cause) == node.Node.Address)
        {
            _operations.Remove(cause);
            _shownCalls[returned] = cause;
            kernel.Trace.Amend(cause, begin => begin with { Activity = Activities.Current });
        }

        var call = TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), node.Node.Address, EventKind.Pending, Text);
        _calls[returned] = (node, kernel.Trace.Reserve(call with { Incarnation = node.Node.Incarnation }));
        kernel.Trace.UseAsCause(_calls[returned].Begin);
    }

    /// <summary>Records that an operation begins which the suite shows itself, so that the call which follows needs no events.</summary>
    public void NoteOperation(int begin, string node) => _operations[begin] = node;

    /// <summary>Records that a call of the scenario ends, and makes that the cause of what follows.</summary>
    /// <param name="returned">The call's task.</param>
    /// <param name="hasWaited">Whether it has waited. Otherwise it is already among the causes of what follows.</param>
    public void Return(Task returned, bool hasWaited)
    {
        var now = TimeSpan.FromTicks(kernel.Now);
        bool isShown = _shownCalls.Remove(returned);
        if (!_calls.Remove(returned, out var pending) || isShown)
            return;
        var call = pending.Begin;
        var end = kernel.Trace.Reserve(TraceEvent.Of(now, call.Node, EventKind.Returned, "the scenario's call returns"));
        var begin = TraceEvent.Of(call.At, call.Node, EventKind.Called, "the scenario calls this node") with { Iteration = call.Iteration };
        begin = begin with { Id = call.Id, Cause = call.Cause, Call = call.Id, Activity = call.Activity };
        _returned[returned] = (begin, end with { Call = call.Id });
        if (hasWaited)
            kernel.Trace.UseAsCause(end);
    }

    /// <summary>Adds the call whose result the scenario is checking to the trace, if there is one.</summary>
    public void NoteWrongResult()
    {
        var (call, events) = _returned.FirstOrDefault(returned => returned.Value.Return.Id == kernel.Trace.Causes.Current);
        if (call is not null && events.Return.At.Ticks == kernel.Now)
            NoteWrongResult(call);
    }

    /// <summary>Adds a call of the scenario to the trace, if it has returned.</summary>
    public void NoteWrongResult(Task call)
    {
        if (_returned.Remove(call, out var wrong))
            kernel.Trace.Insert([wrong.Call, wrong.Return]);
    }

    /// <summary>Adds the scenario's wait to the trace, with its calls that have not returned, and the waits of the nodes' code.</summary>
    /// <remarks>Only the first call does so. A final check may fail for lack of progress, too, but the run keeps its first end.</remarks>
    public void Note()
    {
        if (_areNoted)
            return;
        _areNoted = true;
        var late = _late.At == kernel.Now ? _late.Has : null;
        // A check that names its operation has nothing to do with what the scenario is waiting for.
        var expected = _overdue ?? (Current is null || late is not null ? null : Current with { Wait = Lacking });
        // A wait that has not run out makes no call late.
        if (late is null && _awaited.TryGetValue(_overdue?.Id ?? 0, out var awaited))
            late = call => Waiters.WaitsFor(awaited, call);
        TraceEvent[] calls = [.. OpenCalls(late).Take(CallsMax)];
        var waits = Code.Events(expected?.At ?? TimeSpan.Zero, calls.Select(call => call.Activity));
        kernel.Trace.Insert([.. calls, .. waits.Take(WaitsMax), .. Ends.Events(), .. expected is null ? [] : new[] { expected }]);
    }

    // Lists the calls that the failure is about, and then the others.
    private IEnumerable<TraceEvent> OpenCalls(Predicate<Task>? isLate)
    {
        var open = _calls.Where(call => call.Value.Node.IsAlive).Select(call => Marked(call.Key, call.Value.Begin));
        return open.OrderBy(call => call.Variant != EventVariant.Awaited).ThenBy(call => call.Id);

        TraceEvent Marked(Task call, TraceEvent begin) =>
            isLate?.Invoke(call) == true ? begin with { Variant = EventVariant.Awaited } : begin;
    }
}
