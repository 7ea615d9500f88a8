namespace Labs.Testing;

/// <summary>Formats the field values that a node's code has read as one short line of a failure report, such as <c>reads _term = 3;
/// _match[1] = 5</c>.</summary>
/// <remarks>Only a few reads fit. Related numbers, such as <c>_match[0]</c> and <c>_match[1]</c>, form a group that counts as one read, so
/// that they appear side by side and don't crowd out the other fields. A read names its value by a <i>path</i>, a number that identifies a
/// field or anything nested in it.</remarks>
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
        // Don't repeat an item that is already visible in its collection. For a collection, TextOf gives only the number of items. Describe
        // lists the items if they fit, and otherwise equals TextOf. So the items are visible if the two texts differ.
        var shownInFull = reads.Where(read => read.State.Describe(read.Path) != read.State.TextOf(read.Path))
            .Select(read => read.Path).ToList();
        var needed = reads.Where(read => !fields.IsItem(read.Path) || !shownInFull.Contains(fields.Paths[read.Path].Parent));
        var groups = needed.GroupBy(GroupKeyOf).Take(GroupsMax);
        var shown = groups.SelectMany(group => group.Take(ReadsPerGroupMax).OrderBy(read => read.Path)).ToList();
        var texts = shown.Select(FormatRead);
        return ($"reads {string.Join("; ", texts)}", shown.ConvertAll(read => read.Path));
    }

    // An element of a set (IsSetElement) has no value of its own, and is written as "3 in _voters".
    private string FormatRead(FieldRead read) => read.State.IsSetElement(read.Path)
        ? $"{read.State.DescribeItem(read.Path)} in {fields.NameOf(fields.Paths[read.Path].Parent)}"
        : $"{fields.NameOf(read.Path)} = {read.State.Describe(read.Path)}";

    // Numbers in a collection are grouped by their shape, which is their path without the index. A number in nested collections, and any
    // other read, is a group of its own.
    private string GroupKeyOf(FieldRead read)
    {
        bool isInOneItem = fields.AncestryOf(read.Path).Count(fields.IsItem) == 1;
        return isInOneItem && FieldChange.NumberIn(read.State, read.Path) is not null ? fields.ShapeOf(read.Path) : $"{read.Path}";
    }
}
