namespace Labs.Grader.Classes;

/// <summary>Warns the instructor if a lab's deadline keeps students from spending their <i>shared late days</i>, the penalty-free days for
/// the whole course.</summary>
/// <remarks>
/// <para>A <see cref="Deadline"/> first allows <see cref="Deadline.FreeDays"/> without a penalty, and then charges its
/// <see cref="Deadline.Cost"/>. Work that is more than <see cref="Deadline.DaysMax"/> days late, the <i>cutoff</i>, gets no points.</para>
/// <para>A shared late day adds one free day, but doesn't move the cutoff. So with the cutoff '0 days', a late student gets 0 and keeps all
/// late days, although the instructor may have meant "no late work, except with late days".</para>
/// </remarks>
internal static class UnspendableDays
{
    private const string Fix = "to give no points once a student's late days are used up, write '100% a day' in the lab's --deadline, "
        + "in place of a last day such as '0 days', and resume its batch";

    /// <summary>Adds a problem if the late days can't be spent anywhere: some labs' cutoffs block them, and no other lab can use
    /// them.</summary>
    /// <param name="lateDays">The number of shared late days that each student has.</param>
    public static void Check(IReadOnlyList<CourseLab> labs, int lateDays, CourseProblems problems)
    {
        var blocked = labs.Where(IsBlocked).ToList();
        if (lateDays == 0 || blocked.Count == 0 || labs.Except(blocked).Any(MayUseLateDays)) return;
        problems.Add(
            $"--late-days is {lateDays}, but no late day can ever be spent, because late days don't move the last day with points of "
            + $"{string.Join(" or ", blocked.Select(lab => lab.Name))}; {Fix}; to grant no late days, add --late-days 0");
    }

    /// <summary>Names the labs that block late days, and the students whose late days would have covered their delay, but for the
    /// cutoff.</summary>
    public static IEnumerable<string> Notes(IReadOnlyList<CourseLab> labs, int lateDays)
    {
        if (lateDays == 0) return [];
        var tooLate =
            from lab in labs
            from score in lab.Scores
            where lab.Deadline is { } deadline && score.DaysLate > deadline.DaysMax && score.DaysLate <= deadline.FreeDays + lateDays
            // Scores has an entry for each number of late days that helps, so a single entry means that late days change nothing. IsSet
            // means that the instructor has set the score by hand.
            where score is { IsSet: false, Scores.Count: 1 }
            select $"{score.Name} in {lab.Name}";
        string[] notes =
        [
            .. NameList.SentenceIfAny("No late day can be spent on these labs", labs.Where(IsBlocked).Select(lab => lab.Name)),
            .. NameList.SentenceIfAny("This work came after the lab's last day with points, so late days don't save it", tooLate),
        ];
        return notes.Length == 0 ? [] : [.. notes, $"Late days don't move a lab's last day; {Fix}."];
    }

    // Whether the lab has a cutoff, and no day up to the cutoff has a penalty that a late day could remove.
    private static bool IsBlocked(CourseLab lab) =>
        lab.Deadline is { DaysMax: { } lastDay } deadline && (deadline.Cost.Amount == 0 || lastDay <= deadline.FreeDays);

    // If a lab's deadline is unknown, its gradebook still shows whether late days raise a score.
    private static bool MayUseLateDays(CourseLab lab) =>
        lab.Deadline?.Cost.Amount > 0 || lab.Scores.Any(score => score.Scores.Count > 1);
}
