namespace Labs.Checking.Transactions;

/// <summary>Finds a cycle in the graph of which transactions must precede which, and prefers a short cycle, because a person has to read it
/// as the proof that no serial order exists.</summary>
/// <remarks>
/// <para>The search first finds any cycle, in linear time. It then runs a breadth-first search from the transactions on that cycle, and
/// keeps the shortest cycle through any of them. That need not be the shortest cycle of the whole graph.</para>
/// <para>Besides transactions, the graph has <i>auxiliary</i> vertices, which only bundle many edges into few (see
/// <see cref="OrderGraph"/>). They don't count towards a cycle's length, and must not form a cycle among themselves.</para>
/// </remarks>
/// <param name="edges">The edges that leave each vertex.</param>
/// <param name="transactions">The number of transactions. Vertices from this number on are auxiliary.</param>
internal sealed class CycleSearch(IReadOnlyList<IReadOnlyList<Edge>> edges, int transactions)
{
    // Each breadth-first search may visit the whole graph, so on a long cycle, only this many transactions serve as starting points.
    private const int StartsMax = 100;

    /// <summary>Finds a short cycle, or returns null if the graph is acyclic.</summary>
    /// <returns>For each transaction of the cycle, in order, the edge that leaves it. That edge may end at an auxiliary vertex, so the next
    /// transaction is the <c>From</c> of the next edge.</returns>
    public IReadOnlyList<Edge>? Find()
    {
        if (AnyCycle() is not { } found) return null;
        return found.Where(i => i < transactions).Take(StartsMax).Select(ShortestCycleThrough).MinBy(cycle => cycle.Count);
    }

    // Returns the vertices of some cycle, in reverse order, or null if there is no cycle.
    private List<int>? AnyCycle()
    {
        // Kahn's algorithm: a vertex without a predecessor is on no cycle, so remove such vertices until there are no more.
        int[] inDegree = new int[edges.Count];
        foreach (var edge in edges.SelectMany(leaving => leaving)) inDegree[edge.To]++;
        var removable = new Stack<int>(Enumerable.Range(0, edges.Count).Where(i => inDegree[i] == 0));
        int remaining = edges.Count;
        while (removable.TryPop(out int i))
        {
            remaining--;
            foreach (var edge in edges[i])
            {
                if (--inDegree[edge.To] == 0) removable.Push(edge.To);
            }
        }

        if (remaining == 0) return null;

        // Every remaining vertex (inDegree > 0) has a remaining predecessor. So a walk backwards must eventually repeat a vertex, and the
        // part of the walk from that vertex on is a cycle.
        int[] predecessor = new int[edges.Count];
        foreach (var edge in edges.SelectMany(leaving => leaving))
        {
            if (inDegree[edge.From] > 0) predecessor[edge.To] = edge.From;
        }

        var walk = new List<int>();
        var indexInWalk = new Dictionary<int, int>();
        for (int i = Array.FindIndex(inDegree, count => count > 0); indexInWalk.TryAdd(i, walk.Count); i = predecessor[i])
            walk.Add(i);
        // The predecessor of the walk's last vertex is the vertex that was repeated.
        return walk[indexInWalk[predecessor[walk[^1]]]..];
    }

    // A breadth-first search in which a step to an auxiliary vertex is free: such a vertex joins the current level instead of the next. The
    // start must be on a cycle, or the loop never ends.
    private List<Edge> ShortestCycleThrough(int start)
    {
        var reachedBy = new Edge?[edges.Count];
        for (List<int> level = [start], next = []; ; (level, next) = (next, []))
        {
            for (int i = 0; i < level.Count; i++)
            {
                foreach (var edge in edges[level[i]])
                {
                    if (reachedBy[edge.To] is not null) continue;
                    reachedBy[edge.To] = edge;
                    if (edge.To == start) return Path(reachedBy, start);
                    (edge.To < transactions ? next : level).Add(edge.To);
                }
            }
        }
    }

    // Follows reachedBy backwards around the cycle. Returns the edges in forward order, without those that leave auxiliary vertices.
    private List<Edge> Path(Edge?[] reachedBy, int start)
    {
        var path = new List<Edge>();
        int i = start;
        do
        {
            var edge = reachedBy[i]!;
            if (edge.From < transactions) path.Add(edge);
            i = edge.From;
        }
        while (i != start);
        path.Reverse();
        return path;
    }
}
