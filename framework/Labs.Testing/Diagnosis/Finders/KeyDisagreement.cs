namespace Labs.Testing;

/// <summary>Tells which value each server has for the failure's key: <c>_table["k"] is absent on server 0; "a" on server 1</c>.</summary>
/// <param name="trail">A trail with at least one change.</param>
internal sealed class KeyDisagreement(FailureScene scene, KeyTrail trail)
{
    private const int ValuesMax = 3;

    private readonly List<string> _running = [.. scene.Fields.Nodes.Where(scene.IsUp)];

    // The first entries that a running node holds, or else the one that has changed last.
    private List<int> ShownEntries => field ??=
        [.. trail.Entries.Where(IsHeld).DefaultIfEmpty(trail.Changes[^1].Entry).Take(KeyTrail.EntriesPerRowMax)];

    /// <summary>Returns the row; null if all servers hold the same.</summary>
    public Evidence? Row()
    {
        var clauses = ClausePerValue([.. ServersToCompare().Select(scene.StateOf)]);
        if (clauses.Count < 2)
            return null;
        string subject = $"{string.Join(" and ", ShownEntries.Select(scene.Fields.NameOf))} {(ShownEntries.Count == 1 ? "is" : "are")}";
        return new Evidence($"{subject} {string.Join("; ", clauses.Take(ValuesMax))}", scene.FocusEvent)
        {
            Node = "",
            Source = null,
            Paths = trail.Entries,
            Origin = EvidenceOrigin.TestedLab,
            // The result of a write is often wrong although all servers are right, so their values say less about it.
            Relevance = scene.Operation!.IsWrite ? Relevance.Aside : Relevance.Background,
        };
    }

    private bool IsHeld(int entry) => _running.Exists(node => scene.StateOf(node).Has(entry));

    // The running nodes of the groups that have these tables, which clients don't. The server that answered comes first.
    // Any other is left out if its state machine has restarted, and has not changed the key since.
    private IEnumerable<string> ServersToCompare()
    {
        string first = trail.AnswererOrLastWriter;
        var changes = trail.Changes.Where(change => ShownEntries.Contains(change.Entry));
        var groups = changes.Select(change => TracedEvents.GroupOf(change.Node)).ToHashSet();
        if (ShownEntries.Select(scene.Fields.FieldOf).Any(scene.StateOf(first).Has))
            groups.Add(TracedEvents.GroupOf(first));
        return _running.Where(node => groups.Contains(TracedEvents.GroupOf(node)))
            .Where(node => node == first || !IsCatchingUp(node))
            .OrderBy(node => node != first);

        bool IsCatchingUp(string node) => trail.Changes.FindLast(change => change.Node == node) is { IsRestartOfMachine: true };
    }

    // For example: "7 on servers 0 and 2". If two values differ only in a part that their short text hides, their clauses name it.
    private List<string> ClausePerValue(List<NodeState> states)
    {
        var holders = states.GroupBy(state => states.First(first => AreEqual(first, state))).ToList();
        return holders.ConvertAll(equal =>
        {
            var twin = holders.Find(other => other != equal && LookAlike(other.Key, equal.Key));
            string part = twin is null ? "" : $" ({HiddenPart(equal.Key, twin.Key)})";
            return $"{Values(equal.Key)}{part} on {scene.Words.Names(equal.Select(state => state.Node))}";
        });
    }

    private bool AreEqual(NodeState state, NodeState other) => LookAlike(state, other) && !Differences(state, other).Any();

    private bool LookAlike(NodeState state, NodeState other) => Values(state) == Values(other);

    private IEnumerable<int> Differences(NodeState state, NodeState other) =>
        ShownEntries.SelectMany(entry => state.Differences(entry, other));

    private string Values(NodeState state) =>
        ShownEntries.Exists(state.Has) ? string.Join(" and ", ShownEntries.Select(entry => state.Describe(entry))) : "absent";

    private string HiddenPart(NodeState state, NodeState twin)
    {
        int path = Differences(state, twin).Min();
        return $"{scene.Fields.NameOf(path)} is {state.DescribeBeside(path, twin)}";
    }
}
