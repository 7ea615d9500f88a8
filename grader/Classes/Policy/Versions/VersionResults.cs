using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Fetches the results of one submission's versions, but only those of a few commits.</summary>
/// <remarks>The limit counts stored results, too, so that a resumed batch decides like a fresh one.</remarks>
/// <param name="grade">Grades a version, or returns its stored result; null if there is none yet.</param>
internal sealed class VersionResults(int maxScore, Func<SubmittedVersion, LabResult?> grade)
{
    /// <summary>The most competing commits that are graded beside the checked-out one.</summary>
    public const int CommitsMax = 8;

    private readonly Dictionary<string, LabResult?> _fetched = [];
    private int _commits;

    /// <summary>The lab's maximum points.</summary>
    public int MaxScore => maxScore;

    /// <summary>Whether a result was needed that doesn't exist yet, as in a dry run.</summary>
    public bool IsWaiting => _fetched.ContainsValue(null);

    /// <summary>Grades a version on the first call, which counts towards the limit of commits.</summary>
    public VersionGrade Grade(SubmittedVersion version)
    {
        if (Recall(version).Stage == VersionStage.NotGradedYet && !_fetched.ContainsKey(version.ResultKey))
        {
            _fetched[version.ResultKey] = grade(version);
            if (version.IsOtherCommit) _commits++;
        }

        return Recall(version);
    }

    /// <summary>Grades a version on the first call, however many commits have been graded.</summary>
    public void GradeWithoutLimit(SubmittedVersion version)
    {
        if (Recall(version).IsUngraded && !_fetched.ContainsKey(version.ResultKey)) _fetched[version.ResultKey] = grade(version);
    }

    /// <summary>Returns what is known about a version so far, and grades nothing.</summary>
    public VersionGrade Recall(SubmittedVersion version)
    {
        if (!version.MayHaveWork)
            return new VersionGrade(VersionStage.NoWork, Score: 0, maxScore);

        if (version.Refusal is not null)
            return new VersionGrade(VersionStage.Unreadable, maxScore, maxScore);

        if (_fetched.GetValueOrDefault(version.ResultKey) is { } result)
            return new VersionGrade(result.Refusal is null ? VersionStage.Graded : VersionStage.Refused, result.Score, result.MaxScore);

        bool isBeyondLimit = version.IsOtherCommit && _commits >= CommitsMax && !_fetched.ContainsKey(version.ResultKey);
        return new VersionGrade(isBeyondLimit ? VersionStage.BeyondLimit : VersionStage.NotGradedYet, maxScore, maxScore);
    }
}
