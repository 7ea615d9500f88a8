using System.Runtime.CompilerServices;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Remembers at which lines the nodes' code waits, and for what, in a traced run.</summary>
/// <remarks>For example, at <c>await peer.CallAsync(request)</c>, the peer describes its task with <see cref="Name"/>. Then woven code
/// calls <see cref="Await"/>, which opens a wait at that line, and later <see cref="Resume"/>, which ends it. A timer counts as a wait,
/// too. No wait is in the trace unless the run stalls and <see cref="ReportedWaits"/> chooses it.</remarks>
internal sealed class CodeWaits(Kernel kernel)
{
    // A flood can leave any number of waits at one line, and each continuation looks through all of them.
    private const int OpenPerLineMax = 100;

    private static readonly WaitTarget Unknown = new(EventVariant.None, "a task");
    private static readonly WaitTarget Item = new(EventVariant.ForChannel, "an item from a channel");
    private static readonly WaitTarget Room = new(EventVariant.ForRoom, "room in a full channel");
    private static readonly WaitTarget Tick = new(EventVariant.ForDelay, "the next tick of a timer");

    private readonly ConditionalWeakTable<Task, WaitTarget> _targets = [];
    private readonly ConditionalWeakTable<AsyncLock, LockQueue> _locks = [];
    private readonly Dictionary<(Incarnation Node, int Activity, SourceLine Line), List<CodeWait>> _openAwaits = [];
    private readonly Dictionary<TimerTrail, (Incarnation Node, CodeWait Wait)> _openTimers = [];
    private readonly ReportedWaits _reported = new();

    // The numbers of all lines that have ever awaited, in any file. They let Resume return early, without an allocation.
    private readonly HashSet<int> _awaitingLineNumbers = [];

    // The last delay or timeout of each activity, until a line awaits it directly.
    private readonly Dictionary<(Incarnation Node, int Activity), WaitAlarm> _alarms = [];

    // The wait that was opened last, for SetCallerOfLastAwait. Like the next field, it counts only within its own segment.
    private CodeWait? _lastAwait;

    // The last open task that Promise has got, for Return; null if any line has awaited since.
    private (Task Task, SourceLine Line, int Segment)? _unawaitedPromise;

    // A segment is a turn, or a part of one. Two calls in the same segment come from the same stretch of running code.
    private int Segment => kernel.Trace.Causes.Segment;

    private TimeSpan Now => TimeSpan.FromTicks(kernel.Now);

    private Incarnation? Running => kernel is { Current: { IsAlive: true, IsTester: false } node, Checks.IsObserving: false } ? node : null;

    /// <summary>Describes a task that a node's code may await.</summary>
    /// <param name="what">A description, such as <c>a delay of 3 s</c>.</param>
    /// <param name="sent">For a call, the event that sent the request.</param>
    public void Name(Task task, EventVariant variant, string what, int sent = 0)
    {
        if (!task.IsCompleted)
            _targets.TryAdd(task, new WaitTarget(variant, what) { Sent = sent });
    }

