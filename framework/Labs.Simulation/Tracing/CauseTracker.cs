namespace Labs.Simulation;

/// <summary>Knows which recorded event has caused the code that is running now, so that a report can follow a failure back.</summary>
/// <remarks>
/// <para>A turn inherits its cause from the turn that queued it. For example, a reply arrives, and queues the code after an await.
/// That code later sends a message, whose cause is the reply's arrival.</para>
/// <para>Some causes are known only after the queuing. If a timer's code starts a task and changes the node's state, that change is noticed
/// at the end of the turn, and must then become the task's cause. So a queued entry doesn't store its cause. It stores a <i>segment</i>,
/// which is an index into this class's list of causes. Each turn begins a new segment.</para>
/// <para>An untraced run has a single segment, whose cause means nothing. So a cause must never affect the run.</para>
/// </remarks>
internal sealed class CauseTracker(bool isTraced)
{
    /// <summary>The segment before the first turn, and throughout an untraced run.</summary>
    public const int NoSegment = 0;

    private readonly List<int> _causeOfSegment = [Trace.NoEvent];

    /// <summary>The current segment, which the kernel stores in each entry that it queues.</summary>
    public int Segment { get; private set; } = NoSegment;

    /// <summary>The number of the event that has caused the running code.</summary>
    /// <remarks>Set it if the whole turn has this cause. That also changes the cause of what the segment has already queued.</remarks>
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
