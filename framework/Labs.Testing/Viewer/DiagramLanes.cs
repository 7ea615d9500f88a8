namespace Labs.Testing;

/// <summary>Chooses which nodes get a column (a vertical lane) in the space-time diagram of a run, so that a run with many nodes stays
/// readable.</summary>
/// <remarks>A node's <i>group</i> is the first half of its address, such as <c>raft</c> in <c>raft/2</c>. A node's history is a list of
/// <i>conditions</i> (up, down, cut off, and so on), each of which lasts from its event <c>Since</c> until the next condition.</remarks>
internal static class DiagramLanes
{
    // With up to ShowAllMax nodes, the page opens with all of them. With more, it opens with a selection of at most SelectionMax.
    private const int ShowAllMax = 10;
    private const int SelectionMax = 6;

    /// <summary>Returns all nodes that can have a column, with the clients last. Nodes that a later group has replaced are left
    /// out.</summary>
    public static string[] AllNodes(RunIndex index) =>
        [.. index.Nodes.Where(node => !IsReplaced(index, node)).OrderBy(node => node.StartsWith("client", StringComparison.Ordinal))];

    /// <summary>Returns the nodes that are visible when the page opens.</summary>
    /// <remarks>If there are too many to show all, the nodes involved in the failure come first, and the rest of the first involved
    /// server's group fills any remaining places.</remarks>
    /// <param name="diagnosis">The failure's explanation. Its <c>Evidence</c> is the facts for the report, the most relevant first.</param>
    public static IEnumerable<string> InitialNodes(Diagnosis diagnosis)
    {
        var scene = diagnosis.Scene;
        string[] all = AllNodes(scene.Index);
        if (all.Length <= ShowAllMax)
            return all;
        // A fact about several nodes has an empty Node.
        var inEvidence = diagnosis.Evidence.Select(evidence => evidence.Node).Where(node => node.Length > 0);
        var accused = scene.Index.Operations.Where(operation => operation.IsWrong).Select(operation => operation.Begin.Node);
        // scene.Nodes lists the nodes that took part in the failure, the most important first. They get only half of the places at first,
        // to leave room for the others. Intersect removes the duplicates below, and keeps this order.
        string[] involved = [.. scene.Nodes.Take(SelectionMax / 2), .. accused, .. inEvidence, .. scene.Nodes];
        var firstServerGroup = involved.DefaultIfEmpty(all[0]).Select(TracedEvents.GroupOf).Except(["client"]).Take(1);
        var groupMembers = firstServerGroup.SelectMany(group => all.Where(node => TracedEvents.GroupOf(node) == group));
        return involved.Concat(groupMembers).Intersect(all).Take(SelectionMax);
    }

    /// <summary>Whether a node is cut off from at least half of its group or half of all nodes, so that its column should be
    /// tinted.</summary>
    /// <remarks>Every node is cut off from an isolated node, so tinting for any cut link would tint all columns.</remarks>
    public static bool IsCutOff(RunIndex index, NodeCondition condition)
    {
        string group = TracedEvents.GroupOf(condition.Since.Node);
        int groupSize = index.Nodes.Count(node => TracedEvents.GroupOf(node) == group);
        int cutOffInGroup = condition.CutOffFrom.Count(node => TracedEvents.GroupOf(node) == group);
        return cutOffInGroup * 2 >= groupSize || condition.CutOffFrom.Count * 2 >= index.Nodes.Count;
    }

    // Whether a node was shut down for good before a later generation of its group began, such as "group2" after "group". Events' Ids
    // grow with time.
    private static bool IsReplaced(RunIndex index, string node)
    {
        var finalShutdown = index.ConditionsOf(node).Reverse().TakeWhile(condition => condition.IsDown).LastOrDefault();
        var (name, number) = Generation(node);
        return finalShutdown is not null && index.Nodes.Any(other =>
            Generation(other) is var next && next.Name == name && next.Number > number
            && index.ConditionsOf(other)[0].Since.Id > finalShutdown.Since.Id);
    }

    // Splits the node's group into lowercase letters and a number: "group2" gives ("group", 2), and "group" gives ("group", 0). A name of
    // any other form, such as "group-2", stays whole, so those groups never replace each other.
    private static (string Name, int Number) Generation(string node)
    {
        string group = TracedEvents.GroupOf(node);
        string name = string.Concat(group.TakeWhile(char.IsAsciiLetterLower));
        return group[name.Length..].All(char.IsAsciiDigit) && int.TryParse($"0{group[name.Length..]}", null, out int number)
            ? (name, number)
            : (group, 0);
    }
}
