using System.Runtime.CompilerServices;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Turns the awaits of the nodes' code into <see cref="CodeWaits"/>.</summary>
/// <remarks>Woven code calls <see cref="Await(Task, SourceLine)"/> before an await, which opens a wait at that line. After the await, it
/// calls <see cref="Resume"/>, which ends the wait.</remarks>
internal sealed class AwaitTracker(Kernel kernel)
{
    // A flood can leave any number of waits at one line, and each continuation looks through all of them.
    private const int OpenPerPlaceMax = 100;

    // The open waits, oldest first.
    private readonly Dictionary<(Incarnation Node, int Activity, SourceLine Line), List<CodeWait>> _open = [];

    // The numbers of all lines that have ever awaited, in any file. They let Resume return early, without an allocation.
    private readonly HashSet<int> _awaitingLineNumbers = [];

    private CodeWait? _lastOpened;

    // The last open task that was passed to Promise; null if any line has awaited since.
    private (Task Task, SourceLine Line, int Segment)? _unawaitedPromise;

    private CodeWaits Waits => kernel.Waits!.Code;

    private WaitTargets Targets => kernel.Waits!.Targets;

    // A segment is a turn, or a part of one. Two calls in the same segment come from the same stretch of running code.
    private int Segment => kernel.Trace.Causes.Segment;

    public void Await(Task task, SourceLine line) => BeginAwait(task, Targets.Of(task), line);

    /// <summary>Records an await whose task is unknown, such as that of a channel.</summary>
    public void Await(WaitTarget target, SourceLine line) => BeginAwait(task: null, target, line);

    /// <summary>Records the line that has taken the task of a <see cref="TaskCompletionSource"/>.</summary>
    public void Promise(Task task, SourceLine line)
    {
        if (!task.IsCompleted)
            _unawaitedPromise = (task, line, Segment);
    }

    /// <summary>Records that a node's code has returned a task to the framework.</summary>
    /// <remarks>A method that ends with <c>return reply.Task;</c> has no await, so the line of <see cref="Promise"/> counts as waiting.
    /// The two tasks aren't compared, because the suite may have wrapped the node's task.</remarks>
    public void Return(Task? task)
    {
        if (task is { IsCompleted: false } && _unawaitedPromise is { } promise && promise.Segment == Segment)
            Await(promise.Task, promise.Line);
    }

    public void Resume(string file, int lineNumber)
    {
        // An endless loop may await a completed task millions of times.
        if (!_awaitingLineNumbers.Contains(lineNumber) || Waits.RecordedNode is not { } node)
            return;
        var line = new SourceLine(file, lineNumber);
        var place = (node, Activities.Current, line);
        if (!_open.TryGetValue(place, out var waits) || GuessResumed(waits) is not { } wait)
            return;

        waits.Remove(wait);
        if (waits.Count == 0)
            _open.Remove(place);
        if (wait.IsForDelay)
            kernel.Waits!.Ends.EndDelay(line, wait.Begin.At);
        Waits.End(wait);
    }

    private void BeginAwait(Task? task, WaitTarget target, SourceLine line)
    {
        _awaitingLineNumbers.Add(line.Line);
        _unawaitedPromise = null;
        if (Waits.RecordedNode is not { } node)
            return;
        // An awaited async method has just stopped at an inner await, which says more. This line is only the caller of that one.
        if (task is not null && IsOfAsyncMethod(task))
            SetCallerOfInnerAwait(line);
        else
            Open(node, task, target, line);
    }

    private void SetCallerOfInnerAwait(SourceLine caller)
    {
        if (_lastOpened is { Begin.Caller: null } inner && inner.Segment == Segment)
            inner.Begin = inner.Begin with { Caller = caller };
    }

    private void Open(Incarnation node, Task? task, WaitTarget target, SourceLine line)
    {
        int activity = Activities.Current;
        // A delay that is awaited directly can't end a wait for something else.
        if (target.Variant == EventVariant.ForDelay)
            Targets.ForgetAlarm(node, activity);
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

    // A report needs only the oldest few waits and the newest one.
    private void ForgetMiddle(List<CodeWait> waits)
    {
        Waits.Forget(waits[waits.Count / 2]);
        waits.RemoveAt(waits.Count / 2);
    }

    // Woven code tells only the line, so this guesses which of its waits has ended: usually the newest that can have ended.
    private CodeWait? GuessResumed(List<CodeWait> waits)
    {
        var newest = waits.FindLast(wait => wait.Task is null || wait.Task.IsCompleted);
        // A channel serves its oldest wait first, unless this await didn't have to wait at all.
        bool hasWaitedForChannel = newest is { Task: null } && newest.Segment != Segment;
        return hasWaitedForChannel ? waits.Find(wait => wait.Task is null) : newest;
    }

    // The task of an async method has its state machine as a type argument. The framework's methods aren't woven, and don't count.
    private static bool IsOfAsyncMethod(Task task) =>
        task.GetType().GenericTypeArguments is [_, var machine] && machine.Assembly != typeof(AwaitTracker).Assembly
        && machine.Assembly != typeof(INode).Assembly && typeof(IAsyncStateMachine).IsAssignableFrom(machine);
}
