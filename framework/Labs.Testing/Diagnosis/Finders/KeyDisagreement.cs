namespace Labs.Testing;

/// <summary>Builds the row of a failure report that shows how the servers disagree about the key of a wrong result, such as <c>_table["k"]
/// is absent on server 0; "a" on server 1</c>.</summary>
/// <remarks>An <i>entry</i> is the key's item in one of the student's collections, identified by its <see cref="FieldHistory"/> path, an
/// <c>int</c> that is the same on all nodes. The servers are compared at <see cref="FailureScene.FocusEvent"/>, which is usually the wrong
/// reply. <c>scene.StateOf</c> and <c>scene.IsUp</c> refer to that moment.</remarks>
/// <param name="trail">The history of the key's entries. It must contain at least one change.</param>
internal sealed class KeyDisagreement(FailureScene scene, KeyTrail trail)
{
    private const int ValuesMax = 3;

    private readonly List<string> _running = [.. scene.Fields.Nodes.Where(scene.IsUp)];

    // The first few entries that exist on some running node. If there is none, the entry that changed last.
    private List<int> ShownEntries => field ??=
        [.. trail.Entries.Where(IsOnRunningNode).DefaultIfEmpty(trail.Changes[^1].Entry).Take(KeyTrail.EntriesPerRowMax)];

    /// <summary>Returns the row; null if all compared servers hold the same value.</summary>
    public Evidence? Row()
    {
        var clauses = ClausePerValue([.. ServersToCompare().Select(scene.StateOf)]);
        if (clauses.Count < 2)
            return null;
        string subject = $"{string.Join(" and ", ShownEntries.Select(scene.Fields.NameOf))} {(ShownEntries.Count == 1 ? "is" : "are")}";
        return new Evidence($"{subject} {string.Join("; ", clauses.Take(ValuesMax))}", scene.FocusEvent)
        {
            // The row is about several nodes, so clear the node and the line that it would take from the event.
            Node = "",
            Source = null,
            // Tells the run's diagram which fields the row is about.
            FieldPaths = trail.Entries,
            Origin = EvidenceOrigin.TestedLab,
            // A write often returns a wrong result although all servers hold correct data. So for a write, the row is an Aside, which only
            // a verbose report shows.
            Relevance = scene.Operation!.IsWrite ? Relevance.Aside : Relevance.Background,
        };
    }

    private bool IsOnRunningNode(int entry) => _running.Exists(node => scene.StateOf(node).Has(entry));

    // Lists the running servers of the groups that store the key, which excludes clients. The server that answered comes first, or else the
    // last to change the key. A replicated state machine restarts empty, so any other server is left out if the key's last change there was
    // such a restart: the server is merely catching up.
    private IEnumerable<string> ServersToCompare()
    {
        string first = trail.ReplierOrLastWriter;
        var changes = trail.Changes.Where(change => ShownEntries.Contains(change.Entry));
        var groups = changes.Select(change => TracedEvents.GroupOf(change.Node)).ToHashSet();
        // The first server's group may never have had the key. It still counts if the server has a collection in which the key would be.
        if (ShownEntries.Select(scene.Fields.FieldOf).Any(scene.StateOf(first).Has))
            groups.Add(TracedEvents.GroupOf(first));
        return _running.Where(node => groups.Contains(TracedEvents.GroupOf(node)))
            .Where(node => node == first || !IsCatchingUp(node))
            .OrderBy(node => node != first);

        bool IsCatchingUp(string node) => trail.Changes.FindLast(change => change.Node == node) is { IsRestartOfMachine: true };
    }

    // Returns a clause for each distinct value, such as "7 on servers 0 and 2". Long values are abbreviated, so two different values can
    // print alike. Their clauses then also name a part in which they differ.
    private List<string> ClausePerValue(List<NodeState> states)
    {
        var statesByValue = states.GroupBy(state => states.First(first => AreEqual(first, state))).ToList();
        return statesByValue.ConvertAll(equal =>
        {
            var lookAlike = statesByValue.Find(other => other != equal && LookAlike(other.Key, equal.Key));
            string part = lookAlike is null ? "" : $" ({DescribeHiddenDifference(equal.Key, lookAlike.Key)})";
            return $"{Values(equal.Key)}{part} on {scene.Formatter.NameNodes(equal.Select(state => state.Node))}";
        });
    }

    private bool AreEqual(NodeState state, NodeState other) => LookAlike(state, other) && !Differences(state, other).Any();

    private bool LookAlike(NodeState state, NodeState other) => Values(state) == Values(other);

    // The innermost paths in the shown entries whose values differ. Times and durations are ignored.
    private IEnumerable<int> Differences(NodeState state, NodeState other) =>
        ShownEntries.SelectMany(entry => state.Differences(entry, other));

    private string Values(NodeState state) =>
        ShownEntries.Exists(state.Has) ? string.Join(" and ", ShownEntries.Select(entry => state.Describe(entry))) : "absent";

    // DescribeBeside abbreviates a value so that the part in which it differs from the other state stays visible.
    private string DescribeHiddenDifference(NodeState state, NodeState lookAlike)
    {
        int path = Differences(state, lookAlike).Min();
        return $"{scene.Fields.NameOf(path)} is {state.DescribeBeside(path, lookAlike)}";
    }
}
