namespace Labs.Simulation;

/// <summary>One wait of a node's code, at an await or for a timer, with the facts that the report of a stalled run needs.</summary>
/// <remarks>Few waits are ever reported. So a wait only reserves a trace event when it begins, and <see cref="Events"/> fills in the
/// details if the wait is chosen for the report.</remarks>
internal sealed class CodeWait(Incarnation node, WaitTarget target, TraceEvent begin)
{
    // For a lock, the holder when the wait began. A wait that has ended is blamed on this holder, and an open wait on the current one.
    private readonly LockRequest? _holderAtBegin = target.Holder;

    public Incarnation Node => node;

    public WaitTarget Target => target;

    /// <summary>The reserved event for the start of the wait. It has a number, a time and a source line, but no text yet.</summary>
    public TraceEvent Begin { get; set; } = begin;

    /// <summary>The awaited task; null if the wait is for a channel or a timer.</summary>
    public Task? Task { get; init; }

    /// <summary>For an await, the stretch of uninterrupted code (<see cref="CauseTracker.Segment"/>) in which it began.</summary>
    public int Segment { get; init; }

    /// <summary>The last delay or timeout that the waiting code had started but not awaited, which may end this wait; or null.</summary>
    public WaitAlarm? Alarm { get; init; }

    /// <summary>The duration of the wait; null while it is still open.</summary>
    public TimeSpan? Lasted { get; set; }

    /// <summary>For a delay that has ended, a clause to append to its description if a change of the node's clock speed may have shortened
    /// it; otherwise null or empty.</summary>
    public string? ClockRemark { get; set; }

    public bool IsForDelay => Target.Variant == EventVariant.ForDelay;

    /// <summary>Builds the wait's trace event. For a lock, the event in which the holder asked for that lock comes first.</summary>
    public IEnumerable<TraceEvent> Events(TimeSpan now)
    {
        bool isOpen = Lasted is null;
        bool isAlarmPending = isOpen && Alarm is { Event.IsCancelled: false } && Alarm.Due > now;
        var holder = isOpen ? Target.Holder : _holderAtBegin;
        if (holder is not null)
            yield return holder.Asked;
        yield return Begin with
        {
            Text = Lasted is { } time ? $"{time.TotalSeconds:0.###} s for {Target.What}" : $"for {Target.What}",
            Variant = Target.Variant,
            Wait = new WaitDetail
            {
                What = Target.What + ClockRemark,
                Lasted = Lasted,
                // Timeout is measured from the start of the wait. Event is the related event: the holder's request for the lock, or the
                // sending of the awaited request. Held is how much of this wait the holder had the lock for.
                Timeout = isAlarmPending ? Alarm!.Due - Begin.At : null,
                Event = holder?.Asked.Id ?? Target.Sent,
                Held = holder?.HeldBetween(Begin.At, now),
            },
        };
    }
}

/// <summary>What a node's code is waiting for: its kind, and a description such as <c>a delay of 3 s</c>.</summary>
internal sealed record WaitTarget(EventVariant Variant, string What)
{
    public static readonly WaitTarget Unknown = new(EventVariant.None, "a task");
    public static readonly WaitTarget Item = new(EventVariant.ForChannel, "an item from a channel");
    public static readonly WaitTarget Room = new(EventVariant.ForRoom, "room in a full channel");
    public static readonly WaitTarget Tick = new(EventVariant.ForDelay, "the next tick of a timer");

    /// <summary>For a remote call, the number of the trace event that sent the request; otherwise 0.</summary>
    public int Sent { get; init; }

    /// <summary>For a lock, its holder and its waiters; otherwise null.</summary>
    public LockQueue? Queue { get; init; }

    /// <summary>For a lock, the waiting code's own entry in <see cref="Queue"/>; otherwise null.</summary>
    public LockRequest? Request { get; init; }

    /// <summary>For a lock, the request that was granted last; null for other waits, or if none is known.</summary>
    public LockRequest? Holder => Queue?.Holder;
}

/// <summary>A delay or timeout that may cut short a wait for something else, and the virtual time at which it is due.</summary>
/// <param name="Event">The callback in the simulator's queue, and not a trace event.</param>
internal sealed record WaitAlarm(CancelableCallback Event, TimeSpan Due);
