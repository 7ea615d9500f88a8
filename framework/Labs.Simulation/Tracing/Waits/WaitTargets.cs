using System.Runtime.CompilerServices;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Knows what the tasks of the nodes stand for, such as a delay, a reply or a lock, so that a wait for one can be
/// described.</summary>
/// <remarks>It also knows each activity's <i>alarm</i>: a delay or a timeout that is running, but that no line awaits directly. For
/// example, in <c>await reply.WaitAsync(timeout)</c>, the timeout is the alarm that may end the wait.</remarks>
internal sealed class WaitTargets(Kernel kernel)
{
    private readonly ConditionalWeakTable<Task, WaitTarget> _targets = [];
    private readonly ConditionalWeakTable<AsyncLock, LockQueue> _locks = [];
    private readonly Dictionary<(Incarnation Node, int Activity), WaitAlarm> _alarms = [];

    private CodeWaits Waits => kernel.Waits!.Code;

    public WaitTarget Of(Task task) => _targets.TryGetValue(task, out var known) ? known : WaitTarget.Unknown;

    /// <summary>Describes a task that a node's code may await, for example as <c>a delay of 3 s</c>.</summary>
    /// <param name="sent">For a call, the event that sent the request.</param>
    public void Describe(Task task, EventVariant variant, string what, int sent = Trace.NoEvent)
    {
        if (!task.IsCompleted)
            _targets.TryAdd(task, new WaitTarget(variant, what) { Sent = sent });
    }

    /// <summary>Records that a line asks for a lock, which it holds as soon as the task is completed.</summary>
    public void AddLockRequest(AsyncLock gate, Task entered, SourceLine line)
    {
        if (Waits.RecordedNode is not { } node)
            return;
        var asked = Waits.Reserve(node, line, EventKind.Note, "asks for a lock, which other code then waits for");
        var request = new LockRequest(entered, asked);
        var queue = _locks.GetOrCreateValue(gate);
        queue.Add(request);
        if (!entered.IsCompleted)
            _targets.TryAdd(entered, new WaitTarget(EventVariant.ForLock, "a lock") { Queue = queue, Request = request });
    }

    /// <summary>Records that the running activity starts a delay or a timeout, which replaces its earlier alarm.</summary>
    public void SetAlarm(CancelableEvent alarm, long localTicks)
    {
        if (Waits.RecordedNode is { } node)
            _alarms[(node, Activities.Current)] = new WaitAlarm(alarm, TimeSpan.FromTicks(node.Node.Clock.WorldTimeAfter(localTicks)));
    }

    public WaitAlarm? AlarmOf(Incarnation node, int activity) => _alarms.GetValueOrDefault((node, activity));

    public void ForgetAlarm(Incarnation node, int activity) => _alarms.Remove((node, activity));
}
