namespace Labs.Grader.Classes;

/// <summary>Looks for signs that a student's latest upload is not the version that the student meant to be graded.</summary>
/// <remarks>
/// <para>An <i>attempt</i> is what a student uploads at one time, and each copy of the lab in it is a <i>version</i>. Normally the latest
/// attempt replaces the earlier ones, even if it gets fewer points. But Bo may upload all his files, and later only a corrected
/// <c>Raft.cs</c>, or one archive may contain two copies of the lab. In such cases the instructor decides.</para>
/// <para>Each call of a <c>Grade...</c> method may take minutes, but results are cached.</para>
/// </remarks>
internal static class UploadDoubts
{
    /// <summary>Returns whether the instructor must decide between two versions, and grades them as far as is needed to tell.</summary>
    /// <param name="other">An earlier attempt, or another folder of the latest attempt.</param>
    /// <param name="latest">The version that counts by default.</param>
    /// <param name="lateDays">The shared late days that the student spends on this lab.</param>
    public static bool GradeToCompare(WorkVersion other, WorkVersion latest, int lateDays)
    {
        // Points are after the late penalty. They are null if the version has no result yet, as in a dry run.
        decimal? latestPoints = latest.GradeForPoints(lateDays);

        // Folders of one attempt are tied if they are equally likely to be the student's work. Ask unless they are known to get the same
        // points.
        if (latest.LoadSources().IsTied && other.LoadSources().IsTied)
            return latestPoints is null || other.GradeForPoints(lateDays) != latestPoints;

        // If the latest attempt lacks files of an earlier attempt, the missing files may be why it falls short of full points.
        if (MayBePartialUpload(other, latest))
        {
            var grade = latest.Grade();
            if (grade.IsUngraded || grade.Score < grade.MaxScore) return true;
        }

        // A student who hands in the same sources again (ResultKey is their hash) gains nothing, but may incur a larger penalty. Ask if so.
        bool isSameAttempt = other.LoadSources().AttemptsAgo == latest.LoadSources().AttemptsAgo;
        if (!isSameAttempt && other.LoadSources().ResultKey == latest.LoadSources().ResultKey)
        {
            int score = latest.Grade().Score;
            return other.Lateness.ScoreAfterPenalty(score, lateDays) > latest.Lateness.ScoreAfterPenalty(score, lateDays);
        }

        // An earlier attempt is simply replaced if the latest attempt has all of its file names. For any other version, ask if it gets more
        // points. Don't grade a version that couldn't win even with a full score (PointsUpperBound).
        bool isReplaced = !isSameAttempt && !LacksFilesOf(latest, other);
        if (isReplaced || latestPoints is not { } points || other.PointsUpperBound(lateDays) <= points)
            return false;

        return other.GradeForPoints(lateDays) is { } otherPoints && otherPoints > points;
    }

    /// <summary>Whether the latest attempt lacks files of an earlier attempt, and so may be meant only to add to it or to correct
    /// it.</summary>
    /// <remarks>It is false if the latest attempt can't be opened (<c>Refusal</c>), because its file names are then unknown.</remarks>
    public static bool MayBePartialUpload(WorkVersion other, WorkVersion latest) =>
        other.LoadSources().AttemptsAgo > latest.LoadSources().AttemptsAgo && latest.LoadSources().Refusal is null
            && LacksFilesOf(latest, other);

    private static bool LacksFilesOf(WorkVersion latest, WorkVersion other) =>
        !other.LoadSources().FileNames.IsSubsetOf(latest.LoadSources().FileNames);
}
