namespace Labs.Checking.Transactions;

/// <summary>Lets the <see cref="OrderGraph"/> say, with at most two edges, that a transaction precedes all of a key's <i>unread
/// writers</i>: the transactions that took effect, but whose last append to the key appears in no read.</summary>
/// <remarks>
/// <para>In the graph, a path from A to B means that A must come before B, and a cycle is a violation. Every other transaction that read
/// the key missed the unread values, so it must come before their writers. An edge for each such pair would make the graph quadratic, so
/// the edges go through <i>auxiliary</i> vertices, which stand for no transaction.</para>
/// <para>A single auxiliary vertex is not enough, because a reader may be an unread writer itself, and a path to itself would be a false
/// cycle. So there are two chains of vertices, which lead to each suffix and to each prefix of the list of writers. Writer i skips itself
/// by linking to the suffix that starts at i + 1, and to the prefix that ends at i - 1.</para>
/// </remarks>
internal sealed class UnreadAppends
{
    private readonly Dictionary<int, int> _indexOfWriter = [];

    // _suffixVertices[i] leads to writer i and all later writers, and _prefixVertices[i] leads to writer i and all earlier writers.
    private readonly int[] _suffixVertices;
    private readonly int[] _prefixVertices;

    /// <summary>Finds the key's unread writers, and adds both chains to the graph.</summary>
    /// <param name="key">What each transaction did to the key. The order of its values must have been inferred already.</param>
    /// <param name="happened">Tells whether the transaction with a given index certainly took effect.</param>
    /// <param name="addVertex">Adds an auxiliary vertex, and returns its number.</param>
    /// <param name="addEdge">Adds an edge from the first vertex to the second. A transaction's vertex is its index in the history.</param>
    public UnreadAppends(KeyAppendOrder key, Func<int, bool> happened, Func<int> addVertex, Action<int, int> addEdge)
    {
        // The position of a value that appears in no read is int.MaxValue.
        int[] writers = [.. key.Accesses
            .Where(access =>
                happened(access.Transaction) && access.Appended.Count > 0 && key.PositionOf(access.Appended[^1]) == int.MaxValue)
            .Select(access => access.Transaction)];
        foreach (var (i, writer) in writers.Index()) _indexOfWriter.Add(writer, i);
        _suffixVertices = [.. writers.Select(_ => addVertex())];
        _prefixVertices = [.. writers.Select(_ => addVertex())];
        for (int i = 0; i < writers.Length; i++)
        {
            addEdge(_suffixVertices[i], writers[i]);
            addEdge(_prefixVertices[i], writers[i]);
            if (i == 0) continue;
            addEdge(_suffixVertices[i - 1], _suffixVertices[i]);
            addEdge(_prefixVertices[i], _prefixVertices[i - 1]);
        }
    }

    /// <summary>Returns the vertices that together lead to all unread writers except the given transaction.</summary>
    public IEnumerable<int> VerticesAfter(int transaction)
    {
        bool isUnreadWriter = _indexOfWriter.TryGetValue(transaction, out int index);
        int next = isUnreadWriter ? index + 1 : 0;
        if (next < _suffixVertices.Length) yield return _suffixVertices[next];
        if (isUnreadWriter && index > 0) yield return _prefixVertices[index - 1];
    }
}
