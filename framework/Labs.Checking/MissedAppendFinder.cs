namespace Labs.Checking;

/// <summary>Guesses which append was lost or duplicated when a read returned a wrong value, so that a report can point to it.</summary>
/// <remarks>For example, after appends of "a", "b" and "c", a read of "ac" points to "b", and a read of "aabc" points to "a". It is not
/// enough to look for an append that doesn't occur exactly once, because one append's text may occur within another's, as "a" does in "ab".
/// So the value is compared with the expected one: first by position, and then by counting occurrences.</remarks>
/// <param name="start">The key's value before the appends.</param>
/// <param name="appends">The appends, in their legal order.</param>
internal sealed class MissedAppendFinder(string start, IReadOnlyList<Operation> appends)
{
    private readonly string _expected = start + string.Concat(appends.Select(append => append.Value));

    /// <summary>Returns the append that best explains a value that was read, or null if each occurs as often as it should.</summary>
    public Operation? FindIn(string read) => FindSingleDroppedOrDoubled(read) ?? FindFirstMiscounted(read);

    // Finds an append that accounts for the whole difference: leaving it out, or applying it twice in a row, gives exactly the value read.
    private Operation? FindSingleDroppedOrDoubled(string read)
    {
        int begin = start.Length;
        foreach (var append in appends)
        {
            int length = append.Value?.Length ?? 0;
            int end = begin + length;
            // The append is _expected[begin..end]. The first splice leaves that range out, and the second repeats it.
            if (length > 0 && (IsSplice(read, begin, end) || IsSplice(read, end, begin))) return append;
            begin = end;
        }

        return null;
    }

    // Whether read equals _expected[..prefixEnd] + _expected[suffixStart..].
    private bool IsSplice(string read, int prefixEnd, int suffixStart) =>
        read.Length == prefixEnd + _expected.Length - suffixStart
        && read.AsSpan().StartsWith(_expected.AsSpan(0, prefixEnd)) && read.AsSpan().EndsWith(_expected.AsSpan(suffixStart));

    // The fallback for any other difference: finds an append whose text occurs more or less often than in the expected value.
    private Operation? FindFirstMiscounted(string read)
    {
        var miscounted = appends.Where(append => read.AsSpan().Count(append.Value) != _expected.AsSpan().Count(append.Value)).ToList();
        // A missing "ab" also lowers the count of "a", so skip an append whose text is part of another miscounted append.
        return miscounted.Find(append => !miscounted.Exists(other => IsProperSubstring(append.Value!, other.Value!)));
    }

    private static bool IsProperSubstring(string part, string whole) =>
        part.Length < whole.Length && whole.Contains(part, StringComparison.Ordinal);
}
