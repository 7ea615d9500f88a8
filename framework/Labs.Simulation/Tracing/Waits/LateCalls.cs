namespace Labs.Simulation;

/// <summary>Decides which of the scenario's open calls a stall is about.</summary>
/// <remarks>A check may name them in a <i>hint</i>, just before it fails. A hint counts only for a failure at the same instant, except
/// in <see cref="NoteStuck"/>. Without a hint, the late calls are those for which the scenario's overdue wait is waiting.</remarks>
internal sealed class LateCalls(Kernel kernel)
{
    // The latest hint: its time in ticks, and a test of a call's task.
    private (long At, Predicate<Task>? IsLate) _hint;

    public TaskWaiters Waiters { get; } = new();

    public bool HasHint => _hint.At == kernel.Now && _hint.IsLate is not null;

    public bool IsLate(Task call, Task? overdueTask) => HasHint ? _hint.IsLate!(call) : WaitsFor(overdueTask, call);

    /// <summary>Marks as late the calls for which a task waits.</summary>
    public void NoteAwaitedBy(Task task) => SetHint(call => Waiters.WaitsFor(task, call));

    /// <summary>Marks as late the call of the operation that an event has begun.</summary>
    public void NoteOperation(int begin) => SetHint(call => kernel.Waits!.Calls.OperationOf(call) == begin);

    /// <summary>Marks all open calls as late, unless this instant already has a hint.</summary>
    public void NoteAll()
    {
        if (!HasHint)
            SetHint(_ => true);
    }

    /// <summary>Marks as late the calls for which a stuck scenario waits.</summary>
    /// <param name="waitBegan">The time at which its overdue wait began; null if it has none.</param>
    public void NoteStuck(TimeSpan? waitBegan, Task? waiter)
    {
        // A wait for a condition has named its call when it last looked, so a hint that was given during the wait still counts.
        var hintOfWait = _hint.At >= waitBegan?.Ticks ? _hint.IsLate : null;
        SetHint(call => hintOfWait?.Invoke(call) == true || WaitsFor(waiter, call));
    }

    private bool WaitsFor(Task? waiter, Task call) => waiter is not null && Waiters.WaitsFor(waiter, call);

    private void SetHint(Predicate<Task> isLate) => _hint = (kernel.Now, isLate);
}
