namespace Labs.Grader.Tests;

/// <summary>One thing that a program can depend on, such as a member of a type or a flag of a command.</summary>
/// <param name="Group">What it belongs to, such as <c>command grade</c>.</param>
/// <param name="Name">The thing itself; empty for the group's own existence.</param>
internal readonly record struct SurfaceItem(string Group, string Name)
{
    private const string Indent = "  ";

    /// <summary>Whether it is a member that code must implement or set. A new one would break existing code.</summary>
    public bool IsDemand => Name.Split(' ') is not ["is", ..] and var words && (words.Contains("abstract") || words.Contains("required"));

    /// <summary>Whether it is about a type as a whole: its existence, its kind, a base type, or what it demands.</summary>
    public bool IsOfWholeType => Name.Split(' ')[0] is "" or "is" || IsDemand;

    /// <summary>Reads a listing: each group is a line, with its items indented below it.</summary>
    public static IEnumerable<SurfaceItem> Parse(string listing)
    {
        string group = "";
        foreach (string line in listing.ReplaceLineEndings("\n").Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            bool isItem = line.StartsWith(Indent, StringComparison.Ordinal);
            if (!isItem) group = line;
            yield return new SurfaceItem(group, isItem ? line[Indent.Length..] : "");
        }
    }

    /// <summary>Writes a sorted listing.</summary>
    public static string List(IEnumerable<SurfaceItem> items) => string.Concat(items
        .GroupBy(item => item.Group, item => item.Name)
        .OrderBy(group => group.Key, StringComparer.Ordinal)
        .SelectMany(group => group.Except([""]).Order(StringComparer.Ordinal).Select(name => Indent + name).Prepend(group.Key))
        .Select(line => line + "\n"));

    /// <summary>Returns a group with its items.</summary>
    public static IEnumerable<SurfaceItem> Of(string group, IEnumerable<string> names) =>
        names.Prepend("").Select(name => new SurfaceItem(group, name));
}
