using System.Runtime.InteropServices;

namespace Labs.Grader.Classes;

/// <summary>Finds out how much code each submission shares with each other one, for the check for plagiarism.</summary>
/// <remarks>A class of thousands has millions of pairs, which is too many to compare their fingerprints one by one. So an inverted index
/// leads from each fingerprint to the versions that have it. Each submission is looked up in the index, and then added to it.</remarks>
internal sealed class PairFinder
{
    // The versions are numbered in the order in which they were added.
    private readonly Dictionary<ulong, List<int>> _versionsByFingerprint = [];

    // Each pair needs these facts. Fetching them from objects all over the memory would take longer than the rest of the comparison.
    private readonly List<PairSide> _sides = [];
    private readonly Dictionary<string, int> _groupNumbers = [];

    /// <summary>Lists each pair of submissions once, by its most similar versions.</summary>
    /// <remarks>Two submissions of the same team are not compared. Those from outside the class
    /// (<see cref="ComparedSubmission.IsFromOutsideClass"/>) are compared only with the class's submissions.</remarks>
    /// <param name="solutions">The reference solution and its variants. They resemble each other, so each submission is paired only with
    /// the most similar solution.</param>
    public static IEnumerable<SimilarPair> Pairs(IEnumerable<ComparedSubmission> submissions, IEnumerable<ComparedSubmission> solutions)
    {
        var index = new PairFinder();
        Indexed[] indexedSolutions = [.. solutions.Select(index.Add)];
        List<Indexed> earlier = [];
        foreach (var submission in submissions)
        {
            int[][] shared = [.. submission.Versions.Select(index.CountShared)];
            var added = index.Add(submission);
            foreach (var other in earlier)
                if (AreCompared(other, added)) yield return index.MostSimilarVersions(other, added, shared);

            var withSolutions = indexedSolutions.Select(solution => index.MostSimilarVersions(solution, added, shared));
            if (!submission.IsFromOutsideClass && withSolutions.MaxBy(pair => pair.Similarity) is { } closest)
                yield return new SimilarPair(closest.Second, closest.First, closest.Shared);
            earlier.Add(added);
        }
    }

    private static bool AreCompared(Indexed one, Indexed other) => one.Group != other.Group && !(one.IsOutside && other.IsOutside);

    // 'shared' has the result of CountShared for each version of the second submission. In a tie, the versions that count are preferred.
    private SimilarPair MostSimilarVersions(Indexed first, Indexed second, int[][] shared)
    {
        SimilarPair? best = null;
        for (int i = first.Begin; i < first.End; i++)
        {
            for (int j = second.Begin; j < second.End; j++)
            {
                var pair = new SimilarPair(_sides[i], _sides[j], shared[j - second.Begin][i]);
                if (best is null || pair.Similarity.CompareTo(best.Similarity) > 0) best = pair;
            }
        }

        return best!;
    }

    // Returns how many fingerprints a version shares with each version in the index, by that version's number.
    private int[] CountShared(ComparedVersion version)
    {
        int[] counts = new int[_sides.Count];
        foreach (ulong hash in version.Prints.Hashes)
        {
            foreach (int number in CollectionsMarshal.AsSpan(_versionsByFingerprint.GetValueOrDefault(hash))) counts[number]++;
        }

        return counts;
    }

    private Indexed Add(ComparedSubmission submission)
    {
        int begin = _sides.Count;
        foreach (var version in submission.Versions)
        {
            foreach (ulong hash in version.Prints.Hashes)
                (CollectionsMarshal.GetValueRefOrAddDefault(_versionsByFingerprint, hash, out _) ??= []).Add(_sides.Count);
            _sides.Add(new(submission, version));
        }

        _groupNumbers.TryAdd(submission.Group, _groupNumbers.Count);
        return new(_groupNumbers[submission.Group], submission.IsFromOutsideClass, begin, End: _sides.Count);
    }

    // A submission in the index. Its versions have the numbers from Begin up to, but not including, End.
    private readonly record struct Indexed(int Group, bool IsOutside, int Begin, int End);
}
