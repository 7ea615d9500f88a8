namespace Labs.Simulation;

/// <summary>Tracks which trace event caused the running code, so that a report can follow a failure back to its origin.</summary>
/// <remarks>
/// <para>Causes propagate through the kernel's queue. A <i>turn</i> is the execution of one queue entry, and it inherits its cause from the
/// code that queued the entry. For example, the arrival of a reply queues the continuation of an await. If that continuation sends a
/// message, the message's cause is the reply's arrival.</para>
/// <para>A cause may become known only after work has been queued:</para>
/// <list type="number">
/// <item>A timer's callback makes its node a candidate, and starts a task that will ask for votes.</item>
/// <item>The simulator detects the change of state only at the end of the turn, and records an event for it.</item>
/// <item>That event must become the cause of the task, which is already in the queue.</item>
/// </list>
/// <para>So a queue entry doesn't store its cause, but the number of the <i>segment</i> that queued it. A segment is a stretch of execution
/// with a single cause, which can still be overwritten. Each turn begins a new segment.</para>
/// <para>An untraced run (one that records no events) has a single segment with a meaningless cause. So a cause must never affect the
/// run.</para>
/// </remarks>
internal sealed class CauseTracker(bool isTraced)
{
    /// <summary>The segment before the first turn, and throughout an untraced run.</summary>
    public const int NoSegment = 0;

    // By segment, the number of the event that caused it.
    private readonly List<int> _causeOfSegment = [Trace.NoEvent];

    /// <summary>The current segment, which the kernel stores in each entry that it queues.</summary>
    public int Segment { get; private set; } = NoSegment;

    /// <summary>The number of the event that has caused the running code.</summary>
    /// <remarks>Setting it is retroactive: the work that the current segment has already queued gets the new cause too. To affect only what
    /// follows, call <see cref="BeginSegment"/>.</remarks>
    public int Current
    {
        get => _causeOfSegment[Segment];
        set => _causeOfSegment[Segment] = value;
    }

    /// <summary>Begins a turn, which inherits the cause of the segment that queued it.</summary>
    public void BeginTurn(int queuedIn) => BeginSegment(_causeOfSegment[queuedIn]);

    /// <summary>Changes the cause for the rest of the turn only. What the turn has already queued keeps its cause.</summary>
    /// <remarks>For example, a scenario may begin several operations in one turn, and each has its own consequences.</remarks>
    public void BeginSegment(int cause)
    {
        if (!isTraced)
            return;
        Segment = _causeOfSegment.Count;
        _causeOfSegment.Add(cause);
    }
}
