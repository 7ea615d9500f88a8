namespace Labs.Testing;

/// <summary>Tells which server holds which value for the failure's key: <c>_table["k"] is absent on server 0; "a" on server 1</c>.</summary>
internal sealed class KeyDisagreement
{
    private const int ValuesMax = 3;

    private readonly FailureScene _scene;
    private readonly KeyTrail _trail;
    private readonly List<string> _running;
    private readonly List<int> _shownEntries;

    /// <param name="trail">A trail with at least one change.</param>
    public KeyDisagreement(FailureScene scene, KeyTrail trail)
    {
        _scene = scene;
        _trail = trail;
        _running = [.. scene.Fields.Nodes.Where(scene.IsUp)];
        var held = trail.Entries.Where(entry => _running.Exists(node => scene.StateOf(node).Has(entry)));
        _shownEntries = [.. held.DefaultIfEmpty(trail.Changes[^1].Entry).Take(KeyTrail.EntriesPerRowMax)];
    }

    /// <summary>Returns the row; null if all servers hold the same.</summary>
    public Evidence? Row()
    {
        var clauses = ClausePerValue([.. ServersToCompare().Select(_scene.StateOf)]);
        if (clauses.Count < 2)
            return null;
        string subject = $"{string.Join(" and ", _shownEntries.Select(_scene.Fields.NameOf))} {(_shownEntries.Count == 1 ? "is" : "are")}";
        return new Evidence($"{subject} {string.Join("; ", clauses.Take(ValuesMax))}", _scene.FocusEvent)
        {
            Node = "",
            Source = null,
            Paths = _trail.Entries,
            Origin = EvidenceOrigin.TestedLab,
            // The result of a write is often wrong although all servers are right, so their values say less about it.
            Relevance = _scene.Operation!.IsWrite ? Relevance.Aside : Relevance.Background,
        };
    }

    // The running nodes of the groups that have these tables, which clients don't. The server that answered comes first.
    // Any other is left out if its state machine has restarted, and has not changed the key since.
    private IEnumerable<string> ServersToCompare()
    {
        string first = _trail.AnswererOrLastWriter;
        var changes = _trail.Changes.Where(change => _shownEntries.Contains(change.Entry));
        var groups = changes.Select(change => TracedEvents.GroupOf(change.Node)).ToHashSet();
        if (_shownEntries.Select(_scene.Fields.FieldOf).Any(_scene.StateOf(first).Has))
            groups.Add(TracedEvents.GroupOf(first));
        return _running.Where(node => groups.Contains(TracedEvents.GroupOf(node)))
            .Where(node => node == first || !IsCatchingUp(node))
            .OrderBy(node => node != first);

        bool IsCatchingUp(string node) => _trail.Changes.FindLast(change => change.Node == node) is { IsRestartOfMachine: true };
    }

    // For example: "7 on servers 0 and 2". If two values differ only in a part that their short text hides, their clauses name it.
    private List<string> ClausePerValue(List<NodeState> states)
    {
        var holders = states.GroupBy(state => states.First(first => AreEqual(first, state))).ToList();
        return holders.ConvertAll(equal =>
        {
            var twin = holders.Find(other => other != equal && LookAlike(other.Key, equal.Key));
            string part = twin is null ? "" : $" ({HiddenPart(equal.Key, twin.Key)})";
            return $"{Values(equal.Key)}{part} on {_scene.Words.Names(equal.Select(state => state.Node))}";
        });
    }

    private bool AreEqual(NodeState state, NodeState other) => LookAlike(state, other) && !Differences(state, other).Any();

    private bool LookAlike(NodeState state, NodeState other) => Values(state) == Values(other);

    private IEnumerable<int> Differences(NodeState state, NodeState other) =>
        _shownEntries.SelectMany(entry => state.Differences(entry, other));

    private string Values(NodeState state) =>
        _shownEntries.Exists(state.Has) ? string.Join(" and ", _shownEntries.Select(entry => state.Describe(entry))) : "absent";

    private string HiddenPart(NodeState state, NodeState twin)
    {
        int path = Differences(state, twin).Min();
        return $"{_scene.Fields.NameOf(path)} is {state.DescribeBeside(path, twin)}";
    }
}
