namespace Labs.Testing;

/// <summary>Formats the field values that a node's code has read as one short line of a failure report, such as <c>reads _term = 3;
/// _match[1] = 5</c>.</summary>
/// <remarks>Only a few reads fit. Related numbers, such as <c>_match[0]</c> and <c>_match[1]</c>, form a group that counts as one read, so
/// that they appear side by side and don't crowd out the other fields.</remarks>
internal sealed class ReadText(FieldHistory fields)
{
    private const int GroupsMax = 5;

    // Enough for one number for each server, but not for each entry of a log.
    private const int ReadsPerGroupMax = 7;

    /// <summary>Formats as many of the reads as fit, and returns the text and the <see cref="FieldHistory">paths</see> that it
    /// shows.</summary>
    /// <param name="reads">The reads, the most important first.</param>
    public (string Text, List<int> Paths) Format(IReadOnlyList<FieldRead> reads)
    {
        // Describe lists a collection's items if they fit, and otherwise equals TextOf, which gives only their number. Don't repeat an item
        // that is already visible in its collection.
        var shownInFull = reads.Where(read => read.State.Describe(read.Path) != read.State.TextOf(read.Path))
            .Select(read => read.Path).ToList();
        var needed = reads.Where(read => !fields.IsItem(read.Path) || !shownInFull.Contains(fields.Paths[read.Path].Parent));
        var groups = needed.GroupBy(ListOf).Take(GroupsMax);
        var shown = groups.SelectMany(group => group.Take(ReadsPerGroupMax).OrderBy(read => read.Path)).ToList();
        var texts = shown.Select(TextOf);
        return ($"reads {string.Join("; ", texts)}", shown.ConvertAll(read => read.Path));
    }

    // An element of a set (IsSetElement) has no value of its own, and is written as "3 in _voters".
    private string TextOf(FieldRead read) => read.State.IsSetElement(read.Path)
        ? $"{read.State.DescribeItem(read.Path)} in {fields.NameOf(fields.Paths[read.Path].Parent)}"
        : $"{fields.NameOf(read.Path)} = {read.State.Describe(read.Path)}";

    // Returns the key by which reads are grouped. Numbers in a collection, unless it is nested in another collection, are grouped by their
    // shape, which is their path without the index. Any other read is a group of its own.
    private string ListOf(FieldRead read)
    {
        bool isInOneItem = fields.AncestryOf(read.Path).Count(fields.IsItem) == 1;
        return isInOneItem && FieldChange.NumberIn(read.State, read.Path) is not null ? fields.ShapeOf(read.Path) : $"{read.Path}";
    }
}
