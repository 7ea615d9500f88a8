namespace Labs.Checking.Search;

/// <summary>Enforces the limits of one linearizability check, whose search could otherwise take exponential time and memory.</summary>
/// <remarks>A check searches each key separately, possibly on several threads. All these searches share one memory budget, so this class
/// must be thread-safe.</remarks>
internal sealed class SearchLimit(CheckLimit limit)
{
    private long _bytesLeft = limit.BytesMax;

    /// <summary>The most states that the search of one key may visit. The callers count them and enforce this limit.</summary>
    public long StatesMax => limit.StatesMax;

    /// <summary>Takes bytes from the memory budget, until they are given back with <see cref="Release"/>.</summary>
    /// <exception cref="SearchLimitException">Too little of the budget is left. In that case, nothing is reserved.</exception>
    public void Reserve(long bytes)
    {
        if (Interlocked.Add(ref _bytesLeft, -bytes) >= 0) return;
        Release(bytes);
        throw new SearchLimitException("memory");
    }

    public void Release(long bytes) => Interlocked.Add(ref _bytesLeft, bytes);

    /// <summary>Ends the search if the check has been cancelled. There is no clock here: cancellation is reported as running out of
    /// time.</summary>
    /// <exception cref="SearchLimitException">The check was cancelled.</exception>
    public void ThrowIfCanceled()
    {
        if (limit.Cancel.IsCancellationRequested) throw new SearchLimitException("time");
    }
}

/// <summary>Thrown if a search reaches one of its limits.</summary>
internal sealed class SearchLimitException(string limit) : Exception($"out of {limit}")
{
    /// <summary>Which limit was reached: "states", "time" or "memory".</summary>
    public string Limit => limit;
}
