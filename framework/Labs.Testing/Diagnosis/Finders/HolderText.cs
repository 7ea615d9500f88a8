namespace Labs.Testing;

/// <summary>Says which nodes hold which values in some entries. Nodes share a clause only if all parts of their values are equal.</summary>
/// <param name="entries">The paths of the entries.</param>
internal sealed class HolderText(FailureScene scene, List<int> entries)
{
    /// <summary>Returns a clause for each different value, such as <c>7 on servers 0 and 2</c>, in the order of the nodes.</summary>
    public List<string> Clauses(IEnumerable<string> nodes)
    {
        List<NodeState> states = [.. nodes.Select(scene.StateOf)];
        var holders = states.GroupBy(state => states.First(first => AreEqual(first, state))).ToList();
        return holders.ConvertAll(equal =>
        {
            var twin = holders.Find(other => other != equal && LookAlike(other.Key, equal.Key));
            string part = twin is null ? "" : $" ({Part(equal.Key, twin.Key)})";
            return $"{Values(equal.Key)}{part} on {scene.Words.Names(equal.Select(state => state.Node))}";
        });
    }

    private bool AreEqual(NodeState one, NodeState other) => LookAlike(one, other) && DifferenceOf(one, other) is null;

    private bool LookAlike(NodeState one, NodeState other) => Values(one) == Values(other);

    private int? DifferenceOf(NodeState one, NodeState other) =>
        entries.SelectMany(entry => one.Differences(entry, other)).Min(path => (int?)path);

    private string Values(NodeState state) =>
        entries.Exists(state.Has) ? string.Join(" and ", entries.Select(entry => state.Describe(entry))) : "absent";

    // Tells the first part that the short text hides.
    private string Part(NodeState state, NodeState twin)
    {
        int path = DifferenceOf(state, twin)!.Value;
        return $"{scene.Fields.NameOf(path)} is {state.DescribeBeside(path, twin)}";
    }
}
