using System.Runtime.CompilerServices;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Remembers at which lines the nodes' code waits, and for what, in a traced run.</summary>
internal sealed class CodeWaits(Kernel kernel)
{
    // A flood can leave any number of waits at one line, and each continuation looks through all of them.
    private const int OpenPerLineMax = 100;

    private static readonly Awaited Unknown = new(EventVariant.None, "a task");
    private static readonly Awaited Item = new(EventVariant.ForChannel, "an item from a channel");
    private static readonly Awaited Room = new(EventVariant.ForRoom, "room in a full channel");
    private static readonly Awaited Tick = new(EventVariant.ForDelay, "the next tick of a timer");

    private readonly HashSet<int> _waitingLines = [];
    private readonly ConditionalWeakTable<Task, Awaited> _names = [];
    private readonly ConditionalWeakTable<AsyncLock, LockQueue> _locks = [];
    private readonly Dictionary<(Incarnation Node, int Activity, SourceLine Line), List<Wait>> _open = [];
    private readonly Dictionary<TimerTrail, (Incarnation Node, Wait Wait)> _timers = [];

    // The last delay or timeout of each activity, until a line awaits it directly.
    private readonly Dictionary<(Incarnation Node, int Activity), Alarm> _alarms = [];

    // For each line, the ended waits that no later one has outlasted. So the longest one since any moment is among them.
    private readonly Dictionary<(string Node, SourceLine Line), Stack<Wait>> _ended = [];
    private Wait? _last;
    private (Task Task, SourceLine Line, int Segment)? _unawaited;

    private TimeSpan Now => TimeSpan.FromTicks(kernel.Now);

    private Incarnation? Running => kernel is { Current: { IsAlive: true, IsTester: false } node, Checks.IsObserving: false } ? node : null;

    /// <summary>Describes a task that a node's code may await.</summary>
    /// <param name="task">The task.</param>
    /// <param name="variant">The kind of task.</param>
    /// <param name="what">A description, such as <c>a delay of 3 s</c>.</param>
    /// <param name="sent">For a call, the event that sent the request.</param>
    public void Name(Task task, EventVariant variant, string what, int sent = 0)
    {
        if (!task.IsCompleted)
            _names.TryAdd(task, new Awaited(variant, what) { Sent = sent });
    }

    /// <summary>Records that the running node starts a delay or a timeout, which may end a wait for something else.</summary>
    public void SetAlarm(CancelableEvent alarm, long localTicks)
    {
        if (Running is { } node)
            _alarms[(node, Activities.Current)] = new Alarm(alarm, TimeSpan.FromTicks(node.Node.Clock.WorldTimeAfter(localTicks)));
    }

    /// <summary>Records the line that has taken the task of a <see cref="TaskCompletionSource"/>.</summary>
    public void Promise(Task task, SourceLine line)
    {
        if (!task.IsCompleted)
            _unawaited = (task, line, kernel.Trace.Causes.Segment);
    }

    /// <summary>Records that a node's code has returned a task to the framework. If no line awaits anything, the line that has taken a
    /// task of a <see cref="TaskCompletionSource"/> stands for the wait.</summary>
    /// <remarks>The two tasks differ if the suite has wrapped the node's task.</remarks>
    public void Return(Task? task)
    {
        if (task is { IsCompleted: false } && _unawaited is var (promised, line, segment) && segment == kernel.Trace.Causes.Segment)
            Await(promised, line);
    }

    /// <summary>Records that a line asks for a lock, which it holds as soon as the task is completed.</summary>
    public void Enter(AsyncLock gate, Task entered, SourceLine line)
    {
        if (Running is not { } node)
            return;
        var turn = new LockTurn(entered, Reserve(node, EventKind.Note, "asks for a lock, which other code then waits for", line));
        var queue = _locks.GetOrCreateValue(gate);
        queue.Add(turn);
        if (!entered.IsCompleted)
            _names.TryAdd(entered, new Awaited(EventVariant.ForLock, "a lock") { Queue = queue, Turn = turn });
    }

