namespace Labs.Testing;

/// <summary>Writes the values that a turn has read, such as <c>reads _term = 3; _match[1, 2] = 5, 0</c>.</summary>
internal sealed class ReadText(FieldHistory fields)
{
    private const int LengthMax = 130;

    // The same member of all servers fits, but not that of all entries of a log.
    private const int AlikeMax = 7;

    /// <summary>Returns as many of the first reads as fit into about two rows, and their paths.</summary>
    public (string Text, List<int> Paths) Of(IReadOnlyList<FieldRead> reads)
    {
        List<string> texts = [];
        List<int> paths = [];
        var whole = reads.Where(read => read.State.Describe(read.Path) != read.State.TextOf(read.Path)).Select(read => read.Path).ToList();
        var needed = reads.Where(read => !fields.IsItem(read.Path) || !whole.Contains(fields.Paths[read.Path].Parent));
        foreach (var alike in needed.GroupBy(ListOf))
        {
            var shown = alike.Take(AlikeMax).OrderBy(read => read.Path).ToList();
            string text = Describe(shown);
            if (texts.Count > 0 && texts.Sum(other => other.Length + 2) + text.Length > LengthMax)
                continue;
            texts.Add(text);
            paths.AddRange(shown.Select(read => read.Path));
        }

        return ($"reads {string.Join("; ", texts)}", paths);
    }

    // Numbers in the same member of several items share one text.
    private string ListOf(FieldRead read)
    {
        bool isInOneItem = fields.AncestryOf(read.Path).Count(fields.IsItem) == 1;
        return isInOneItem && FieldChange.NumberIn(read.State, read.Path) is not null ? fields.ShapeOf(read.Path) : $"{read.Path}";
    }

    private string Describe(List<FieldRead> alike)
    {
        string name = fields.NameOf(alike[0].Path);
        string values = string.Join(", ", alike.Select(read => read.State.Describe(read.Path)));
        if (alike.Count == 1)
            return $"{name} = {values}";

        int[] items = [.. alike.Select(read => fields.AncestryOf(read.Path).Single(fields.IsItem))];
        string keys = string.Join(", ", items.Select(item => fields.Paths[item].Name[1..^1]));
        string member = name[fields.NameOf(items[0]).Length..];
        return $"{fields.NameOf(fields.Paths[items[0]].Parent)}[{keys}]{member} = {values}";
    }
}
