namespace Labs.Checking.Transactions;

/// <summary>The dependency graph of the transactions that took effect, in which a cycle proves that the history is not strictly
/// serializable.</summary>
/// <remarks>
/// <para>Transactions append unique values to lists, one for each key, and read whole lists. An edge from A to B means that A must come
/// before B in any serial order, either because of the values in a list, or because A returned before B was called.</para>
/// <para>The first vertices are the transactions, numbered by their indexes in the history. <i>Auxiliary</i> vertices follow, which keep
/// the graph's size linear in the history. For example, if n transactions all precede m others, a vertex between the two groups needs n + m
/// edges instead of n * m. A path through auxiliary vertices must never lead from a transaction to itself, or it would be reported as a
/// cycle.</para>
/// </remarks>
internal sealed class OrderGraph
{
    private readonly ListHistory _lists;
    private readonly List<List<Edge>> _edges = [];

    /// <summary>Finds all edges that the reads and the times prove.</summary>
    /// <param name="lists">A history without a <see cref="ListHistory.WrongRead"/>. So each value that was read has a writer, and each list
    /// that was read is a prefix of its key's longest read.</param>
    public OrderGraph(ListHistory lists)
    {
        _lists = lists;
        foreach (var _ in lists.Transactions) AddVertex();
        foreach (var key in lists.Keys) AddDependencyEdges(key);
        AddRealTimeEdges();
    }

    /// <summary>Finds a cycle and explains each of its edges, or returns null if there is no cycle.</summary>
    public TransactionAnomaly? FindCycle()
    {
        // The cycle has one edge for each of its transactions: the edge that leaves that transaction.
        if (new CycleSearch(_edges, _lists.Transactions.Count).Find() is not { } cycle) return null;
        var reasons = new List<string>();
        for (int i = 0; i < cycle.Count; i++)
        {
            // An edge may end at an auxiliary vertex, so the next transaction is where the next edge starts.
            int next = (i + 1) % cycle.Count;
            string reason = Reason(cycle[i], cycle[next].From, $"T{i + 1}", $"T{next + 1}");
            reasons.Add($"T{i + 1} comes before T{next + 1}: {reason}.");
        }

        string summary = $"{cycle.Count} transactions have no order: each must come before the next one, and the last before T1";
        return new TransactionAnomaly(summary, [.. cycle.Select(edge => _lists.Transactions[edge.From])], reasons);
    }

    /// <summary>Says why one transaction comes before another, in a sentence without a full stop.</summary>
    /// <param name="edge">The edge that leaves the first transaction.</param>
    /// <param name="to">The index of the second transaction.</param>
    /// <param name="first">The name of the first transaction, such as "T1".</param>
    /// <param name="second">The name of the second transaction.</param>
    private static string Reason(Edge edge, int to, string first, string second)
    {
        if (edge.Key is not { } key) return $"it returned before {second} was called";
        string name = OperationText.Quote(key.Name);
        // What the two transactions did to the key. The first ForeignValueCount values of a LastRead come from other transactions, and the
        // rest are the reader's own appends.
        var (before, after) = (Access(key, edge.From), Access(key, to));
        // PositionOf is a value's index in the longest read, or int.MaxValue, later than all others, if no read shows the value.
        switch (edge.Kind)
        {
            case OrderKind.Read:
                return $"{second} reads the {after.LastRead![after.ForeignValueCount - 1]} that {first} appended to {name}";
            case OrderKind.NotRead:
                return $"it reads {name} without the {after.Appended.First(value => key.PositionOf(value) >= before.ForeignValueCount)} that {second} appended";
            default:
                // The only other kind of edge that has a key is AppendedBefore.
                long later = after.Appended[^1];
                long earlier = before.Appended.Last(value => key.PositionOf(value) < key.PositionOf(later));
                bool wasRead = key.PositionOf(later) < key.LongestRead.Count;
                return wasRead
                    ? $"its {earlier} is in {name} before the {later} of {second}"
                    : $"its {earlier} is in {name}, but no read shows the {later} of {second} there";
        }
    }

    private static KeyAccess Access(KeyAppendOrder key, int transaction) => key.Accesses.First(access => access.Transaction == transaction);

    private int AddVertex()
    {
        _edges.Add([]);
        return _edges.Count - 1;
    }

    private void Add(int from, int to, OrderKind kind = default, KeyAppendOrder? key = null)
    {
        if (from != to) _edges[from].Add(new Edge(from, to, kind, key));
    }

