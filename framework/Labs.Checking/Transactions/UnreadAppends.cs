namespace Labs.Checking.Transactions;

/// <summary>The transactions whose last append to a key was never read.</summary>
/// <remarks>They come after all others that read the key. Two chains of auxiliary vertices lead to all of them, one forwards and one
/// backwards, so that one of them can skip itself.</remarks>
internal sealed class UnreadAppends
{
    private readonly Dictionary<int, int> _places = [];
    private readonly int[] _up;
    private readonly int[] _down;

    public UnreadAppends(KeyList key, Func<int, bool> happened, Func<int> addVertex, Action<int, int> add)
    {
        int[] writers = [.. key.Accesses
            .Where(access => happened(access.Transaction) && access.Appended.Count > 0 && key.Position(access.Appended[^1]) == int.MaxValue)
            .Select(access => access.Transaction)];
        foreach (var (i, writer) in writers.Index()) _places.Add(writer, i);
        _up = [.. writers.Select(_ => addVertex())];
        _down = [.. writers.Select(_ => addVertex())];
        for (int i = 0; i < writers.Length; i++)
        {
            add(_up[i], writers[i]);
            add(_down[i], writers[i]);
            if (i == 0) continue;
            add(_up[i - 1], _up[i]);
            add(_down[i], _down[i - 1]);
        }
    }

    /// <summary>Returns the vertices that lead to all of these transactions except the given one.</summary>
    public IEnumerable<int> VerticesAfter(int transaction)
    {
        bool isOneOfThem = _places.TryGetValue(transaction, out int place);
        int next = isOneOfThem ? place + 1 : 0;
        if (next < _up.Length) yield return _up[next];
        if (isOneOfThem && place > 0) yield return _down[place - 1];
    }
}
