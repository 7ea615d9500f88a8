namespace Labs.Checking;

/// <summary>Finds the append that a wrong value lacks, or contains too often.</summary>
/// <remarks>The text of one append may also occur within others, as "a" does in "ab". So an append need not occur exactly once.</remarks>
/// <param name="start">The key's value before the appends.</param>
/// <param name="appends">The appends, in their legal order.</param>
internal sealed class MissedAppend(string start, IReadOnlyList<Operation> appends)
{
    private readonly string _right = start + string.Concat(appends.Select(append => append.Value));

    /// <summary>Returns the append that best explains a value that was read; null if each of them occurs as often as it should.</summary>
    public Operation? In(string read) => OnlyDifferenceIn(read) ?? FirstMiscountedIn(read);

    // Finds an append that gives exactly this value if it is left out, or done twice in a row.
    private Operation? OnlyDifferenceIn(string read)
    {
        int begin = start.Length;
        foreach (var append in appends)
        {
            int length = append.Value?.Length ?? 0;
            int end = begin + length;
            if (length > 0 && (IsJoinedFrom(read, begin, end) || IsJoinedFrom(read, end, begin))) return append;
            begin = end;
        }

        return null;
    }

    // Whether a value consists of the right one up to a place, followed by the right one from another place.
    private bool IsJoinedFrom(string read, int upTo, int from) => read.Length == upTo + _right.Length - from
        && read.AsSpan().StartsWith(_right.AsSpan(0, upTo)) && read.AsSpan().EndsWith(_right.AsSpan(from));

    private Operation? FirstMiscountedIn(string read)
    {
        var miscounted = appends.Where(append => read.AsSpan().Count(append.Value) != _right.AsSpan().Count(append.Value)).ToList();
        // A missing "ab" also lowers the count of "a".
        return miscounted.Find(append => !miscounted.Exists(other => IsPartOf(append.Value!, other.Value!)));
    }

    private static bool IsPartOf(string part, string whole) => part.Length < whole.Length && whole.Contains(part, StringComparison.Ordinal);
}
