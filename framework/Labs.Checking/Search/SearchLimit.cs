namespace Labs.Checking.Search;

/// <summary>The remaining limits of all searches of one check.</summary>
internal sealed class SearchLimit(CheckLimit limit)
{
    private long _bytes = limit.BytesMax;

    public long StatesMax => limit.StatesMax;

    /// <summary>Reserves memory, until <see cref="Release"/> is called.</summary>
    /// <exception cref="SearchLimitException">There is not enough memory left. Then none is reserved.</exception>
    public void Reserve(long bytes)
    {
        if (Interlocked.Add(ref _bytes, -bytes) >= 0) return;
        Release(bytes);
        throw new SearchLimitException("memory");
    }

    public void Release(long bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <summary>Ends the search if the caller has cancelled it.</summary>
    /// <exception cref="SearchLimitException">The check was cancelled.</exception>
    public void CheckTime()
    {
        if (limit.Cancel.IsCancellationRequested) throw new SearchLimitException("time");
    }
}

/// <summary>Thrown if a search reaches one of its limits.</summary>
internal sealed class SearchLimitException(string limit) : Exception($"out of {limit}")
{
    /// <summary>The limit: states, time or memory.</summary>
    public string Limit => limit;
}
