using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Fetches and caches the results of one submission's versions, and limits how many commits are graded.</summary>
/// <remarks>Grading may take minutes, and a clone can have many commits. The limit also counts results that an earlier run has stored,
/// although these cost nothing, so that a resumed batch makes the same choice as a fresh batch.</remarks>
/// <param name="grade">Grades a version, or returns its stored result. It returns null if it can do neither, as in a dry run.</param>
internal sealed class VersionResults(int maxScore, Func<SubmittedVersion, LabResult?> grade)
{
    /// <summary>The most commits that <see cref="Grade"/> grades, apart from the checked-out commit.</summary>
    public const int CommitsMax = 8;

    // The key is ResultKey, the hash of the sources, so versions with the same sources share a result. A null value means that a result was
    // requested, but was not available.
    private readonly Dictionary<string, LabResult?> _fetched = [];
    private int _gradedCommits;

    /// <summary>The lab's maximum points.</summary>
    public int MaxScore => maxScore;

    /// <summary>Whether a result was requested that doesn't exist yet, as in a dry run.</summary>
    public bool AwaitsResult => _fetched.ContainsValue(null);

    /// <summary>Fetches a version's result, unless it was requested before, there is nothing to grade, or the version is a commit beyond
    /// the limit.</summary>
    public VersionGrade Grade(SubmittedVersion version)
    {
        if (Recall(version).Stage == VersionStage.NotGradedYet && !_fetched.ContainsKey(version.ResultKey))
        {
            _fetched[version.ResultKey] = grade(version);
            if (version.IsCommitNotCheckedOut) _gradedCommits++;
        }

        return Recall(version);
    }

    /// <summary>Fetches a version's result like <see cref="Grade"/>, but neither checks the limit on commits nor counts towards
    /// it.</summary>
    public void GradeWithoutLimit(SubmittedVersion version)
    {
        if (Recall(version).IsUngraded && !_fetched.ContainsKey(version.ResultKey)) _fetched[version.ResultKey] = grade(version);
    }

    /// <summary>Returns what is known about a version so far. It grades nothing, and doesn't look for a stored result.</summary>
    /// <remarks>Without a result, the score is an upper bound: the maximum, unless the version has no work.</remarks>
    public VersionGrade Recall(SubmittedVersion version)
    {
        if (!version.MayHaveWork)
            return new VersionGrade(VersionStage.NoWork, Score: 0, maxScore);

        // A version's Refusal says why its sources can't be opened. A result's Refusal, below, says why the grader rejected them.
        if (version.Refusal is not null)
            return new VersionGrade(VersionStage.Unreadable, Score: maxScore, maxScore);

        if (_fetched.GetValueOrDefault(version.ResultKey) is { } result)
            return new VersionGrade(result.Refusal is null ? VersionStage.Graded : VersionStage.Refused, result.Score, result.MaxScore);

        bool isBeyondLimit = version.IsCommitNotCheckedOut && _gradedCommits >= CommitsMax && !_fetched.ContainsKey(version.ResultKey);
        return new VersionGrade(isBeyondLimit ? VersionStage.BeyondLimit : VersionStage.NotGradedYet, Score: maxScore, maxScore);
    }
}
