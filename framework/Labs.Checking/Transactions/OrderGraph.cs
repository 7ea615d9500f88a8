namespace Labs.Checking.Transactions;

/// <summary>The transactions that took effect, with an edge from each one to those that must come after it.</summary>
/// <remarks>The first vertices are the transactions, by their places in the history. <i>Auxiliary</i> vertices follow. Each replaces many
/// edges at once, so that the size of the graph is linear in the history.</remarks>
internal sealed class OrderGraph
{
    private readonly ListHistory _lists;
    private readonly List<List<Edge>> _edges = [];

    /// <summary>Finds all edges that the reads and the times prove.</summary>
    /// <param name="lists">A history without a <see cref="ListHistory.WrongRead"/>.</param>
    public OrderGraph(ListHistory lists)
    {
        _lists = lists;
        foreach (var _ in lists.Transactions) AddVertex();
        foreach (var key in lists.Keys) AddKey(key);
        AddTimes();
    }

    /// <summary>Finds a cycle.</summary>
    /// <returns>Null if there is none.</returns>
    public TransactionAnomaly? Cycle()
    {
        if (new CycleSearch(_edges, _lists.Transactions.Count).Find() is not { } cycle) return null;
        var reasons = new List<string>();
        for (int i = 0; i < cycle.Count; i++)
        {
            int next = (i + 1) % cycle.Count;
            string reason = Reason(cycle[i], cycle[next].From, $"T{i + 1}", $"T{next + 1}");
            reasons.Add($"T{i + 1} comes before T{next + 1}: {reason}.");
        }

        string summary = $"{cycle.Count} transactions have no order: each must come before the next one, and the last before T1";
        return new TransactionAnomaly(summary, [.. cycle.Select(edge => _lists.Transactions[edge.From])], reasons);
    }

    /// <summary>Says why one transaction comes before another, in a sentence without a full stop.</summary>
    /// <param name="edge">The edge that leaves the first one.</param>
    /// <param name="to">The second one.</param>
    /// <param name="first">The name of the first transaction.</param>
    /// <param name="second">The name of the second transaction.</param>
    private static string Reason(Edge edge, int to, string first, string second)
    {
        if (edge.Key is not { } key) return $"it returned before {second} was called";
        string name = OperationText.Quote(key.Name);
        var (from, after) = (Access(key, edge.From), Access(key, to));
        switch (edge.Kind)
        {
            case OrderKind.Read:
                return $"{second} reads the {after.List![after.Foreign - 1]} that {first} appended to {name}";
            case OrderKind.NotRead:
                return $"it reads {name} without the {after.Appended.First(value => key.Position(value) >= from.Foreign)} that {second} appended";
            default:
                long later = after.Appended[^1];
                long earlier = from.Appended.Last(value => key.Position(value) < key.Position(later));
                bool wasRead = key.Position(later) < key.Longest.Count;
                return wasRead
                    ? $"its {earlier} is in {name} before the {later} of {second}"
                    : $"its {earlier} is in {name}, but no read shows the {later} of {second} there";
        }
    }

    private static KeyAccess Access(KeyList key, int transaction) => key.Accesses.First(access => access.Transaction == transaction);

    private int AddVertex()
    {
        _edges.Add([]);
        return _edges.Count - 1;
    }

    private void Add(int from, int to, OrderKind kind = default, KeyList? key = null)
    {
        if (from != to) _edges[from].Add(new Edge(from, to, kind, key));
    }

    // Adds Elle's three kinds of dependencies. The longest list that was read gives the order of the key's values.
    private void AddKey(KeyList key)
    {
        var longest = key.Longest;
        int Writer(int i) => key.Writer(longest[i])!.Transaction;

        // Write-write: each value's writer comes before that of the next, and the last one before the appends that nobody has read.
        for (int i = 1; i < longest.Count; i++) Add(Writer(i - 1), Writer(i), OrderKind.AppendedBefore, key);
        var unread = new UnreadAppends(key, _lists.Happened, AddVertex, (from, to) => Add(from, to));
        if (longest.Count > 0) AddUnread(Writer(longest.Count - 1), OrderKind.AppendedBefore);
        foreach (var access in key.Accesses)
        {
            if (access.List is null) continue;

            // Write-read: a reader comes after the writer of the last value that it read from others. Foreign counts those values.
            if (access.Foreign > 0) Add(Writer(access.Foreign - 1), access.Transaction, OrderKind.Read, key);

            // Read-write: a reader comes before the next other writer, whose value it did not see.
            int next = access.Foreign;
            while (next < longest.Count && Writer(next) == access.Transaction) next++;
            if (next < longest.Count) Add(access.Transaction, Writer(next), OrderKind.NotRead, key);
            else AddUnread(access.Transaction, OrderKind.NotRead);
        }

        void AddUnread(int from, OrderKind kind)
        {
            foreach (int vertex in unread.VerticesAfter(from)) Add(from, vertex, kind, key);
        }
    }

    // Adds a chain of auxiliary vertices, one for each time at which a transaction returned. A transaction comes before the vertex of its
    // return, and after the last vertex whose time is before its call.
    private void AddTimes()
    {
        var transactions = _lists.Transactions;
        int[] happened = [.. Enumerable.Range(0, transactions.Count).Where(_lists.Happened)];
        long[] times = [.. happened.Select(i => transactions[i].Return).OfType<long>().Distinct().Order()];
        int first = _edges.Count;
        foreach (long _ in times) AddVertex();
        for (int i = 1; i < times.Length; i++) Add(first + i - 1, first + i);
        foreach (int i in happened)
        {
            if (transactions[i].Return is { } returned) Add(i, first + Array.BinarySearch(times, returned), OrderKind.Returned);
            int found = Array.BinarySearch(times, transactions[i].Call);
            int timesBeforeCall = found < 0 ? ~found : found;
            if (timesBeforeCall > 0) Add(first + timesBeforeCall - 1, i);
        }
    }
}

/// <summary>An edge from a vertex to one that must come later.</summary>
/// <param name="From">The first one's number.</param>
/// <param name="To">The second one's number.</param>
/// <param name="Kind">The reason. It has no meaning if the edge begins at an auxiliary vertex.</param>
/// <param name="Key">The key whose values prove the order; null if the times prove it.</param>
internal sealed record Edge(int From, int To, OrderKind Kind, KeyList? Key);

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
