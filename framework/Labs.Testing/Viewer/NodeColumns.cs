namespace Labs.Testing;

/// <summary>Chooses the nodes that get a column in the picture.</summary>
internal static class NodeColumns
{
    /// <summary>Returns the servers and then the clients, without those that a later group has replaced.</summary>
    public static string[] Of(RunIndex index) =>
        [.. index.Nodes.Where(node => !IsReplaced(index, node)).OrderBy(node => node.StartsWith("client", StringComparison.Ordinal))];

    /// <summary>Whether a node is cut off from at least half of its group, or of all nodes. Only then is its column tinted, because
    /// one isolated node would otherwise tint all columns.</summary>
    public static bool IsCutOff(RunIndex index, NodeCondition condition)
    {
        string group = TracedEvents.GroupOf(condition.Since.Node);
        int size = index.Nodes.Count(node => TracedEvents.GroupOf(node) == group);
        int lost = condition.CutOff.Count(node => TracedEvents.GroupOf(node) == group);
        return lost * 2 >= size || condition.CutOff.Count * 2 >= index.Nodes.Count;
    }

    // Whether a node was shut down for good before the next group of the same kind began, such as 'group2' after 'group'.
    private static bool IsReplaced(RunIndex index, string node)
    {
        var end = index.ConditionsOf(node).Reverse().TakeWhile(condition => condition.IsDown).LastOrDefault();
        var (name, number) = Generation(node);
        return end is not null && index.Nodes.Any(other =>
            Generation(other) is var next && next.Name == name && next.Number > number
            && index.ConditionsOf(other)[0].Since.Id > end.Since.Id);
    }

    private static (string Name, int Number) Generation(string node)
    {
        string group = TracedEvents.GroupOf(node);
        string name = string.Concat(group.TakeWhile(char.IsAsciiLetterLower));
        return group[name.Length..].All(char.IsAsciiDigit) && int.TryParse($"0{group[name.Length..]}", null, out int number)
            ? (name, number)
            : (group, 0);
    }
}
