namespace Labs.Testing;

/// <summary>Shows a student, after a client got a wrong result, that the servers hold different values for the key.</summary>
/// <remarks>
/// <para>The row reads, for example, <c>_table["k"] is absent on server 0; "a" on servers 1 and 2</c>. It is built in three steps:</para>
/// <para>1. <see cref="ShownEntries"/> picks the places that store the key. Such an <i>entry</i>, here <c>_table["k"]</c>, is identified by
/// an <c>int</c> that is the same on all nodes.</para>
/// <para>2. <see cref="ServersToCompare"/> picks the servers that ought to agree.</para>
/// <para>3. <see cref="ClausePerValue"/> groups them by their values at <see cref="FailureScene.FocusEvent"/>, usually the wrong
/// reply.</para>
/// <para>Correct servers also differ for a while, so the row is never marked as the cause. Run <c>KeyFactTests</c> after a change.</para>
/// </remarks>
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
            // A write often returns a wrong result although all servers hold correct data, so only a verbose report shows the row for a
            // write. Operation is not null, because this class is used only when an operation's result is wrong.
            Relevance = scene.Operation!.IsWrite ? Relevance.Aside : Relevance.Background,
        };
    }

    private bool IsOnRunningNode(int entry) => _running.Exists(node => scene.StateOf(node).Has(entry));

    // Lists the running servers of the groups that store the key, which excludes clients. The server that answered comes first, or else the
    // last to change the key.
    private IEnumerable<string> ServersToCompare()
    {
        string first = trail.ReplierOrLastWriter;
        var changes = trail.Changes.Where(change => ShownEntries.Contains(change.Entry));
        var groups = changes.Select(change => TracedEvents.GroupOf(change.Node)).ToHashSet();
        // In a sharded store, the server that answered may be in a group that never got the key. Its "absent" is worth showing, so include
        // that group if the server at least has the collection, such as _table.
        if (ShownEntries.Select(scene.Fields.FieldOf).Any(scene.StateOf(first).Has))
            groups.Add(TracedEvents.GroupOf(first));
        return _running.Where(node => groups.Contains(TracedEvents.GroupOf(node)))
            .Where(node => node == first || !IsCatchingUp(node))
            .OrderBy(node => node != first);

        // A replicated state machine restarts empty, and then replays its log. Until the replay restores the key, its absence is normal.
        bool IsCatchingUp(string node) => trail.Changes.FindLast(change => change.Node == node) is { IsRestartOfMachine: true };
    }

    // Returns a clause for each distinct value, such as "7 on servers 0 and 2". Long values are abbreviated, so two different values can
    // print alike. Their clauses then also name a part in which they differ.
    private List<string> ClausePerValue(List<NodeState> states)
    {
        // Each group's Key is the first state with that value. The printed text can't serve as the key, because it is abbreviated.
        var statesByValue = states.GroupBy(state => states.First(candidate => AreEqual(candidate, state))).ToList();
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
        // The states are unequal, so there is a difference. Any would do, and Min just picks one deterministically.
        int path = Differences(state, lookAlike).Min();
        return $"{scene.Fields.NameOf(path)} is {state.DescribeBeside(path, lookAlike)}";
    }
}
