namespace Labs.Simulation;

/// <summary>Remembers who holds a lock and who waits for it, in a traced run.</summary>
internal sealed class LockQueue
{
    private LockRequest? _first;
    private LockRequest? _last;

    /// <summary>The last caller that has got the lock; null if none is known.</summary>
    public LockRequest? Holder
    {
        get
        {
            DropEarlierHolders();
            return _first is { HasBegun: true } ? _first : null;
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
        while (_first?.Next is { HasBegun: true } next)
            _first = next;
    }
}

/// <summary>One caller's place in the queue of a lock.</summary>
/// <param name="entered">The task that completes when the caller gets the lock.</param>
/// <param name="asked">The event at which the caller asks for the lock.</param>
internal sealed class LockRequest(Task entered, TraceEvent asked)
{
    public TraceEvent Asked => asked;

    /// <summary>Whether the caller holds the lock, or has held it.</summary>
    public bool HasBegun => entered.IsCompleted;

    /// <summary>The time at which the caller continued after waiting for the lock; null if it has not waited, or still waits.</summary>
    public TimeSpan? Resumed { get; set; }

    public LockRequest? Next { get; set; }

    /// <summary>Returns for how long the caller has held the lock between two times, during which another caller was waiting.</summary>
    public TimeSpan HeldBetween(TimeSpan begin, TimeSpan end)
    {
        var taken = Resumed > begin ? Resumed.Value : begin;
        var released = Next?.Resumed ?? end;
        return released - taken;
    }
}
