namespace Labs.Checking.Transactions;

/// <summary>Looks for a short cycle in a graph of transactions and auxiliary vertices.</summary>
/// <param name="edges">The edges that leave each vertex.</param>
/// <param name="transactions">The number of transactions, which come before the auxiliary vertices.</param>
internal sealed class CycleSearch(IReadOnlyList<IReadOnlyList<Edge>> edges, int transactions)
{
    private const int StartsMax = 100;

    /// <summary>Finds a short cycle.</summary>
    /// <returns>For each transaction of the cycle, the edge that leaves it; null if there is no cycle.</returns>
    public IReadOnlyList<Edge>? Find()
    {
        if (AnyCycle() is not { } found) return null;
        return found.Where(i => i < transactions).Take(StartsMax).Select(Shortest).MinBy(cycle => cycle.Count);
    }

    // A vertex without a predecessor is not in a cycle. After such vertices are removed, again and again, each of the remaining ones has a
    // predecessor. So a walk backwards must reach one of them twice.
    private List<int>? AnyCycle()
    {
        int[] before = new int[edges.Count];
        foreach (var edge in edges.SelectMany(leaving => leaving)) before[edge.To]++;
        var free = new Stack<int>(Enumerable.Range(0, edges.Count).Where(i => before[i] == 0));
        int left = edges.Count;
        while (free.TryPop(out int i))
        {
            left--;
            foreach (var edge in edges[i])
            {
                if (--before[edge.To] == 0) free.Push(edge.To);
            }
        }

        if (left == 0) return null;
        int[] previous = new int[edges.Count];
        foreach (var edge in edges.SelectMany(leaving => leaving))
        {
            if (before[edge.From] > 0) previous[edge.To] = edge.From;
        }

        var walk = new List<int>();
        var places = new Dictionary<int, int>();
        for (int i = Array.FindIndex(before, count => count > 0); places.TryAdd(i, walk.Count); i = previous[i]) walk.Add(i);
        return walk[places[previous[walk[^1]]]..];
    }

    // Searches breadth-first. A step to an auxiliary vertex doesn't count.
    private List<Edge> Shortest(int start)
    {
        var arrival = new Edge?[edges.Count];
        for (List<int> level = [start], next = []; ; (level, next) = (next, []))
        {
            for (int i = 0; i < level.Count; i++)
            {
                foreach (var edge in edges[level[i]])
                {
                    if (arrival[edge.To] is not null) continue;
                    arrival[edge.To] = edge;
                    if (edge.To == start) return Path(arrival, start);
                    (edge.To < transactions ? next : level).Add(edge.To);
                }
            }
        }
    }

    private List<Edge> Path(Edge?[] arrival, int start)
    {
        var path = new List<Edge>();
        int i = start;
        do
        {
            var edge = arrival[i]!;
            if (edge.From < transactions) path.Add(edge);
            i = edge.From;
        }
        while (i != start);
        path.Reverse();
        return path;
    }
}