    /// <summary>Records that a line of the running node has set a timer.</summary>
    public void SetTimer(TimerTrail timer, TimeSpan time, SourceLine line, int activity)
    {
        if (Running is not { } node)
            return;
        var awaited = new Awaited(EventVariant.ForDelay, $"a timer of {time.TotalSeconds:0.###} s");
        var begin = Reserve(node, EventKind.Waits, "", line) with { Activity = activity };
        _timers[timer] = (node, new Wait(null, awaited, kernel.Trace.Causes.Segment) { Begin = begin });
    }

    /// <summary>Forgets the wait for a timer that is stopped or set again.</summary>
    public void StopTimer(TimerTrail timer) => _timers.Remove(timer);

    /// <summary>Ends the wait for a timer.</summary>
    public void FireTimer(TimerTrail timer)
    {
        if (_timers.TryGetValue(timer, out var set))
            End(set.Wait);
        _timers.Remove(timer);
    }

    /// <summary>Records that a line of the running node awaits a <see cref="PeriodicTimer"/>.</summary>
    public void AwaitTick(SourceLine line) => Await(null, line, Tick);

    /// <summary>Records that a line of the running node awaits a task, or a channel if the task is null.</summary>
    public void Await(Task? task, SourceLine line, bool isWriter = false) => Await(task, line, isWriter ? Room : Item);

    private void Await(Task? task, SourceLine line, Awaited withoutTask)
    {
        _waitingLines.Add(line.Line);
        _unawaited = null;
        if (Running is not { } node)
            return;
        if (task is not null && IsAsyncMethod(task))
        {
            if (_last is { Begin.Caller: null } inner && inner.Segment == kernel.Trace.Causes.Segment)
                inner.Begin = inner.Begin with { Caller = line };
            return;
        }

        var awaited = withoutTask;
        if (task is not null)
            awaited = _names.TryGetValue(task, out var named) ? named : Unknown;
        var begin = Reserve(node, EventKind.Waits, "", line);
        if (awaited.Variant == EventVariant.ForDelay)
            _alarms.Remove((node, begin.Activity));
        var alarm = _alarms.GetValueOrDefault((node, begin.Activity));
        _last = new Wait(task, awaited, kernel.Trace.Causes.Segment) { Begin = begin, Holder = awaited.Holder, Alarm = alarm };
        var place = (node, begin.Activity, line);
        _open.TryAdd(place, []);
        var waits = _open[place];
        // A report needs only the oldest and the newest.
        if (waits.Count == OpenPerLineMax)
            waits.RemoveAt(OpenPerLineMax / 2);
        waits.Add(_last);
    }

    /// <summary>Records that the running node continues after an await.</summary>
    public void Resume(string file, int number)
    {
        // An endless loop may await a completed task millions of times.
        if (!_waitingLines.Contains(number))
            return;
        var line = new SourceLine(file, number);
        if (Running is not { } node || !_open.TryGetValue((node, Activities.Current, line), out var waits)
            || waits.FindLastIndex(wait => wait.Task?.IsCompleted != false) is not (>= 0 and var index))
            return;
        // A channel serves its oldest wait first, unless this await didn't have to wait at all.
        if (waits[index].Task is null && waits[index].Segment != kernel.Trace.Causes.Segment)
            index = waits.FindIndex(wait => wait.Task is null);
        var wait = waits[index];
        waits.RemoveAt(index);
        if (waits.Count == 0)
            _open.Remove((node, Activities.Current, line));
        if (wait.For.Variant == EventVariant.ForDelay)
            kernel.Waits!.Ends.EndDelay(line, wait.Begin.At);
        End(wait);
    }

    private void End(Wait wait)
    {
        wait.Lasted = Now - wait.Begin.At;
        wait.For.Turn?.Resumed = Now;
        if (wait.For.Variant == EventVariant.ForDelay)
            wait.ClockRemark = kernel.Current?.Node.Clock.RemarkOnDelay(wait.Begin.At);
        var place = (wait.Begin.Node, wait.Begin.Source!);
        var longer = _ended[place] = _ended.GetValueOrDefault(place) ?? [];
        while (longer.TryPeek(out var earlier) && earlier.Lasted <= wait.Lasted)
            longer.Pop();
        longer.Push(wait);
    }

