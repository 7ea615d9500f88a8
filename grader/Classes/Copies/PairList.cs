namespace Labs.Grader.Classes;

/// <summary>Sorts all pairs of a class into those that the instructor should look at, those that share too little, the closest ones
/// below the limit, and the rest, which are only counted.</summary>
internal sealed class PairList
{
    private const int BelowLimitMax = 5;

    private readonly List<SimilarPair> _belowLimit = [];

    // How many pairs have each percentage. Work that has barely begun is left out, because its percentages mean nothing.
    private readonly int[] _countByPercent = new int[101];

    public PairList(IEnumerable<SimilarPair> pairs)
    {
        ClosestPairs worthALook = new(), tooLittle = new();
        foreach (var pair in pairs)
        {
            Compared++;
            if (pair.Smaller >= SimilarPair.SharedMin) _countByPercent[pair.Percent]++;
            if (pair.Percent >= SimilarPair.PercentMin) (pair.IsWorthALook ? worthALook : tooLittle).Add(pair);
            else if (pair.Shared > 0) AddBelowLimit(pair);
        }

        (Listed, SharingTooLittle) = (worthALook.Kept(), tooLittle.Kept());
        (LeftOut, TooLittleLeftOut) = (worthALook.Count - Listed.Count, tooLittle.Count - SharingTooLittle.Count);
    }

    /// <summary>The pairs to look at, the most similar first.</summary>
    public IReadOnlyList<SimilarPair> Listed { get; }

    /// <summary>The number of all pairs.</summary>
    public int Compared { get; }

    /// <summary>How many pairs are worth a look, but not listed, because both submissions have more similar pairs.</summary>
    public int LeftOut { get; }

    /// <summary>The pairs that reach the percentage, but share too little code for it to mean much, the most similar first.</summary>
    public IReadOnlyList<SimilarPair> SharingTooLittle { get; }

    /// <summary>How many more such pairs there are, whose submissions both have more similar ones.</summary>
    public int TooLittleLeftOut { get; }

    /// <summary>The few closest pairs that share some code, but don't reach the percentage. A well disguised copy is often one.</summary>
    public IReadOnlyList<SimilarPair> ClosestBelowLimit => _belowLimit;

    /// <summary>The pairs that are named, although they aren't worth a look. Those that share too little can be many, so they come
    /// last.</summary>
    public IEnumerable<SimilarPair> Folded => ClosestBelowLimit.Concat(SharingTooLittle);

    /// <summary>Returns the median percentage of the pairs in which both have enough code of their own; null if there are none.</summary>
    public int? MedianPercent()
    {
        int all = _countByPercent.Sum(), upToHere = 0;
        return all == 0 ? null : Array.FindIndex(_countByPercent, count => (upToHere += count) * 2L >= all);
    }

    private void AddBelowLimit(SimilarPair pair)
    {
        int place = _belowLimit.Count;
        while (place > 0 && Closeness(pair).CompareTo(Closeness(_belowLimit[place - 1])) > 0) place--;
        _belowLimit.Insert(place, pair);
        if (_belowLimit.Count > BelowLimitMax) _belowLimit.RemoveAt(BelowLimitMax);

        // In work that has barely begun, one chance match gives a high percentage. Such pairs must not crowd out a copy.
        static (bool, int, int) Closeness(SimilarPair one) => (one.Smaller >= SimilarPair.SharedMin, one.Percent, one.Shared);
    }
}
