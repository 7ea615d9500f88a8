using System.Runtime.InteropServices;

namespace Labs.Grader.Classes;

/// <summary>Finds out how much code each submission shares with each other one, for the check for plagiarism.</summary>
/// <remarks>A class of thousands has millions of pairs, which is too many to compare their fingerprints one by one. So an inverted index
/// leads from each fingerprint to the versions that have it. Each submission is looked up in the index, and then added to it.</remarks>
internal sealed class PairFinder
{
    // The versions are numbered in the order in which they were added.
    private readonly Dictionary<ulong, List<int>> _versionsByFingerprint = [];
    private int _versionCount;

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
            foreach (var other in earlier.Where(other => AreCompared(other.Submission, submission)))
                yield return MostSimilarVersions(other, submission, shared);

            var withSolutions = indexedSolutions.Select(solution => MostSimilarVersions(solution, submission, shared));
            if (!submission.IsFromOutsideClass && withSolutions.MaxBy(pair => pair.Similarity) is { } closest)
                yield return new SimilarPair(closest.Second, closest.First, closest.Shared);
            earlier.Add(index.Add(submission));
        }
    }

    private static bool AreCompared(ComparedSubmission one, ComparedSubmission other) =>
        one.Group != other.Group && !(one.IsFromOutsideClass && other.IsFromOutsideClass);

    // 'shared' has the result of CountShared for each version of the second submission. In a tie, the versions that count are preferred.
    private static SimilarPair MostSimilarVersions(Indexed first, ComparedSubmission second, int[][] shared)
    {
        SimilarPair? best = null;
        for (int i = 0; i < first.Submission.Versions.Count; i++)
        {
            for (int j = 0; j < second.Versions.Count; j++)
            {
                var pair = new SimilarPair(
                    new(first.Submission, first.Submission.Versions[i]), new(second, second.Versions[j]), shared[j][first.Number + i]);
                if (best is null || pair.Similarity.CompareTo(best.Similarity) > 0) best = pair;
            }
        }

        return best!;
    }

    // Returns how many fingerprints a version shares with each version in the index, by that version's number.
    private int[] CountShared(ComparedVersion version)
    {
        int[] counts = new int[_versionCount];
        foreach (ulong hash in version.Prints.Hashes)
        {
            foreach (int number in CollectionsMarshal.AsSpan(_versionsByFingerprint.GetValueOrDefault(hash))) counts[number]++;
        }

        return counts;
    }

    private Indexed Add(ComparedSubmission submission)
    {
        var indexed = new Indexed(submission, _versionCount);
        foreach (var version in submission.Versions)
        {
            foreach (ulong hash in version.Prints.Hashes)
                (CollectionsMarshal.GetValueRefOrAddDefault(_versionsByFingerprint, hash, out _) ??= []).Add(_versionCount);
            _versionCount++;
        }

        return indexed;
    }

    // Number is that of the submission's first version, which its other versions follow.
    private sealed record Indexed(ComparedSubmission Submission, int Number);
}
