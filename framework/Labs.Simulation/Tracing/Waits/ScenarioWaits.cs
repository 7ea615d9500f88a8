namespace Labs.Simulation;

/// <summary>Remembers the waits of the scenario, such as one for a leader, and knows which of them has run out and ends the run.</summary>
/// <remarks>Each wait is represented by its reserved event. The suite names the <see cref="Overdue"/> one either by its text, or by the
/// exception that it then throws.</remarks>
internal sealed class ScenarioWaits(Kernel kernel)
{
    private readonly Dictionary<string, TraceEvent> _lastWaitByText = new(StringComparer.Ordinal);
    private readonly Dictionary<Exception, TraceEvent> _waitByTimeout = [];
    private readonly Dictionary<int, Task> _taskByWaitId = [];

    /// <summary>The wait that the scenario has begun last; null if it has ended.</summary>
    public TraceEvent? Current { get; private set; }

    /// <summary>The wait that has run out, with the nodes that were lagging then; null while there is none.</summary>
    public TraceEvent? Overdue { get; private set; }

    /// <summary>The task that the overdue wait is for; null if it is for a condition, or if no wait is overdue.</summary>
    public Task? OverdueTask => Overdue is null ? null : _taskByWaitId.GetValueOrDefault(Overdue.Id);

    /// <summary>The task of the scenario itself; null until it first waits.</summary>
    public Task? MainTask { get; set; }

    private LaggingNodes Lagging => kernel.Waits!.Lagging;

    /// <summary>Records what the scenario begins to wait for; null if its wait has ended.</summary>
    public void Expect(string? what)
    {
        Lagging.Forget();
        Current = null;
        if (what is null)
            return;
        Current = kernel.Trace.Reserve(TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), "tester", EventKind.Expects, what));
        _lastWaitByText[what] = Current;
    }

    public void SetTaskOfCurrent(Task task) => _taskByWaitId[Current!.Id] = task;

    /// <summary>Makes the last wait with this text the overdue one.</summary>
    public void TimeOut(string what) => Overdue = _lastWaitByText.TryGetValue(what, out var wait) ? WithLagging(wait) : null;

    /// <summary>Makes the current wait the overdue one, unless there already is one.</summary>
    public void TimeOutCurrent() => Overdue ??= CurrentWithLagging();

    /// <summary>Records the exception of a wait that has run out. Several can run out at once, so <see cref="EndBy"/> picks one.</summary>
    public void AddTimeout(TraceEvent wait, Exception error) => _waitByTimeout[error] = WithLagging(wait);

    /// <summary>Records the exception that ends the run. If it is that of a wait, this wait becomes the overdue one.</summary>
    public void EndBy(FailureException error) => Overdue = _waitByTimeout.GetValueOrDefault(error) ?? Overdue;

    public TraceEvent? CurrentWithLagging() => Current is null ? null : WithLagging(Current);

    private TraceEvent WithLagging(TraceEvent wait) => wait with { Wait = Lagging.Now };
}
