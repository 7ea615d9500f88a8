namespace Labs.Testing;

/// <summary>Writes the values that a turn has read, such as <c>reads _term = 3; _match[1] = 5</c>.</summary>
internal sealed class ReadText(FieldHistory fields)
{
    private const int MembersMax = 5;

    // The same member of all servers fits, but not that of all entries of a log.
    private const int AlikeMax = 7;

    /// <summary>Returns the first reads, and their paths.</summary>
    public (string Text, List<int> Paths) Of(IReadOnlyList<FieldRead> reads)
    {
        var whole = reads.Where(read => read.State.Describe(read.Path) != read.State.TextOf(read.Path)).Select(read => read.Path).ToList();
        var needed = reads.Where(read => !fields.IsItem(read.Path) || !whole.Contains(fields.Paths[read.Path].Parent));
        var members = needed.GroupBy(ListOf).Take(MembersMax);
        var shown = members.SelectMany(alike => alike.Take(AlikeMax).OrderBy(read => read.Path)).ToList();
        var texts = shown.Select(TextOf);
        return ($"reads {string.Join("; ", texts)}", shown.ConvertAll(read => read.Path));
    }

    private string TextOf(FieldRead read) => read.State.IsMember(read.Path)
        ? $"{read.State.DescribeItem(read.Path)} in {fields.NameOf(fields.Paths[read.Path].Parent)}"
        : $"{fields.NameOf(read.Path)} = {read.State.Describe(read.Path)}";

    // Numbers in the same member of several items are shown together.
    private string ListOf(FieldRead read)
    {
        bool isInOneItem = fields.AncestryOf(read.Path).Count(fields.IsItem) == 1;
        return isInOneItem && FieldChange.NumberIn(read.State, read.Path) is not null ? fields.ShapeOf(read.Path) : $"{read.Path}";
    }
}
