namespace Labs.Simulation;

/// <summary>The places of a submission that use its state, and the last time at which each node reached them.</summary>
/// <param name="Sites">The places.</param>
/// <param name="Visits">The last visit of each node to each place, in the order in which they happened.</param>
/// <param name="Asked">The places that the scenario reached when it checked, at the end, whether the nodes have what it waits for; null if
/// it didn't check.</param>
internal sealed record CodeCoverage(IReadOnlyList<CodeSite> Sites, IReadOnlyList<CodeVisit> Visits, IReadOnlyList<int>? Asked);

/// <summary>A place in a submission's code.</summary>
/// <param name="Use">What the code does there.</param>
/// <param name="Method">The method in the source, as <c>TYPE::NAME</c>. It includes its lambdas, unless it is a constructor.</param>
/// <param name="Member">The field or the method that the code uses, in the same form.</param>
/// <param name="Line">The line.</param>
internal sealed record CodeSite(CodeUse Use, string Method, string Member, SourceLine Line);

/// <summary>The last time at which a node reached the place with an index.</summary>
internal sealed record CodeVisit(string Node, int Site, TimeSpan At);

/// <summary>The things that code does at a <see cref="CodeSite"/>.</summary>
internal enum CodeUse
{
    /// <summary>A method without parameters begins.</summary>
    Begins,

    /// <summary>A method with parameters begins.</summary>
    BeginsWithInput,

    /// <summary>It calls a method of the submission.</summary>
    Calls,

    /// <summary>It reads a field.</summary>
    Reads,

    /// <summary>It assigns a field, or changes the collection in it.</summary>
    Changes,

    /// <summary>It sends a request.</summary>
    Sends,

    /// <summary>It calls a method of the lab's contract that returns nothing.</summary>
    Delivers,

    /// <summary>It completes a task.</summary>
    Completes,
}

/// <summary>Records the visits of one run.</summary>
internal sealed class CoverageRecorder(IReadOnlyList<CodeSite> sites)
{
    private readonly Dictionary<string, (long Order, long At)[]> _visits = new(StringComparer.Ordinal);
    private (long At, List<int> Sites)? _asked;
    private bool _isAsking;
    private long _order;

    /// <summary>Records that the running code has reached a place.</summary>
    public void Reach(int site, Kernel kernel)
    {
        if (_isAsking)
        {
            _asked!.Value.Sites.Add(site);
        }
        else if (kernel is { IsOver: false, Current: { IsAlive: true, IsTester: false, IsInspected: false, Node.Address: var node } })
        {
            if (!_visits.TryGetValue(node, out var visits))
                _visits[node] = visits = new (long, long)[sites.Count];
            visits[site] = (++_order, kernel.Now);
        }
    }

    /// <summary>Evaluates the condition of the scenario's wait, and records the places that it reaches.</summary>
    public bool AskAll<TNode>(IEnumerable<TNode> nodes, Func<TNode, bool> has, Kernel kernel)
    {
        (_asked, _isAsking) = ((kernel.Now, []), true);
        try
        {
            return nodes.All(has);
        }
        finally
        {
            _isAsking = false;
        }
    }

    /// <summary>Returns the coverage of a run that has ended at this time.</summary>
    public CodeCoverage At(TimeSpan end) => new(
        sites,
        [
            .. _visits.SelectMany(node => node.Value.Select((last, site) => (Node: node.Key, Site: site, last.Order, last.At)))
                .Where(last => last.Order > 0).OrderBy(last => last.Order)
                .Select(last => new CodeVisit(last.Node, last.Site, TimeSpan.FromTicks(last.At))),
        ],
        _asked?.At == end.Ticks ? [.. Enumerable.Reverse(_asked.Value.Sites).Distinct().Reverse()] : null);
}
