namespace Labs.Grader.Classes;

/// <summary>Keeps the most similar of any number of pairs, for one list on the page of <c>labs copies</c>.</summary>
/// <remarks>Twelve copies of one solution already make 66 pairs, which must not crowd out the copies of other students. So the list has the
/// most similar pairs of the class, and also the most similar pair of each submission. A large class has millions of pairs, so no other
/// pair is kept in memory.</remarks>
internal sealed class ClosestPairs
{
    private const int AlwaysListed = 50;

    // The more similar pair comes first.
    private static readonly Comparer<SimilarPair> Order = Comparer<SimilarPair>.Create((one, other) =>
        other.Similarity.CompareTo(one.Similarity) is not 0 and var bySimilarity ? bySimilarity
        : string.CompareOrdinal(one.First.Submission.Name, other.First.Submission.Name) is not 0 and var byFirst ? byFirst
        : string.CompareOrdinal(one.Second.Submission.Name, other.Second.Submission.Name));

    private readonly SortedSet<SimilarPair> _top = new(Order);
    private readonly Dictionary<ComparedSubmission, SimilarPair> _bestOf = new(ReferenceEqualityComparer.Instance);

    /// <summary>The number of pairs that were added.</summary>
    public int Count { get; private set; }

    public void Add(SimilarPair pair)
    {
        Count++;
        if (_top.Count < AlwaysListed || Order.Compare(pair, _top.Max) < 0) _top.Add(pair);
        if (_top.Count > AlwaysListed) _top.Remove(_top.Max!);
        foreach (var side in (ReadOnlySpan<PairSide>)[pair.First, pair.Second])
            if (!_bestOf.TryGetValue(side.Submission, out var best) || Order.Compare(pair, best) < 0) _bestOf[side.Submission] = pair;
    }

    /// <summary>Lists the pairs that were kept, the most similar first.</summary>
    public IReadOnlyList<SimilarPair> Kept() =>
        [.. _top.Union<SimilarPair>(_bestOf.Values, ReferenceEqualityComparer.Instance).Order(Order)];
}