    /// <summary>Records that the running node starts a delay or a timeout, which may end a wait for something else.</summary>
    public void SetAlarm(CancelableEvent alarm, long localTicks)
    {
        if (Running is { } node)
            _alarms[(node, Activities.Current)] = new WaitAlarm(alarm, TimeSpan.FromTicks(node.Node.Clock.WorldTimeAfter(localTicks)));
    }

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
        if (task is { IsCompleted: false } && _unawaitedPromise is var (promised, line, segment) && segment == Segment)
            Await(promised, line);
    }

    /// <summary>Records that a line asks for a lock, which it holds as soon as the task is completed.</summary>
    public void Enter(AsyncLock gate, Task entered, SourceLine line)
    {
        if (Running is not { } node)
            return;
        var request = new LockRequest(entered, Reserve(node, EventKind.Note, "asks for a lock, which other code then waits for", line));
        var queue = _locks.GetOrCreateValue(gate);
        queue.Add(request);
        if (!entered.IsCompleted)
            _targets.TryAdd(entered, new WaitTarget(EventVariant.ForLock, "a lock") { Queue = queue, Request = request });
    }

    /// <summary>Records that a line of the running node has set a timer.</summary>
    public void SetTimer(TimerTrail timer, TimeSpan time, SourceLine line, int activity)
    {
        if (Running is not { } node)
            return;
        var target = new WaitTarget(EventVariant.ForDelay, $"a timer of {time.TotalSeconds:0.###} s");
        var begin = Reserve(node, EventKind.Waits, "", line) with { Activity = activity };
        _openTimers[timer] = (node, new CodeWait(Task: null, target, Segment) { Begin = begin });
    }

    /// <summary>Forgets the wait for a timer that is stopped or set again.</summary>
    public void StopTimer(TimerTrail timer) => _openTimers.Remove(timer);

    /// <summary>Ends the wait for a timer.</summary>
    public void FireTimer(TimerTrail timer)
    {
        if (_openTimers.TryGetValue(timer, out var set))
            End(set.Wait);
        _openTimers.Remove(timer);
    }

    /// <summary>Records that a line of the running node awaits a <see cref="PeriodicTimer"/>.</summary>
    public void AwaitTick(SourceLine line) => BeginAwait(task: null, line, Tick);

    /// <summary>Records that a line of the running node awaits an item from a channel.</summary>
    public void AwaitItem(SourceLine line) => BeginAwait(task: null, line, Item);

    /// <summary>Records that a line of the running node awaits room in a channel.</summary>
    public void AwaitRoom(SourceLine line) => BeginAwait(task: null, line, Room);

    /// <summary>Records that a line of the running node awaits a task.</summary>
    public void Await(Task task, SourceLine line) => BeginAwait(task, line, _targets.TryGetValue(task, out var known) ? known : Unknown);

    private void BeginAwait(Task? task, SourceLine line, WaitTarget target)
    {
        _awaitingLineNumbers.Add(line.Line);
        _unawaitedPromise = null;
        if (Running is not { } node)
            return;
        if (task is not null && IsOfAsyncMethod(task))
            SetCallerOfLastAwait(line);
        else
            Open(node, task, line, target);
    }

    // The awaited method has just stopped at an await of its own, which says more. The line that awaits the method is only its caller.
    private void SetCallerOfLastAwait(SourceLine caller)
    {
        if (_lastAwait is { Begin.Caller: null } inner && inner.Segment == Segment)
            inner.Begin = inner.Begin with { Caller = caller };
    }

    private void Open(Incarnation node, Task? task, SourceLine line, WaitTarget target)
    {
        var begin = Reserve(node, EventKind.Waits, "", line);
        if (target.Variant == EventVariant.ForDelay)
            _alarms.Remove((node, begin.Activity));
        var alarm = _alarms.GetValueOrDefault((node, begin.Activity));
        _lastAwait = new CodeWait(task, target, Segment) { Begin = begin, HolderAtBegin = target.Holder, Alarm = alarm };

        var place = (node, begin.Activity, line);
        _openAwaits.TryAdd(place, []);
        var waits = _openAwaits[place];
        // A report needs only the oldest few and the newest, so one from the middle makes room.
        if (waits.Count == OpenPerLineMax)
            waits.RemoveAt(OpenPerLineMax / 2);
        waits.Add(_lastAwait);
    }

    /// <summary>Records that the running node continues after an await.</summary>
    public void Resume(string file, int lineNumber)
    {
        // An endless loop may await a completed task millions of times.
        if (!_awaitingLineNumbers.Contains(lineNumber) || Running is not { } node)
            return;
        var line = new SourceLine(file, lineNumber);
        var place = (node, Activities.Current, line);
        if (!_openAwaits.TryGetValue(place, out var waits))
            return;
        int index = IndexOfResumed(waits);
        if (index < 0)
            return;
        var wait = waits[index];
        waits.RemoveAt(index);
        if (waits.Count == 0)
            _openAwaits.Remove(place);
        if (wait.IsForDelay)
            kernel.Waits!.Ends.EndDelay(line, wait.Begin.At);
        End(wait);
    }

    // Woven code tells only the line, so this guesses which of its waits has ended: usually the newest that can have. -1 if none can.
    private int IndexOfResumed(List<CodeWait> waits)
    {
        int newest = waits.FindLastIndex(wait => wait.Task is null || wait.Task.IsCompleted);
        // A channel serves its oldest wait first, unless this await didn't have to wait at all.
        bool hasWaitedForChannel = newest >= 0 && waits[newest].Task is null && waits[newest].Segment != Segment;
        return hasWaitedForChannel ? waits.FindIndex(wait => wait.Task is null) : newest;
    }

    private void End(CodeWait wait)
    {
        wait.Lasted = Now - wait.Begin.At;
        wait.For.Request?.Resumed = Now;
        if (wait.IsForDelay)
            wait.ClockRemark = kernel.Current?.Node.Clock.RemarkOnDelay(wait.Begin.At);
        _reported.AddEnded(wait);
    }

    /// <inheritdoc cref="ReportedWaits.Events"/>
    public IEnumerable<TraceEvent> Events(TimeSpan since, IEnumerable<int> activities)
    {
        var awaits = _openAwaits.Where(place => place.Key.Node.IsAlive).SelectMany(place => place.Value);
        var timers = _openTimers.Values.Where(timer => timer.Node.IsAlive).Select(timer => timer.Wait);
        return _reported.Events(awaits.Concat(timers), since, Now, activities);
    }

    // The task of an async method has its state machine as a type argument. The framework's methods aren't woven, and don't count.
    private static bool IsOfAsyncMethod(Task task) =>
        task.GetType().GenericTypeArguments is [_, var machine] && machine.Assembly != typeof(CodeWaits).Assembly
        && machine.Assembly != typeof(INode).Assembly && typeof(IAsyncStateMachine).IsAssignableFrom(machine);

    private TraceEvent Reserve(Incarnation node, EventKind kind, string text, SourceLine line) =>
        kernel.Trace.Reserve(TraceEvent.Of(Now, node.Node.Address, kind, text) with { Incarnation = node.Node.Incarnation, Source = line });
}
