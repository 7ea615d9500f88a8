namespace Labs.Grader.Classes;

/// <summary>A version of each of two submissions, and how much code these share, for the plagiarism check <c>labs copies</c>.</summary>
/// <param name="Shared">The number of <see cref="Fingerprints"/> that both versions have.</param>
internal sealed record SimilarPair(PairSide First, PairSide Second, int Shared)
{
    /// <summary>The least <see cref="Percent"/> at which a pair is worth a look.</summary>
    public const int PercentMin = 20;

    /// <summary>The least <see cref="Shared"/> at which a pair is worth a look. It stands for about ten lines.</summary>
    /// <remarks>The instructions dictate the first lines that a student writes. So two honest beginners can share all of their work.
    /// <c>IndependentWorkTests</c> shows what a change of this number does to honest students and to copies.</remarks>
    public const int SharedMin = 15;

    // A small solution has fewer fingerprints than SharedMin. Its copy is still worth a look if it is nearly complete.
    private const int NearlyAllPercent = 80;
    private const int NearlyAllSharedMin = 10;

    /// <summary>The number of fingerprints of the smaller version.</summary>
    public int Smaller { get; } = Math.Min(First.Size, Second.Size);

    /// <summary>The percentage of the smaller version's fingerprints that also occur in the other version.</summary>
    public int Percent => Smaller == 0 ? 0 : Shared * 100 / Smaller;

    public bool IsWorthALook => Percent >= PercentMin && Shared >= (Percent >= NearlyAllPercent ? NearlyAllSharedMin : SharedMin);

    /// <summary>Is greater for a more similar pair. A tiny first commit with 100 % must not outrank a later copy with 80 %.</summary>
    public (bool IsWorthALook, int Percent, int Shared) Similarity => (IsWorthALook, Percent, Shared);
}

/// <summary>One of the two submissions of a <see cref="SimilarPair"/>, and its version that was compared.</summary>
internal readonly record struct PairSide(ComparedSubmission Submission, ComparedVersion Version)
{
    /// <summary>The number of the version's fingerprints.</summary>
    public int Size { get; } = Version.Prints.Count;
}
