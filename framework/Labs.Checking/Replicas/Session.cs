namespace Labs.Checking.Replicas;

/// <summary>Tracks what one client has seen of a replicated store, so that <see cref="SessionReplay"/> can tell whether a get returned a
/// stale value.</summary>
/// <remarks>
/// <para>A <i>session</i> is the sequence of one client's operations. Each put has a <i>stamp</i> (<see cref="Operation.Version"/>) that
/// orders the puts of its key, and a get has the stamp of the put whose value it returned.</para>
/// <para>The vector clock <see cref="Seen"/> says how many operations of each session this client has seen. For example:</para>
/// <list type="number">
/// <item>Ana puts x with stamp 5, and then puts y. The put of y carries a copy of her clock, which covers her first operation.</item>
/// <item>Ben gets that y. <see cref="RecordGet"/> merges the copy into his clock, and <see cref="Add"/> then counts the get itself.</item>
/// <item>Ben gets x. <see cref="FindHighestStamp"/> on Ana's session, with Ben's count for her, finds 5. A lower stamp is stale.</item>
/// </list>
/// </remarks>
/// <param name="index">This session's position in every vector clock.</param>
internal sealed class Session(int index, int sessionCount)
{
    // For each key, its "peaks": the operations that raised the key's highest stamp in this session, in order. Count is the operation's
    // position in this session, starting at 1. Both the counts and the stamps increase, which allows a binary search.
    private readonly Dictionary<string, List<(int Count, Operation Operation)>> _peaksByKey = [];

    // Each get that returned a put's value, with that put. This list serves only to explain a violation.
    private readonly List<(Operation Get, SessionPut Put)> _gets = [];

    public int Index => index;

    /// <summary>The vector clock: <c>Seen[i] == n</c> means that this session has seen the first n operations of session i, directly or
    /// through other sessions.</summary>
    public int[] Seen { get; } = new int[sessionCount];

    /// <summary>Appends an operation that has returned to this session, which from then on has seen the operation's stamp.</summary>
    public void Add(Operation operation)
    {
        Seen[index]++;
        if (!_peaksByKey.TryGetValue(operation.Key, out var peaks)) _peaksByKey.Add(operation.Key, peaks = []);
        if (peaks.Count == 0 || peaks[^1].Operation.Version < operation.Version) peaks.Add((Seen[index], operation));
    }

    /// <summary>Records that a get returned the value of a put, and merges the put's vector clock into this session's clock.</summary>
    /// <param name="put">The put. Its <c>Seen</c> is the writer's clock at the time of the call; null if that is unknown.</param>
    public void RecordGet(Operation get, SessionPut put)
    {
        _gets.Add((get, put));
        for (int i = 0; put.Seen is { } seen && i < seen.Length; i++) Seen[i] = Math.Max(Seen[i], seen[i]);
    }

    /// <summary>Finds the operation with the highest stamp for a key among the first <paramref name="count"/> operations of this
    /// session.</summary>
    /// <returns>The operation and its position in the session, starting at 1; <see langword="null"/> if none of them has the key.</returns>
    public (int Count, Operation Operation)? FindHighestStamp(string key, int count)
    {
        if (!_peaksByKey.TryGetValue(key, out var peaks)) return null;
        // Binary search for the number of peaks within the first "count" operations.
        int low = 0;
        for (int high = peaks.Count; low < high;)
        {
            int middle = (low + high) / 2;
            if (peaks[middle].Count <= count) low = middle + 1;
            else high = middle;
        }

        return low == 0 ? null : peaks[low - 1];
    }

    /// <summary>Finds the get through which this session first saw operation number <paramref name="count"/> of the session with the index
    /// <paramref name="other"/>, and the put that this get returned.</summary>
    /// <remarks>The session must have seen that operation, or this method throws.</remarks>
    public (Operation Get, SessionPut Put) FindFirstSighting(int other, int count) => _gets.First(get => get.Put.Seen?[other] >= count);
}