    // Adds the edges that one key's values prove: the three kinds of dependencies of the Elle checker (see ListAppendChecker). The longest
    // list that was read gives the order of the values, and Writer(i) is the transaction that appended the value at index i of that list.
    private void AddDependencyEdges(KeyAppendOrder key)
    {
        var longest = key.LongestRead;
        int Writer(int i) => key.WriterOf(longest[i])!.Transaction;

        // Write-write: each value's writer precedes the next value's writer, and the last of them precedes the writers of unread values.
        for (int i = 1; i < longest.Count; i++) Add(Writer(i - 1), Writer(i), OrderKind.AppendedBefore, key);
        // An unread value was appended by a transaction that took effect, but appears in no read. UnreadAppends adds auxiliary vertices
        // that lead to the writers of such values.
        var unread = new UnreadAppends(key, _lists.TookEffect, AddVertex, (from, to) => Add(from, to));
        if (longest.Count > 0) AddEdgesToUnread(Writer(longest.Count - 1), OrderKind.AppendedBefore);
        foreach (var access in key.Accesses)
        {
            if (access.LastRead is null) continue;

            // Write-read: a reader follows the writer of the last value that it read from other transactions. The list that it read starts
            // with ForeignValueCount such values, and ends with its own appends.
            if (access.ForeignValueCount > 0) Add(Writer(access.ForeignValueCount - 1), access.Transaction, OrderKind.Read, key);

            // Read-write: a reader precedes the next writer other than itself, because it did not see that writer's value. If the longest
            // list has no such value, the reader precedes all writers of unread values.
            int next = access.ForeignValueCount;
            while (next < longest.Count && Writer(next) == access.Transaction) next++;
            if (next < longest.Count) Add(access.Transaction, Writer(next), OrderKind.NotRead, key);
            else AddEdgesToUnread(access.Transaction, OrderKind.NotRead);
        }

        // Makes a transaction precede the writers of all unread values. VerticesAfter leaves out the transaction itself.
        void AddEdgesToUnread(int from, OrderKind kind)
        {
            foreach (int vertex in unread.VerticesAfter(from)) Add(from, vertex, kind, key);
        }
    }

    // A transaction precedes all that were called after it returned. Instead of an edge for each such pair, add a chain of auxiliary
    // vertices, one for each return time. A transaction has an edge to the vertex of its return, and an edge from the last vertex whose
    // time is strictly before its call.
    private void AddRealTimeEdges()
    {
        var transactions = _lists.Transactions;
        // TookEffect includes a transaction that never returned, if a committed transaction read one of its values.
        int[] tookEffect = [.. Enumerable.Range(0, transactions.Count).Where(_lists.TookEffect)];
        long[] times = [.. tookEffect.Select(i => transactions[i].Return).OfType<long>().Distinct().Order()];
        int chainStart = _edges.Count;
        foreach (long _ in times) AddVertex();
        for (int i = 1; i < times.Length; i++) Add(chainStart + i - 1, chainStart + i);
        foreach (int i in tookEffect)
        {
            if (transactions[i].Return is { } returned) Add(i, chainStart + Array.BinarySearch(times, returned), OrderKind.Returned);
            int found = Array.BinarySearch(times, transactions[i].Call);
            int timesBeforeCall = found < 0 ? ~found : found;
            if (timesBeforeCall > 0) Add(chainStart + timesBeforeCall - 1, i);
        }
    }
}

/// <summary>An edge from a vertex to one that must come later.</summary>
/// <param name="From">The number of the earlier vertex.</param>
/// <param name="To">The number of the later vertex.</param>
/// <param name="Kind">The reason. It has no meaning if the edge begins at an auxiliary vertex.</param>
/// <param name="Key">The key whose values prove the order; null if the times prove it.</param>
internal sealed record Edge(int From, int To, OrderKind Kind, KeyAppendOrder? Key);

/// <summary>The reason why one transaction comes before another.</summary>
internal enum OrderKind
{
    /// <summary>Both append to a key, and the first one's value is before the second one's.</summary>
    AppendedBefore,

    /// <summary>The second reads a value that the first appended.</summary>
    Read,

    /// <summary>The first reads a list without a value that the second appends.</summary>
    NotRead,

    /// <summary>The first returned before the second was called.</summary>
    Returned,
}
