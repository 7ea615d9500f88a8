namespace Labs.Grader.Classes;

/// <summary>Finds the attempts and folders that a student's latest upload may not be meant to replace.</summary>
internal static class UploadDoubts
{
    /// <summary>Grades what is needed to say whether the instructor must decide between the latest version and another one.</summary>
    public static bool GradeToCompare(WorkVersion other, WorkVersion latest, int lateDays)
    {
        decimal? toBeat = latest.GradeForPoints(lateDays);
        if (latest.Open().IsTied && other.Open().IsTied)
            return toBeat is null || other.GradeForPoints(lateDays) != toBeat;

        if (MayComplete(other, latest))
        {
            var grade = latest.Grade();
            if (grade.IsUngraded || grade.Score < grade.MaxScore) return true;
        }

        // The same sources can only lose by being handed in again.
        bool isSameAttempt = other.Open().AttemptsAgo == latest.Open().AttemptsAgo;
        if (!isSameAttempt && other.Open().ResultKey == latest.Open().ResultKey)
        {
            int score = latest.Grade().Score;
            return other.Lateness.ScoreOf(score, lateDays) > latest.Lateness.ScoreOf(score, lateDays);
        }

        bool isReplaced = !isSameAttempt && !Lacks(latest, other);
        if (isReplaced || toBeat is not { } points || other.Ceiling(lateDays) <= points)
            return false;

        return other.GradeForPoints(lateDays) is { } ofOther && ofOther > points;
    }

    /// <summary>Whether the latest attempt may only add or correct some files of another. That matters if it loses points.</summary>
    public static bool MayComplete(WorkVersion other, WorkVersion latest) =>
        other.Open().AttemptsAgo > latest.Open().AttemptsAgo && latest.Open().Refusal is null && Lacks(latest, other);

    private static bool Lacks(WorkVersion latest, WorkVersion other) => !other.Open().FileNames.IsSubsetOf(latest.Open().FileNames);
}
