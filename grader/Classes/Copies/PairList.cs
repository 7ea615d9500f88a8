namespace Labs.Grader.Classes;

/// <summary>Chooses the similar pairs that the instructor should look at, and counts the others.</summary>
/// <remarks>Twelve copies of one solution already make 66 pairs, which must not crowd out the copies of other students. So the list has the
/// most similar pairs of the class, and also the most similar pair of each submission. A large class has millions of pairs, so no other
/// pair is kept in memory.</remarks>
internal sealed class PairList
{
    private const int AlwaysListed = 50;

    // The more similar pair comes first.
    private static readonly Comparer<SimilarPair> Order = Comparer<SimilarPair>.Create((one, other) =>
        other.Similarity.CompareTo(one.Similarity) is not 0 and var bySimilarity ? bySimilarity
        : string.CompareOrdinal(one.First.Submission.Name, other.First.Submission.Name) is not 0 and var byFirst ? byFirst
        : string.CompareOrdinal(one.Second.Submission.Name, other.Second.Submission.Name));

    // How many pairs have each percentage. Work that has barely begun is left out, because its percentages mean nothing.
    private readonly int[] _countByPercent = new int[101];

    public PairList(IEnumerable<SimilarPair> pairs)
    {
        var top = new SortedSet<SimilarPair>(Order);
        var bestOf = new Dictionary<ComparedSubmission, SimilarPair>(ReferenceEqualityComparer.Instance);
        int worthALook = 0;
        foreach (var pair in pairs)
        {
            Compared++;
            if (pair.Smaller >= SimilarPair.SharedMin) _countByPercent[pair.Percent]++;
            if (pair is { IsWorthALook: false, Percent: >= SimilarPair.PercentMin }) SharingTooLittle++;
            if (!pair.IsWorthALook) continue;

            worthALook++;
            if (top.Count < AlwaysListed || Order.Compare(pair, top.Max) < 0) top.Add(pair);
            if (top.Count > AlwaysListed) top.Remove(top.Max!);
            foreach (var side in (ReadOnlySpan<PairSide>)[pair.First, pair.Second])
                if (!bestOf.TryGetValue(side.Submission, out var best) || Order.Compare(pair, best) < 0) bestOf[side.Submission] = pair;
        }

        Listed = [.. top.Union<SimilarPair>(bestOf.Values, ReferenceEqualityComparer.Instance).Order(Order)];
        LeftOut = worthALook - Listed.Count;
    }

    /// <summary>The pairs to look at, the most similar first.</summary>
    public IReadOnlyList<SimilarPair> Listed { get; }

    /// <summary>The number of all pairs.</summary>
    public int Compared { get; }

    /// <summary>How many pairs are worth a look, but not listed, because both submissions have more similar pairs.</summary>
    public int LeftOut { get; }

    /// <summary>How many pairs have a high percentage, but share too little code for it to mean anything.</summary>
    public int SharingTooLittle { get; }

    /// <summary>Returns the median percentage of the pairs in which both have enough code of their own; null if there are none.</summary>
    public int? MedianPercent()
    {
        int all = _countByPercent.Sum(), upToHere = 0;
        return all == 0 ? null : Array.FindIndex(_countByPercent, count => (upToHere += count) * 2L >= all);
    }
}
