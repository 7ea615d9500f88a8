namespace Labs.Grader.Classes;

/// <summary>Finds the attempts and folders that a student's latest upload may not be meant to replace.</summary>
internal static class UploadDoubts
{
    /// <summary>Whether the instructor must decide between the latest version and another attempt or folder.</summary>
    public static bool Competes(WorkVersion other, WorkVersion latest, int lateDays)
    {
        if (latest.Sources.IsTied && other.Sources.IsTied)
            return latest.Points(lateDays) is null || other.Points(lateDays) != latest.Points(lateDays);

        if (Completes(other, latest))
            return true;

        // The same sources can only lose by being handed in again.
        bool isSameAttempt = other.Sources.Age == latest.Sources.Age;
        if (!isSameAttempt && other.Sources.Key == latest.Sources.Key)
            return other.Lateness.ScoreOf(latest.AssumedScore, lateDays) > latest.Lateness.ScoreOf(latest.AssumedScore, lateDays);

        bool isReplaced = !isSameAttempt && !Lacks(latest, other);
        return !isReplaced && other.Ceiling(lateDays) > latest.Points(lateDays) && other.Points(lateDays) > latest.Points(lateDays);
    }

    /// <summary>Whether the latest attempt may only add or correct some files of another. That matters if it loses points.</summary>
    public static bool Completes(WorkVersion other, WorkVersion latest) =>
        other.Sources.Age > latest.Sources.Age && latest.Sources.Refusal is null && Lacks(latest, other)
            && (latest.Result is not { } result || result.Score < result.MaxScore);

    private static bool Lacks(WorkVersion latest, WorkVersion other) => !other.Sources.FileNames.IsSubsetOf(latest.Sources.FileNames);
}
