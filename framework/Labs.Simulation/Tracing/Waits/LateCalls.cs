namespace Labs.Simulation;

/// <summary>Decides which of the scenario's unfinished calls of nodes are to blame for a stall, so that the report follows those
/// <i>late</i> calls and not the others.</summary>
/// <remarks>
/// <para>Usually the scenario has timed out waiting for a task. The late calls are then those that this task awaits, directly or
/// not.</para>
/// <para>Other checks, such as a polled condition, have no such task. They can name the late calls in a <i>hint</i> just before they fail,
/// and the hint takes precedence. A hint expires when virtual time advances, except that <see cref="BlameStuckCalls"/> can renew it.</para>
/// </remarks>
internal sealed class LateCalls(Kernel kernel)
{
    // The latest hint: its virtual time in ticks, and a predicate that says whether a call's task is late.
    private (long At, Predicate<Task>? IsLate) _hint;

    public TaskWaiters Waiters { get; } = new();

    public bool HasHint => _hint.At == kernel.Now && _hint.IsLate is not null;

    /// <summary>Whether a call is late: according to the current hint, or else because the overdue task awaits it.</summary>
    /// <param name="overdueTask">The task for which the scenario timed out waiting; null if there is none.</param>
    public bool IsLate(Task call, Task? overdueTask) => HasHint ? _hint.IsLate!(call) : WaitsFor(overdueTask, call);

    /// <summary>Marks as late the calls that a task awaits, directly or indirectly.</summary>
    public void BlameCallsAwaitedBy(Task task) => SetHint(call => Waiters.WaitsFor(task, call));

    /// <summary>Marks as late the call of a client's operation, given the number of the trace event that began the operation.</summary>
    public void BlameOperation(int begin) => SetHint(call => kernel.WaitRecorders!.Calls.OperationOf(call) == begin);

    /// <summary>Marks all unfinished calls as late, unless a hint was already given at this instant.</summary>
    public void BlameAllByDefault()
    {
        if (!HasHint)
            SetHint(_ => true);
    }

    /// <summary>Marks as late the calls that the scenario awaits when a deadlock, or a limit on time or work, ends the run.</summary>
    /// <param name="waitBegan">The time at which the scenario's interrupted wait began; null if there is no such wait.</param>
    /// <param name="waiter">The task that this wait is for, or else the scenario's own task.</param>
    public void BlameStuckCalls(TimeSpan? waitBegan, Task? waiter)
    {
        // A polled condition may name its call at each poll, and the run may end between two polls. So the latest hint still counts if it
        // was given during the wait.
        var hintDuringWait = _hint.At >= waitBegan?.Ticks ? _hint.IsLate : null;
        SetHint(call => hintDuringWait?.Invoke(call) == true || WaitsFor(waiter, call));
    }

    private bool WaitsFor(Task? waiter, Task call) => waiter is not null && Waiters.WaitsFor(waiter, call);

    private void SetHint(Predicate<Task> isLate) => _hint = (kernel.Now, isLate);
}
