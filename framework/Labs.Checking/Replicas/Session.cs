namespace Labs.Checking.Replicas;

/// <summary>The operations of one client so far, and the puts that it has seen.</summary>
/// <param name="index">The session's place among all sessions.</param>
internal sealed class Session(int index, int sessions)
{
    private readonly Dictionary<string, List<(int Count, Operation Operation)>> _peaks = [];
    private readonly List<(Operation Get, SessionPut Put)> _gets = [];

    public int Index => index;

    /// <summary>For each session, the number of its first operations that this session has seen, directly or through other
    /// sessions.</summary>
    /// <remarks>The gets of this session must not show older puts than these operations.</remarks>
    public int[] Seen { get; } = new int[sessions];

    /// <summary>Adds an operation that has ended, so that the session has now seen its stamp.</summary>
    public void Add(Operation operation)
    {
        Seen[index]++;
        if (!_peaks.TryGetValue(operation.Key, out var peaks)) _peaks.Add(operation.Key, peaks = []);
        if (peaks.Count == 0 || peaks[^1].Operation.Version < operation.Version) peaks.Add((Seen[index], operation));
    }

    /// <summary>Adds a get that shows a put, so that the session has now seen all that the put's session had seen.</summary>
    public void Learn(Operation get, SessionPut put)
    {
        _gets.Add((get, put));
        for (int i = 0; put.Seen is { } seen && i < seen.Length; i++) Seen[i] = Math.Max(Seen[i], seen[i]);
    }

    /// <summary>Finds the operation with the highest stamp of a key among the first operations of this session; <see langword="null"/> if
    /// there is none.</summary>
    public (int Count, Operation Operation)? Peak(string key, int count)
    {
        if (!_peaks.TryGetValue(key, out var peaks)) return null;
        int low = 0;
        for (int high = peaks.Count; low < high;)
        {
            int middle = (low + high) / 2;
            if (peaks[middle].Count <= count) low = middle + 1;
            else high = middle;
        }

        return low == 0 ? null : peaks[low - 1];
    }

    /// <summary>Finds the first get that showed this session an operation of another session, directly or through other puts.</summary>
    public (Operation Get, SessionPut Put) Source(int other, int count) => _gets.First(get => get.Put.Seen?[other] >= count);
}
