namespace Labs.Simulation;

/// <summary>Remembers what the scenario waits for, such as a leader, so that a report can show the wait that timed out.</summary>
/// <remarks>
/// <para>Each wait is represented by a <i>reserved</i> trace event, which has a number, but enters the trace only if the run fails for lack
/// of progress.</para>
/// <para>A scenario can have several waits at once, so the wait that fails the run (<see cref="Overdue"/>) need not be the latest. The
/// suite identifies that wait in one of two ways: by its description (<see cref="MarkOverdue"/>), or by the exception that it throws
/// (<see cref="AddTimeout"/> and then <see cref="MarkOverdueByError"/>).</para>
/// </remarks>
internal sealed class ScenarioWaits(Kernel kernel)
{
    private readonly Dictionary<string, TraceEvent> _lastWaitByText = new(StringComparer.Ordinal);
    private readonly Dictionary<Exception, TraceEvent> _waitByTimeout = [];
    private readonly Dictionary<int, Task> _taskByWaitId = [];

    /// <summary>The wait that the scenario began most recently; null once a wait has ended.</summary>
    public TraceEvent? Current { get; private set; }

    /// <summary>The wait whose timeout fails the run, with the nodes that were holding it up then; null while there is none.</summary>
    public TraceEvent? Overdue { get; private set; }

    /// <summary>The task that the overdue wait was waiting for; null if it was polling a condition, or if no wait is overdue.</summary>
    public Task? OverdueTask => Overdue is null ? null : _taskByWaitId.GetValueOrDefault(Overdue.Id);

    /// <summary>The task of the scenario's own method; null until that method first awaits.</summary>
    public Task? MainTask { get; set; }

    private LaggingNodes Lagging => kernel.WaitRecorders!.Lagging;

    /// <summary>Records that the scenario begins a wait with this description or, if it is null, that the wait has ended.</summary>
    public void SetCurrent(string? what)
    {
        // The suite's hint about which nodes lag behind was meant for the previous wait.
        Lagging.Forget();
        Current = null;
        if (what is null)
            return;
        // "tester" is the node on which the scenario runs.
        Current = kernel.Trace.ReserveEvent(TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), "tester", EventKind.Expects, what));
        _lastWaitByText[what] = Current;
    }

    /// <summary>Records the task that the current wait is for; <see cref="SetCurrent"/> must have begun that wait.</summary>
    public void SetTaskOfCurrent(Task task) => _taskByWaitId[Current!.Id] = task;

    /// <summary>Marks the latest wait with this description as overdue. If there is no such wait, none is overdue.</summary>
    public void MarkOverdue(string what) => Overdue = _lastWaitByText.TryGetValue(what, out var wait) ? WithLagging(wait) : null;

    /// <summary>Marks the current wait as overdue, unless a wait is already overdue.</summary>
    public void MarkCurrentOverdue() => Overdue ??= CurrentWithLagging();

    /// <summary>Associates a wait that has timed out with the exception that it throws. The wait isn't overdue yet, because several waits
    /// can time out at once, and only one of their exceptions ends the run.</summary>
    public void AddTimeout(TraceEvent wait, Exception error) => _waitByTimeout[error] = WithLagging(wait);

    /// <summary>Records the exception that ends the run. If it came from a wait's timeout, that wait becomes overdue.</summary>
    public void MarkOverdueByError(FailureException error) => Overdue = _waitByTimeout.GetValueOrDefault(error) ?? Overdue;

    public TraceEvent? CurrentWithLagging() => Current is null ? null : WithLagging(Current);

    // Attaches the suite's hint about which nodes are holding up the wait. The hint expires when virtual time advances, so it must be
    // copied at the moment of the timeout.
    private TraceEvent WithLagging(TraceEvent wait) => wait with { Wait = Lagging.CurrentHint };
}
