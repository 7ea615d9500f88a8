namespace Labs.Checking.Replicas;

/// <summary>The totals that a correct counter may show when some of its changes are uncertain, such as those whose calls timed
/// out.</summary>
/// <remarks>These are the subset sums of the uncertain changes, plus the sum of the certain ones. For example, a certain +3 with an
/// uncertain +1 and +5 allows 3, 4, 8 and 9. Each uncertain change can double the number of totals, but many totals are equal or adjacent,
/// so they are stored as ranges.</remarks>
public sealed class PossibleTotals
{
    // Inclusive ranges in ascending order, which neither overlap nor touch.
    private readonly List<(long Min, long Max)> _ranges;

    /// <summary>Adds up the changes.</summary>
    /// <param name="certain">The changes that happened.</param>
    /// <param name="uncertain">The changes that may have happened, each once or never.</param>
    public PossibleTotals(IEnumerable<long> certain, IEnumerable<long> uncertain)
    {
        ArgumentNullException.ThrowIfNull(uncertain);
        long sum = certain.Sum();
        _ranges = [(sum, sum)];
        // Each total so far remains possible without the change, and is also possible with the change added.
        foreach (long change in uncertain)
            _ranges = Union(_ranges, [.. _ranges.Select(range => (range.Min + change, range.Max + change))]);
    }

    /// <summary>Whether the counter can have this total.</summary>
    public bool Contains(long total) => _ranges.Exists(range => range.Min <= total && total <= range.Max);

    /// <summary>Writes the totals, as in <c>3, 7 to 9</c>.</summary>
    public override string ToString() =>
        string.Join(", ", _ranges.Select(range => range.Min == range.Max ? $"{range.Min}" : $"{range.Min} to {range.Max}"));

    // Merges two sorted lists of ranges, and joins the ranges that overlap or touch.
    private static List<(long Min, long Max)> Union(List<(long Min, long Max)> left, List<(long Min, long Max)> right)
    {
        var union = new List<(long Min, long Max)>(left.Count + right.Count);
        int leftIndex = 0;
        int rightIndex = 0;
        while (leftIndex < left.Count || rightIndex < right.Count)
        {
            bool takesLeft = rightIndex == right.Count || (leftIndex < left.Count && left[leftIndex].Min <= right[rightIndex].Min);
            var next = takesLeft ? left[leftIndex++] : right[rightIndex++];
            if (union.Count > 0 && next.Min <= union[^1].Max + 1)
                union[^1] = (union[^1].Min, Math.Max(union[^1].Max, next.Max));
            else
                union.Add(next);
        }

        return union;
    }
}
