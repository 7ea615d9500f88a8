using System.Runtime.CompilerServices;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Tracks the awaits at which the nodes' code is suspended, so that the report of a stalled run can say which lines are waiting,
/// and for what.</summary>
/// <remarks>
/// <para>The submission is instrumented. Before an await it calls <see cref="RecordAwait(Task, SourceLine)"/>, which opens a
/// <see cref="CodeWait"/>. After the await it calls <see cref="RecordResume"/>, which ends the wait. In a chain of async methods, only the
/// innermost await opens a wait.</para>
/// <para><see cref="RecordResume"/> isn't told which task has finished. So open waits are grouped by <i>place</i>: the node, the activity
/// (the chain of awaits, such as the handling of one request) and the line. Within a place, the wait that has ended is guessed.</para>
/// <para>This class only matches the two ends of a wait. <see cref="CodeWaits"/> keeps the waits for the report, and
/// <see cref="WaitTargets"/> knows what a task stands for, such as a delay or a reply. None of them may affect the run.</para>
/// </remarks>
internal sealed class AwaitTracker(Kernel kernel)
{
    // Runaway code can leave any number of waits open at one place, and each RecordResume scans them all.
    private const int OpenPerPlaceMax = 100;

    // The open waits of each place, oldest first.
    private readonly Dictionary<(Incarnation Node, int Activity, SourceLine Line), List<CodeWait>> _open = [];

    // The numbers of all lines, in any file, that have ever begun a wait. They let RecordResume return early without allocating.
    private readonly HashSet<int> _awaitingLineNumbers = [];

    private CodeWait? _lastOpened;

    // The last unfinished task that was passed to RecordPromise; null if any line has begun a wait since.
    private (Task Task, SourceLine Line, int Segment)? _unawaitedPromise;

    private CodeWaits Waits => kernel.WaitRecorders!.Code;

    private WaitTargets Targets => kernel.WaitRecorders!.Targets;

    // Identifies the current stretch of uninterrupted code: a turn of the event loop, or a part of one. If two calls see the same segment,
    // the event loop has not moved on between them.
    private int Segment => kernel.Trace.Causes.Segment;

    public void RecordAwait(Task task, SourceLine line) => BeginAwait(task, Targets.Of(task), line);

    /// <summary>Records an await for which no task is available, such as a read from a channel.</summary>
    public void RecordAwait(WaitTarget target, SourceLine line) => BeginAwait(task: null, target, line);

    /// <summary>Remembers the line that reads the task of a <see cref="TaskCompletionSource"/>, for <see cref="RecordReturn"/>.</summary>
    public void RecordPromise(Task task, SourceLine line)
    {
        if (!task.IsCompleted)
            _unawaitedPromise = (task, line, Segment);
    }

    /// <summary>Records that a node's code has returned a task to the framework.</summary>
    /// <remarks>A method that ends with <c>return reply.Task;</c> leaves its caller waiting without any await. So the line that was just
    /// passed to <see cref="RecordPromise"/> counts as waiting. The two tasks aren't compared, because the suite may have wrapped the
    /// node's task.</remarks>
    public void RecordReturn(Task? task)
    {
        if (task is { IsCompleted: false } && _unawaitedPromise is { } promise && promise.Segment == Segment)
            RecordAwait(promise.Task, promise.Line);
    }

    /// <summary>Ends the wait at a line that continues after an await, if the line has an open wait.</summary>
    public void RecordResume(string file, int lineNumber)
    {
        // This path must be cheap, because an endless loop may await a completed task millions of times.
        // RecordedNode is the running node. It is null if no node's code is running, or if its state is only being read for the report.
        if (!_awaitingLineNumbers.Contains(lineNumber) || Waits.RecordedNode is not { } node)
            return;
        var line = new SourceLine(file, lineNumber);
        var place = (node, Activities.Current, line);
        if (!_open.TryGetValue(place, out var waits) || GuessResumed(waits) is not { } wait)
            return;

        waits.Remove(wait);
        if (waits.Count == 0)
            _open.Remove(place);
        // If the node later goes idle, the report can say that this line never waited for a delay again.
        if (wait.IsForDelay)
            kernel.WaitRecorders!.Ends.EndDelay(line, wait.Begin.At);
        Waits.End(wait);
    }

