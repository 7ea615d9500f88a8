using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Words the messages that let the instructor check how a class was read: which submission belongs to which student, what looks
/// suspicious, and which questions need an answer. It neither prints nor writes files.</summary>
/// <remarks>A <i>question</i> is a case that the grader won't guess, such as an unknown author. The instructor answers it in the results
/// folder, in <c>decisions.csv</c> or by setting the score in <c>adjustments.csv</c>.</remarks>
/// <param name="import">The download from the learning platform, matched with the roster.</param>
internal sealed class ImportReport(ClassImport import, CourseRules rules, IReadOnlyList<GradedSubmission> rows)
{
    // The most questions that QuestionLines spells out. The rest are only counted.
    private const int QuestionsMax = 20;

    private const string GradescopeWarning =
        "Gradescope exports only each student's active attempt. So --attempts best compares that attempt "
        + "with those of your earlier downloads. To add one that no download had, activate it in Gradescope, and export again.";

    /// <summary>The submissions with their authors, times and scores. Before the grading, they have no results.</summary>
    public IReadOnlyList<GradedSubmission> Rows => rows;

    /// <summary>The table that shows what became of each file in the download and each row of the roster.</summary>
    public MatchingTable Table => field ??= new(import, rows);

    /// <summary>The cases that the instructor must decide before the affected students get a score.</summary>
    public IReadOnlyList<OpenQuestion> Questions { get; } = rules.Questions(rows);

    /// <summary>Finds the instructor's answers in <c>decisions.csv</c> that have no effect.</summary>
    public IneffectiveDecisions Ineffective => new(import, rules.Stored, rows, Questions);

    /// <summary>Sentences that name the platform, the encodings and the columns, and the deadline with its time zone.</summary>
    public IEnumerable<string> Facts => rules.Deadline is { } deadline
        ? import.Facts().Append($"Times without a zone are in {ZoneOf(deadline)}.").Append($"{deadline}")
        : import.Facts();

    /// <summary>Lists what the instructor should check, apart from the questions, one sentence each.</summary>
    public IEnumerable<string> Warnings()
    {
        List<string> warnings = [.. import.Warnings()];
        if (rules.AttemptsOption == AttemptPolicy.Best && import.Listing.Platform is GradescopePlatform) warnings.Add(GradescopeWarning);

        if (import.Settings is { HasTeams: not false, Roster: { HasGroups: true, HasSharedGroups: false, Members.Count: > 1 } })
            warnings.Add("No two students of the roster share a team. If its rows are teams, give each member a row, or the others get no score.");

        // A Git clone may come with a note, for example that its time is unknown. Clones with the same note share one warning.
        var byNoteOfClone = rows.Where(row => row.CountedVersion.Git?.Value.Note is not null)
            .GroupBy(row => row.CountedVersion.Git!.Value.Note, row => row.Submission.Name);
        warnings.AddRange(byNoteOfClone.Select(names => $"{NameList.JoinShortened(names)}: {names.Key}"));

        // In Canvas's gradebook, N/A (IsUnassigned) means that the lab is not assigned to a student. Labs grades that student's work
        // anyway, which may surprise the instructor. There is no need to warn if the student is excused, or has a score that was set by
        // hand. Member.Rows() are the student's rows in the roster and in the platform's gradebook.
        var unassigned = rows.SelectMany(row => row.Grades).Select(grade => grade.Recipient)
            .Where(student => !student.IsSetOrExcused && student.Member?.Rows().Any(row => row.IsUnassigned) == true);
        warnings.AddRange(NameList.SentenceIfAny(
            $"The gradebook has N/A for these students, but their work counts, unless you excuse them in {ResultsLayout.Adjustments}",
            unassigned.Select(student => student.Name)));
        warnings.AddRange(Ineffective.Warnings());
        return warnings;
    }

    /// <summary>Lists the lines that ask the questions, and that say where to answer them.</summary>
    /// <param name="folder">The results folder; null in a dry run without one.</param>
    public IEnumerable<string> QuestionLines(string? folder)
    {
        if (Questions.Count == 0) yield break;

        yield return $"{Count(Questions.Count, "case")} {(Questions.Count == 1 ? "is" : "are")} unresolved, so these points count for no student:";
        foreach (var withSameFix in Questions.Take(QuestionsMax).GroupBy(question => question.Fix))
        {
            foreach (var question in withSameFix) yield return $"  {question.Problem}.";
            yield return $"    To decide, {withSameFix.Key}.";
        }

        if (Questions.Count > QuestionsMax) yield return $"  And {Questions.Count - QuestionsMax:N0} more.";
        yield return folder is null
            ? $"With --out DIR, that folder gets the files {Decisions.FileName} and {ResultsLayout.Adjustments}, for your answers."
            : $"{Decisions.FileName} and {ResultsLayout.Adjustments} are in {folder}. After you have answered, repeat the command, and add --resume unless this was a dry run.";
    }

    /// <summary>Returns a sentence that names the submissions whose questions the grading has made unnecessary, or nothing if there are
    /// none. Call this on the report from before the grading.</summary>
    /// <param name="graded">The submissions after the grading.</param>
    public IEnumerable<string> SettledBy(IReadOnlyList<GradedSubmission> graded)
    {
        var open = rows.Where(row => row.Question is not null).Select(row => row.Submission.Name);
        var settled = graded.Where(row => row is { Question: null, Result: not null }).Select(row => row.Submission.Name);
        return NameList.SentenceIfAny(
            "These cases need no answer after all, because the results show that it would change no score", open.Intersect(settled));
    }

    private static string ZoneOf(Deadline deadline) =>
        $"{deadline.Zone.Id}, from {(deadline.Due.Zone is null ? "this machine" : "the deadline")}";
}
