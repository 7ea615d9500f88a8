namespace Labs.Grader.Classes;

/// <summary>Finds the labs on which a student can't spend any shared late day.</summary>
/// <remarks>A late day removes one day's penalty, but doesn't move the last day on which work gets points. So with the rule '0 days', a
/// late student gets 0 and keeps all late days, although the instructor may have meant "no late work, except with late days".</remarks>
internal static class UnspendableDays
{
    private const string Fix = "to give no points once a student's late days are used up, write '100% a day' in the lab's --deadline, "
        + "in place of a last day such as '0 days', and resume its batch";

    /// <summary>Adds a problem if last days block the late days, and no other lab can take any.</summary>
    public static void Check(IReadOnlyList<CourseLab> labs, int lateDays, CourseProblems problems)
    {
        var blocked = labs.Where(IsBlocked).ToList();
        if (lateDays == 0 || blocked.Count == 0 || labs.Except(blocked).Any(MayTakeDays)) return;
        problems.Add(
            $"--late-days is {lateDays}, but no late day can ever be spent, because late days don't move the last day with points of "
            + $"{string.Join(" or ", blocked.Select(lab => lab.Name))}; {Fix}; to grant no late days, add --late-days 0");
    }

    /// <summary>Names the labs that take no late days, and the students who miss a lab's last day by no more than their days.</summary>
    public static IEnumerable<string> Notes(IReadOnlyList<CourseLab> labs, int lateDays)
    {
        if (lateDays == 0) return [];
        var tooLate =
            from lab in labs
            from score in lab.Scores
            where lab.Deadline is { } deadline && score.DaysLate > deadline.DaysMax && score.DaysLate <= deadline.FreeDays + lateDays
            where score is { IsSet: false, Scores.Count: 1 }
            select $"{score.Name} in {lab.Name}";
        string[] notes =
        [
            .. NameList.Note("No late day can be spent on these labs", labs.Where(IsBlocked).Select(lab => lab.Name)),
            .. NameList.Note("This work came after the lab's last day with points, so late days don't save it", tooLate),
        ];
        return notes.Length == 0 ? [] : [.. notes, $"Late days don't move a lab's last day; {Fix}."];
    }

    private static bool IsBlocked(CourseLab lab) =>
        lab.Deadline is { DaysMax: { } lastDay } deadline && (deadline.Cost.Amount == 0 || lastDay <= deadline.FreeDays);

    // If a lab's deadline is unknown, its gradebook still shows whether late days raise a score.
    private static bool MayTakeDays(CourseLab lab) => lab.Deadline?.Cost.Amount > 0 || lab.Scores.Any(score => score.Scores.Count > 1);
}
