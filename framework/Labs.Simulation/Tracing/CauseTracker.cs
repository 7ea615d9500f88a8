namespace Labs.Simulation;

/// <summary>Tracks which trace event caused the running code, so that a report can follow a failure back to its origin.</summary>
/// <remarks>
/// <para>Causes propagate through the kernel's queue. A <i>turn</i> is the execution of one queue entry, and it inherits its cause from the
/// code that queued the entry. For example, the arrival of a reply queues the continuation of an await. If that continuation sends a
/// message, the message's cause is the reply's arrival.</para>
/// <para>A cause may become known only after work has been queued. Suppose a timer callback starts a task and changes the node's state. The
/// change is detected at the end of the turn, and must then become the task's cause retroactively. So a queue entry stores its cause
/// indirectly, as a <i>segment</i>: the number of a stretch of execution, whose cause this class can still overwrite. Each turn begins a
/// new segment.</para>
/// <para>An untraced run (one that records no events) has a single segment with a meaningless cause. So a cause must never affect the
/// run.</para>
/// </remarks>
internal sealed class CauseTracker(bool isTraced)
{
    /// <summary>The segment before the first turn, and throughout an untraced run.</summary>
    public const int NoSegment = 0;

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
