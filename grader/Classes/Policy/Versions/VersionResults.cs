using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Fetches the results of one submission's versions, but only those of a few commits.</summary>
/// <remarks>The limit counts stored results, too, so that a resumed batch decides like a fresh one.</remarks>
/// <param name="maxScore">The lab's maximum points.</param>
/// <param name="resultOf">Grades a version, or returns its stored result; null if there is none yet.</param>
internal sealed class VersionResults(int maxScore, Func<Candidate, LabResult?> resultOf)
{
    /// <summary>The most commits that are graded beside the checked-out one.</summary>
    public const int CommitsMax = 8;

    private readonly Dictionary<string, LabResult?> _fetched = [];
    private int _commits;

    /// <summary>The lab's maximum points.</summary>
    public int MaxScore => maxScore;

    /// <summary>Whether a result was needed that doesn't exist yet, as in a dry run.</summary>
    public bool IsWaiting => _fetched.ContainsValue(null);

    /// <summary>Whether a version gets no result, because the limit has been reached.</summary>
    public bool IsBeyondLimit(Candidate version) => version.IsOtherCommit && _commits == CommitsMax && !_fetched.ContainsKey(version.Key);

    /// <summary>Returns the result of a version; null if it is not graded.</summary>
    public LabResult? Of(Candidate version)
    {
        if (!_fetched.ContainsKey(version.Key) && !IsBeyondLimit(version))
        {
            _fetched[version.Key] = resultOf(version);
            if (version.IsOtherCommit) _commits++;
        }

        return _fetched.GetValueOrDefault(version.Key);
    }
}