    private void BeginAwait(Task? task, WaitTarget target, SourceLine line)
    {
        _awaitingLineNumbers.Add(line.Line);
        _unawaitedPromise = null;
        if (Waits.RecordedNode is not { } node)
            return;
        // If the task belongs to an async method, that method has just been suspended at an await of its own, which says more about what is
        // being waited for. So this line is only recorded as the caller of that inner await.
        if (task is not null && IsOfAsyncMethod(task))
            SetCallerOfInnerAwait(line);
        else
            Open(node, task, target, line);
    }

    // The inner await is the wait that was opened last, if that was in this segment. In a chain of async methods, the direct caller
    // awaits first, so only the first caller is kept.
    private void SetCallerOfInnerAwait(SourceLine caller)
    {
        if (_lastOpened is { Begin.Caller: null } inner && inner.Segment == Segment)
            inner.Begin = inner.Begin with { Caller = caller };
    }

    private void Open(Incarnation node, Task? task, WaitTarget target, SourceLine line)
    {
        int activity = Activities.Current;
        // A wait's alarm is the activity's latest delay or timeout, which may cut the wait short, as in "await reply.WaitAsync(timeout)". A
        // delay that is awaited directly is the wait itself, and so not an alarm.
        if (target.Variant == EventVariant.ForDelay)
            Targets.ForgetAlarm(node, activity);
        // Reserve creates the wait's event, which enters the trace only if the report needs it.
        _lastOpened = new CodeWait(node, target, Waits.Reserve(node, line, EventKind.Waits))
        {
            Task = task,
            Segment = Segment,
            Alarm = Targets.AlarmOf(node, activity),
        };

        _open.TryAdd((node, activity, line), []);
        var waits = _open[(node, activity, line)];
        if (waits.Count == OpenPerPlaceMax)
            ForgetMiddle(waits);
        waits.Add(_lastOpened);
        Waits.Add(_lastOpened);
    }

    // Makes room by dropping a wait from the middle, because a report needs only the oldest few waits and the newest one.
    private void ForgetMiddle(List<CodeWait> waits)
    {
        Waits.Forget(waits[waits.Count / 2]);
        waits.RemoveAt(waits.Count / 2);
    }

    // A wait can have ended if its task is finished, or if it has no task to check, like a wait for a channel. Usually the newest such wait
    // is the right one. Returns null if there is none.
    private CodeWait? GuessResumed(List<CodeWait> waits)
    {
        var newest = waits.FindLast(wait => wait.Task is null || wait.Task.IsCompleted);
        // Without a task, there are two cases. If the newest wait began in this segment, its await finished without suspending, so that
        // wait has ended. Otherwise the code was really suspended, and a channel wakes its oldest waiter first.
        bool hasWaitedForChannel = newest is { Task: null } && newest.Segment != Segment;
        return hasWaitedForChannel ? waits.Find(wait => wait.Task is null) : newest;
    }

    /// <summary>Whether a task is that of a suspended async method, whose runtime type is <c>AsyncStateMachineBox</c>.</summary>
    /// <remarks>The framework's own async methods don't count, because they aren't instrumented, and so have no inner wait to
    /// report.</remarks>
    public static bool IsOfAsyncMethod(Task task) =>
        task.GetType().GenericTypeArguments is [_, var stateMachine] && stateMachine.Assembly != typeof(AwaitTracker).Assembly
        && stateMachine.Assembly != typeof(INode).Assembly && typeof(IAsyncStateMachine).IsAssignableFrom(stateMachine);
}
