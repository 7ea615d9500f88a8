namespace Labs.Simulation;

/// <summary>Remembers what the scenario and the nodes' code are waiting for, in a traced run.</summary>
/// <remarks>
/// <para>Nearly all waits end soon, and would only fill the trace. So a wait only reserves its event, which <see cref="InsertAtStall"/>
/// inserts if the run fails for lack of progress.</para>
/// <para>Just before it fails, the suite gives hints: which wait has run out, which nodes lack something, and which calls are late. For
/// example, the scenario waits 10 s for a put. The wait runs out, so the trace gets that wait, and the put's open call is marked as late.
/// Hints about nodes and calls have a time, because they count only for a failure at the same instant (but see
/// <see cref="NoteStuck"/>).</para>
/// <para>The report is about the <i>overdue</i> wait. The suite names it either by its text, or by the exception that it then throws: see
/// the two overloads of <c>TimeOut</c>, and <see cref="EndBy"/>. If it names none, <see cref="FailedWait"/> decides.</para>
/// </remarks>
internal sealed class OpenWaits(Kernel kernel)
{
    // A stall adds at most so many open calls, and so many events for the waits of the nodes' code.
    private const int CallsMax = 100;
    private const int WaitsMax = 1000;

    // Each of the scenario's waits is represented by its reserved event. The last table has the task that a wait is for, by that event's
    // Id.
    private readonly Dictionary<string, TraceEvent> _lastWaitByText = new(StringComparer.Ordinal);
    private readonly Dictionary<Exception, TraceEvent> _waitByTimeout = [];
    private readonly Dictionary<int, Task> _taskByWaitId = [];

    // The wait that has run out, and so ends the run; null while there is none.
    private TraceEvent? _overdue;

    // The latest hints, with their times in ticks: which nodes lack something, and a test of whether the task of an open call is late.
    private (long At, WaitDetail? Detail) _lackingHint;
    private (long At, Predicate<Task>? IsLate) _lateHint;
    private bool _hasInserted;

    /// <summary>The scenario's calls of nodes.</summary>
    public ScenarioCalls Calls { get; } = new(kernel);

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

    private WaitDetail? LackingNow => _lackingHint.At == kernel.Now ? _lackingHint.Detail : null;

    private Predicate<Task>? LateHintNow => _lateHint.At == kernel.Now ? _lateHint.IsLate : null;

    private Task? OverdueTask => _taskByWaitId.GetValueOrDefault(_overdue?.Id ?? Trace.NoEvent);

    /// <summary>Records that the scenario begins to wait for something; null if its wait has ended.</summary>
    public void Expect(string? what)
    {
        _lackingHint = default;
        Current = what is null
            ? null
            : kernel.Trace.Reserve(TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), "tester", EventKind.Expects, what));
        if (Current is not null)
            _lastWaitByText[Current.Text] = Current;
    }

    /// <summary>Records the task for which the wait that the scenario has just begun is waiting.</summary>
    public void Await(Task task) => _taskByWaitId[Current!.Id] = task;

    /// <summary>Records that a failure at this instant is about the calls for which a task waits.</summary>
    public void NoteLate(Task task) => _lateHint = (kernel.Now, call => Waiters.WaitsFor(task, call));

    /// <summary>Records that a failure at this instant is about the operation that an event has begun.</summary>
    public void NoteLate(int begin) => _lateHint = (kernel.Now, call => Calls.OperationOf(call) == begin);

    /// <summary>Records that a failure at this instant is about all open calls, unless another hint names some.</summary>
    public void NoteAllLate()
    {
        if (_lateHint.At != kernel.Now)
            _lateHint = (kernel.Now, _ => true);
    }

    /// <summary>Records that a limit of the run ends it, and not a check. The late calls are those for which the scenario waits.</summary>
    public void NoteStuck()
    {
        _overdue ??= CurrentWithLacking();
        // A wait for a condition has named its call when it last looked, so here any hint since the wait began counts.
        bool isHintOfWait = _overdue is not null && _lateHint.At >= _overdue.At.Ticks;
        var isLateByHint = isHintOfWait ? _lateHint.IsLate : null;
        var waiter = OverdueTask ?? Scenario;
        _lateHint = (kernel.Now, call => isLateByHint?.Invoke(call) == true || (waiter is not null && Waiters.WaitsFor(waiter, call)));
    }

    /// <summary>Records which of the scenario's waits has taken too long.</summary>
    public void TimeOut(string what) => _overdue = _lastWaitByText.TryGetValue(what, out var wait) ? WithLacking(wait) : null;

    /// <summary>Records the exception of a wait that has taken too long. Several waits can do so at once, but only one ends the
    /// run.</summary>
    public void TimeOut(TraceEvent wait, Exception error) => _waitByTimeout[error] = WithLacking(wait);

    /// <summary>Records the exception that ends the run. If it is that of a wait, this wait becomes the overdue one.</summary>
    public void EndBy(FailureException error) => _overdue = _waitByTimeout.GetValueOrDefault(error) ?? _overdue;

    /// <summary>Records which nodes lack what the scenario waits for. It counts only if the wait ends at this instant.</summary>
    /// <param name="state">The names of the shown values that they lack; null if the caller only knows that these nodes are
    /// needed. Such a weak hint doesn't replace one of this instant that names nodes.</param>
    public void NoteLacking(IEnumerable<SimulatedNode> nodes, IReadOnlyList<string>? state)
    {
        bool knowsNodes = LackingNow?.Nodes is [_, ..];
        if (state is not null || !knowsNodes)
            _lackingHint = (kernel.Now, new() { Nodes = [.. nodes.Select(node => node.Address)], State = state ?? LackingNow?.State });
    }

    /// <summary>Records which node is late at this instant, and the event that has created the demand; 0 if none is known.</summary>
    public void NoteDemand(SimulatedNode late, int demand) =>
        _lackingHint = (kernel.Now, new() { Nodes = [late.Address], Event = demand });

    /// <summary>Adds the scenario's wait to the trace, with its calls that have not returned, and the waits of the nodes' code.</summary>
    /// <remarks>Only the first call does so. A final check may fail for lack of progress, too, but the run keeps its first end.</remarks>
    public void InsertAtStall()
    {
        if (_hasInserted)
            return;
        _hasInserted = true;
        var failedWait = FailedWait();
        TraceEvent[] calls = [.. Calls.PendingEvents(IsLate).Take(CallsMax)];
        var codeWaits = Code.Events(since: failedWait?.At ?? TimeSpan.Zero, calls.Select(call => call.Activity));
        TraceEvent[] scenarioWaits = failedWait is null ? [] : [failedWait];
        kernel.Trace.Insert([.. calls, .. codeWaits.Take(WaitsMax), .. Ends.Events(), .. scenarioWaits]);
    }

    // The wait that has run out, or else the current one. But a check that names its late calls has nothing to do with the current wait.
    private TraceEvent? FailedWait() => _overdue ?? (LateHintNow is null ? CurrentWithLacking() : null);

    // A hint decides. Without one, the late calls are those for which the overdue wait is waiting.
    private bool IsLate(Task call)
    {
        if (LateHintNow is { } isLate)
            return isLate(call);
        return OverdueTask is { } awaited && Waiters.WaitsFor(awaited, call);
    }

    private TraceEvent? CurrentWithLacking() => Current is null ? null : WithLacking(Current);

    private TraceEvent WithLacking(TraceEvent wait) => wait with { Wait = LackingNow };
}
