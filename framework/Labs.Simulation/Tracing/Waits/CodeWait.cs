namespace Labs.Simulation;

/// <summary>One wait of a node's code, at an await or for a timer.</summary>
internal sealed class CodeWait(Incarnation node, WaitTarget target, TraceEvent begin)
{
    // For a lock, the caller that held it when the wait began. An ended wait names this one, not the current holder.
    private readonly LockRequest? _holderAtBegin = target.Holder;

    public Incarnation Node => node;

    public WaitTarget For => target;

    /// <summary>The event that is reserved for the wait. It has no text yet.</summary>
    public TraceEvent Begin { get; set; } = begin;

    /// <summary>The awaited task; null for a channel or a timer.</summary>
    public Task? Task { get; init; }

    /// <summary>For an await, the <see cref="CauseTracker.Segment"/> in which it began.</summary>
    public int Segment { get; init; }

    /// <summary>The delay or timeout that the activity had started, and not awaited, when the wait began.</summary>
    public WaitAlarm? Alarm { get; init; }

    /// <summary>The length of the wait; null while it is open.</summary>
    public TimeSpan? Lasted { get; set; }

    /// <summary>For a delay that has ended, the result of <see cref="NodeClock.RemarkOnDelay"/>.</summary>
    public string? ClockRemark { get; set; }

    public bool IsForDelay => For.Variant == EventVariant.ForDelay;

    /// <summary>Returns the wait's event. For a lock, the event in which its holder asked for it comes first.</summary>
    public IEnumerable<TraceEvent> Events(TimeSpan now)
    {
        bool isOpen = Lasted is null;
        bool hasAlarmAhead = isOpen && Alarm is { Event.IsCancelled: false } && Alarm.Due > now;
        var holder = isOpen ? For.Holder : _holderAtBegin;
        if (holder is not null)
            yield return holder.Asked;
        yield return Begin with
        {
            Text = Lasted is { } time ? $"{time.TotalSeconds:0.###} s for {For.What}" : $"for {For.What}",
            Variant = For.Variant,
            Wait = new WaitDetail
            {
                What = For.What + ClockRemark,
                Lasted = Lasted,
                Timeout = hasAlarmAhead ? Alarm!.Due - Begin.At : null,
                Event = holder?.Asked.Id ?? For.Sent,
                Held = holder?.HeldBetween(Begin.At, now),
            },
        };
    }
}

/// <summary>The thing that code waits for, with a description such as <c>a delay of 3 s</c>.</summary>
internal sealed record WaitTarget(EventVariant Variant, string What)
{
    public static readonly WaitTarget Unknown = new(EventVariant.None, "a task");
    public static readonly WaitTarget Item = new(EventVariant.ForChannel, "an item from a channel");
    public static readonly WaitTarget Room = new(EventVariant.ForRoom, "room in a full channel");
    public static readonly WaitTarget Tick = new(EventVariant.ForDelay, "the next tick of a timer");

    /// <summary>For a call, the event that sent the request.</summary>
    public int Sent { get; init; }

    public LockQueue? Queue { get; init; }

    /// <summary>For a lock, the waiting code's place in the queue.</summary>
    public LockRequest? Request { get; init; }

    public LockRequest? Holder => Queue?.Holder;
}

/// <summary>A delay or timeout that may end a wait for something else, with the virtual time at which it is due.</summary>
internal sealed record WaitAlarm(CancelableEvent Event, TimeSpan Due);
