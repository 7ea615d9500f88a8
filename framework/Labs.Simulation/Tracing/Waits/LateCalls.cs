namespace Labs.Simulation;

/// <summary>Decides which of the scenario's unfinished calls to nodes are to blame when a run fails for lack of progress, so that the
/// report follows those <i>late</i> calls and not the others.</summary>
/// <remarks>
/// <para>A call is identified by its task. Usually the scenario has timed out waiting for some task, and the late calls are those that this
/// task awaits, directly or not.</para>
/// <para>Other checks, such as a polled condition, have no such task. Just before they fail, they can call a <c>Blame</c> method, which
/// leaves a <i>hint</i> that names the late calls. The hint takes precedence over a task that has timed out. It expires when virtual time
/// advances, except that <see cref="BlameStuckCalls"/> can renew it.</para>
/// </remarks>
internal sealed class LateCalls(Kernel kernel)
{
    // The latest hint: its virtual time in ticks, and a predicate that says whether a call's task is late.
    private (long At, Predicate<Task>? IsLate) _hint;

    /// <summary>Finds out which task awaits which, by inspecting the tasks' continuations.</summary>
    public TaskWaiters Waiters { get; } = new();

    public bool HasHint => _hint.At == kernel.Now && _hint.IsLate is not null;

    /// <summary>Whether a call is late: according to the current hint, or else because the overdue task awaits it.</summary>
    /// <param name="overdueTask">The task for which the scenario timed out waiting; null if there is none.</param>
    public bool IsLate(Task call, Task? overdueTask) => HasHint ? _hint.IsLate!(call) : WaitsFor(overdueTask, call);

    /// <summary>Marks as late the calls that a task awaits, directly or indirectly.</summary>
    public void BlameCallsAwaitedBy(Task task) => SetHint(call => Waiters.WaitsFor(task, call));

    /// <summary>Marks as late the call that carries out a client's operation, such as a put.</summary>
    /// <param name="begin">The number of the trace event that began the operation.</param>
    public void BlameOperation(int begin) => SetHint(call => kernel.WaitRecorders!.Calls.OperationOf(call) == begin);

    /// <summary>Marks all unfinished calls as late, for a failure that has no single culprit, such as too few finished
    /// operations.</summary>
    /// <remarks>A hint that was already given at this instant is more precise, and is kept.</remarks>
    public void BlameAllByDefault()
    {
        if (!HasHint)
            SetHint(_ => true);
    }

    /// <summary>Marks as late the calls that the scenario awaits when a deadlock, or a limit on time or work, ends the run.</summary>
    /// <param name="waitBegan">The time at which the scenario's interrupted wait began; null if there is no such wait.</param>
    /// <param name="waiter">The task whose awaited calls are late: the task that the scenario was waiting for, or else the task of the
    /// scenario's own method.</param>
    public void BlameStuckCalls(TimeSpan? waitBegan, Task? waiter)
    {
        // A polled condition may name its call at each poll, and the run may end between two polls. So the latest hint still counts if it
        // was given during the wait. The comparison is false if waitBegan is null.
        var hintDuringWait = _hint.At >= waitBegan?.Ticks ? _hint.IsLate : null;
        SetHint(call => hintDuringWait?.Invoke(call) == true || WaitsFor(waiter, call));
    }

    private bool WaitsFor(Task? waiter, Task call) => waiter is not null && Waiters.WaitsFor(waiter, call);

    private void SetHint(Predicate<Task> isLate) => _hint = (kernel.Now, isLate);
}
