namespace Labs.Testing;

/// <summary>Chooses the nodes that get a column in the picture.</summary>
internal static class NodeColumns
{
    private const int ReadableMax = 10;
    private const int OpeningMax = 6;

    /// <summary>Returns the servers and then the clients, without those that a later group has replaced.</summary>
    public static string[] Of(RunIndex index) =>
        [.. index.Nodes.Where(node => !IsReplaced(index, node)).OrderBy(node => node.StartsWith("client", StringComparison.Ordinal))];

    /// <summary>Returns the nodes that the picture shows at first. Of many, they are those of the failure, and their first group.</summary>
    public static IEnumerable<string> AtOpening(Diagnosis diagnosis)
    {
        var scene = diagnosis.Scene;
        string[] all = Of(scene.Index);
        if (all.Length <= ReadableMax)
            return all;
        var named = diagnosis.Evidence.Select(evidence => evidence.Node).Where(node => node.Length > 0);
        string[] involved = [.. scene.Nodes.Take(OpeningMax / 2), .. named, .. scene.Nodes];
        var groups = involved.DefaultIfEmpty(all[0]).Select(TracedEvents.GroupOf).Except(["client"]).Take(1);
        var neighbors = groups.SelectMany(group => all.Where(node => TracedEvents.GroupOf(node) == group));
        return involved.Concat(neighbors).Intersect(all).Take(OpeningMax);
    }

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