    /// <summary>Returns the events of the waits that may explain a stall, and those that took the locks for which they wait.</summary>
    /// <remarks>Of each line, these are the oldest and the newest open wait, and the longest one that has ended.</remarks>
    /// <param name="since">The time from which progress was due.</param>
    /// <param name="activities">The activities whose open waits are always needed, like those of a lock's holder.</param>
    public IEnumerable<TraceEvent> Events(TimeSpan since, IEnumerable<int> activities)
    {
        const int AlikeMax = 8, Shortest = 50;
        var all = _open.Where(place => place.Key.Node.IsAlive).SelectMany(place => place.Value)
            .Concat(_timers.Values.Where(timer => timer.Node.IsAlive).Select(timer => timer.Wait))
            // A run can end in the instant in which a delay is over, but before its code has gone on.
            .Where(wait => wait.Task?.IsCompleted != true || wait.For.Variant == EventVariant.ForDelay)
            .OrderBy(wait => wait.Begin.Id).ToList();
        var needed = all.Select(wait => wait.For.Holder?.Asked.Activity ?? 0).Concat(activities).ToHashSet();
        var open = all
            .GroupBy(wait => (wait.Begin.Node, wait.Begin.Source, Own: needed.Contains(wait.Begin.Activity) ? wait.Begin.Activity : 0))
            .SelectMany(alike => alike.Take(AlikeMax).Union(alike.TakeLast(1)));
        var ended = _ended.Values.Select(longer => longer.LastOrDefault(wait => wait.Begin.At + wait.Lasted > since)).OfType<Wait>()
            .Where(wait => wait.Lasted * Shortest > Now - since);
        return open.Concat(ended).SelectMany(EventsOf).DistinctBy(happened => happened.Id).OrderBy(happened => happened.Id);
    }

    private IEnumerable<TraceEvent> EventsOf(Wait wait)
    {
        bool hasAlarmAhead = wait is { Lasted: null, Alarm.Event.IsCancelled: false } && wait.Alarm.Due > Now;
        var holder = wait.Lasted is null ? wait.For.Holder : wait.Holder;
        if (holder is not null)
            yield return holder.Asked;
        yield return wait.Begin with
        {
            Text = wait.Lasted is { } time ? $"{time.TotalSeconds:0.###} s for {wait.For.What}" : $"for {wait.For.What}",
            Variant = wait.For.Variant,
            Wait = new WaitDetail
            {
                What = wait.For.What + wait.ClockRemark,
                Lasted = wait.Lasted,
                Timeout = hasAlarmAhead ? wait.Alarm!.Due - wait.Begin.At : null,
                Event = holder?.Asked.Id ?? wait.For.Sent,
                Held = holder?.HeldBetween(wait.Begin.At, Now),
            },
        };
    }

    // The method itself waits for something, which says more.
    private static bool IsAsyncMethod(Task task) =>
        task.GetType().GenericTypeArguments is [_, var machine] && machine.Assembly != typeof(CodeWaits).Assembly
        && machine.Assembly != typeof(INode).Assembly && typeof(IAsyncStateMachine).IsAssignableFrom(machine);

    private TraceEvent Reserve(Incarnation node, EventKind kind, string text, SourceLine line) =>
        kernel.Trace.Reserve(TraceEvent.Of(Now, node.Node.Address, kind, text) with { Incarnation = node.Node.Incarnation, Source = line });

    private sealed record Awaited(EventVariant Variant, string What)
    {
        public int Sent { get; init; }

        public LockQueue? Queue { get; init; }

        public LockTurn? Turn { get; init; }

        public LockTurn? Holder => Queue?.Holder;
    }

    private sealed record Wait(Task? Task, Awaited For, int Segment)
    {
        public required TraceEvent Begin { get; set; }

        /// <summary>The caller that held the awaited lock when the wait began.</summary>
        public LockTurn? Holder { get; init; }

        /// <summary>The delay or timeout that the activity had started, and not awaited, when the wait began.</summary>
        public Alarm? Alarm { get; init; }

        public TimeSpan? Lasted { get; set; }

        public string? ClockRemark { get; set; }
    }

    private sealed record Alarm(CancelableEvent Event, TimeSpan Due);
}
