using System.Runtime.CompilerServices;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Remembers what the nodes' tasks stand for, so that a report can say that a line waits for a delay, a reply or a lock, instead
/// of just "a task".</summary>
/// <remarks>
/// <para>The code that creates a task describes it here, and the description is looked up when the task is awaited.</para>
/// <para>This class also keeps an <i>alarm</i> for each activity (a chain of awaits, such as the handling of one request). An alarm is a
/// delay or timeout that may cut short a wait for something else. In <c>await reply.WaitAsync(timeout)</c>, for example, the timeout is the
/// alarm, and a report can say when it would have ended the wait. The activity's latest such timer is its alarm, until a line awaits a
/// delay directly (<see cref="ForgetAlarm"/>). A remote call's own timeout is not an alarm.</para>
/// </remarks>
internal sealed class WaitTargets(Kernel kernel)
{
    private readonly ConditionalWeakTable<Task, WaitTarget> _targets = [];
    private readonly ConditionalWeakTable<AsyncLock, LockQueue> _locks = [];
    private readonly Dictionary<(Incarnation Node, int Activity), WaitAlarm> _alarms = [];

    private CodeWaits Waits => kernel.WaitRecorders!.Code;

    public WaitTarget Of(Task task) => _targets.TryGetValue(task, out var known) ? known : WaitTarget.Unknown;

    /// <summary>Describes an unfinished task that a node's code may await, for example as <c>a delay of 3 s</c>. Later descriptions of the
    /// same task are ignored.</summary>
    /// <param name="sent">For a remote call, the number of the trace event that sent the request.</param>
    public void SetDescription(Task task, EventVariant variant, string what, int sent = Trace.NoEvent)
    {
        if (!task.IsCompleted)
            _targets.TryAdd(task, new WaitTarget(variant, what) { Sent = sent });
    }

    /// <summary>Records that a line asks for a lock, which it holds once <paramref name="entered"/> completes.</summary>
    public void AddLockRequest(AsyncLock gate, Task entered, SourceLine line)
    {
        // RecordedNode is the running node. It is null outside a node's code, and while the node's state is being read for a report.
        if (Waits.RecordedNode is not { } node)
            return;
        // The event is only reserved. As its text assumes, it enters the trace only if this request holds the lock during a reported wait.
        var asked = Waits.Reserve(node, line, EventKind.Note, "asks for a lock, which other code then waits for");
        var request = new LockRequest(entered, asked);
        var queue = _locks.GetOrCreateValue(gate);
        queue.Add(request);
        if (!entered.IsCompleted)
            _targets.TryAdd(entered, new WaitTarget(EventVariant.ForLock, "a lock") { Queue = queue, Request = request });
    }

    /// <summary>Records that the running activity starts a delay or a timeout, which replaces its earlier alarm.</summary>
    /// <param name="localTicks">The time until the alarm is due, measured on the node's own clock, which may run fast or slow.</param>
    public void SetAlarm(CancelableCallback alarm, long localTicks)
    {
        if (Waits.RecordedNode is { } node)
            _alarms[(node, Activities.Current)] = new WaitAlarm(alarm, TimeSpan.FromTicks(node.Node.Clock.WorldTimeAfter(localTicks)));
    }

    public WaitAlarm? AlarmOf(Incarnation node, int activity) => _alarms.GetValueOrDefault((node, activity));

    public void ForgetAlarm(Incarnation node, int activity) => _alarms.Remove((node, activity));
}
