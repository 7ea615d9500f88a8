namespace Labs.Simulation;

/// <summary>One wait of a node's code, at an await or for a timer.</summary>
/// <param name="Task">The awaited task; null for a channel or a timer.</param>
/// <param name="Segment">The <see cref="CauseTracker.Segment"/> in which the wait began.</param>
internal sealed record CodeWait(Task? Task, WaitTarget For, int Segment)
{
    /// <summary>The event that is reserved for the wait. It has no text yet.</summary>
    public required TraceEvent Begin { get; set; }

    /// <summary>For a lock, the caller that held it when the wait began. An ended wait names this one, not the current holder.</summary>
    public LockRequest? HolderAtBegin { get; init; }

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
        var holder = isOpen ? For.Holder : HolderAtBegin;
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
    /// <summary>For a call, the event that sent the request.</summary>
    public int Sent { get; init; }

    /// <summary>For a lock, its queue.</summary>
    public LockQueue? Queue { get; init; }

    /// <summary>For a lock, the waiting code's place in the queue.</summary>
    public LockRequest? Request { get; init; }

    public LockRequest? Holder => Queue?.Holder;
}

/// <summary>A delay or timeout that may end a wait for something else, with the virtual time at which it is due.</summary>
internal sealed record WaitAlarm(CancelableEvent Event, TimeSpan Due);
