namespace Labs.Testing;

/// <summary>Counts how often a value contains the text of each write of one key, to tell whether a write was lost or doubled.</summary>
/// <remarks>A plain substring search would count too many copies, because one write's text can be part of another's, as "1;" is of "11;".
/// So the longer texts are masked first.</remarks>
/// <param name="writes">The key's puts and appends. The event that begins each has the written text in <c>Operation.Value</c>.</param>
internal sealed class KeyWrites(List<TracedOperation> writes)
{
    // Stands in for a masked text. Simply deleting the text could join its neighbors into a false match.
    private const string Mask = "\0";

    private readonly ILookup<string, TracedOperation> _byText = writes.ToLookup(write => write.Begin.Operation!.Value ?? "");

    // A cache: for each text, the other writes' texts that contain it, the longest first.
    private readonly Dictionary<string, List<string>> _longerTexts = [];

    /// <summary>The writes, in the order in which they began.</summary>
    public List<TracedOperation> All => writes;

    /// <summary>Counts the writes of a text that began no later than the event with the given number.</summary>
    /// <remarks>The result is at least 1, because a long trace may have dropped the write's events.</remarks>
    public int TimesWritten(string text, int upToEvent = int.MaxValue) =>
        Math.Max(1, _byText[text].Count(write => write.Begin.Id <= upToEvent));

    /// <summary>Counts the copies of a write's text in a value.</summary>
    public int CountCopies(string text, string value)
    {
        if (!Has(value, text))
            return 0;
        if (!_longerTexts.TryGetValue(text, out var longer))
        {
            var others = _byText.Select(sameText => sameText.Key).Where(other => other != text && Has(other, text));
            _longerTexts[text] = longer = [.. others.OrderByDescending(other => other.Length)];
        }

        return longer.Aggregate(value, (rest, other) => rest.Replace(other, Mask, StringComparison.Ordinal)).AsSpan().Count(text);
    }

    /// <summary>Lists the different texts of the writes that a value contains, in the order of the writes.</summary>
    public List<string> TextsIn(string value) =>
        [.. _byText.Select(sameText => sameText.Key).Where(text => text.Length > 0 && CountCopies(text, value) > 0)];

    private static bool Has(string whole, string part) => whole.Contains(part, StringComparison.Ordinal);
}
