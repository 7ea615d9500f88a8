namespace Labs.Simulation;

/// <summary>Mirrors the queue of one <c>AsyncLock</c>, so that a report can say who held the lock while other code was waiting.</summary>
/// <remarks>Only requests for the lock are observed, and not releases. But the lock is granted in the order of the requests, so the holder
/// is the last request that has been granted. The requests form a linked list, from whose head the former holders are dropped.</remarks>
internal sealed class LockQueue
{
    private LockRequest? _first;
    private LockRequest? _last;

    /// <summary>The last request that was granted, although it may have released the lock since; null if none is known.</summary>
    public LockRequest? Holder
    {
        get
        {
            DropEarlierHolders();
            return _first is { IsGranted: true } ? _first : null;
        }
    }

    public void Add(LockRequest request)
    {
        _last?.Next = request;
        _last = request;
        _first ??= request;
        DropEarlierHolders();
    }

    private void DropEarlierHolders()
    {
        while (_first?.Next is { IsGranted: true } next)
            _first = next;
    }
}

/// <summary>One caller's request for a lock, as an entry of a <see cref="LockQueue"/>.</summary>
/// <param name="entered">The task that completes when the caller gets the lock.</param>
/// <param name="asked">The trace event in which the caller asks for the lock.</param>
internal sealed class LockRequest(Task entered, TraceEvent asked)
{
    public TraceEvent Asked => asked;

    /// <summary>Whether the request has been granted. It stays true after the lock is released.</summary>
    public bool IsGranted => entered.IsCompleted;

    /// <summary>The time at which the caller continued after waiting for the lock; null if it has not waited, or still waits.</summary>
    public TimeSpan? Resumed { get; set; }

    public LockRequest? Next { get; set; }

    /// <summary>Returns how long this request held the lock during another caller's wait.</summary>
    /// <param name="begin">The start of that wait.</param>
    /// <param name="end">The end of the measurement if the next request in the queue is still waiting.</param>
    public TimeSpan HeldBetween(TimeSpan begin, TimeSpan end)
    {
        // The comparison is false if Resumed is null, as when this request got the lock without waiting.
        var taken = Resumed > begin ? Resumed.Value : begin;
        // A release isn't observed, but it lets the next request resume.
        var released = Next?.Resumed ?? end;
        return released - taken;
    }
}
