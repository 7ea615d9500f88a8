using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Shows the instructor how a class was read, and asks for the decisions that are needed. It writes no file.</summary>
internal sealed class ImportReport(ClassImport import, CourseRules rules, IReadOnlyList<GradedSubmission> rows)
{
    private const int QuestionsMax = 20;

    private const string OneAttempt = "Gradescope exports only each student's active attempt. So --attempts best compares that attempt "
        + "with those of your earlier downloads. To add one that no download had, activate it in Gradescope, and export again.";

    /// <summary>The submissions, with the rules applied. Before the grading, they have no results.</summary>
    public IReadOnlyList<GradedSubmission> Rows => rows;

    /// <summary>The table of all entries and rows.</summary>
    public MatchingTable Table => field ??= new(import, rows);

    /// <summary>All that the instructor must decide.</summary>
    public IReadOnlyList<OpenQuestion> Questions { get; } = rules.Questions(rows);

    /// <summary>The rows of the decisions that don't do what they say.</summary>
    public IneffectiveDecisions Ineffective => new(import, rules.Stored, rows, Questions);

    /// <summary>Sentences that name the platform, the encodings and the columns, and the deadline with its time zone.</summary>
    public IEnumerable<string> Facts => rules.Deadline is { } deadline
        ? import.Facts().Append($"Times without a zone are in {ZoneOf(deadline)}.").Append($"{deadline}")
        : import.Facts();

    /// <summary>Lists what the instructor should check, apart from the questions, one sentence each.</summary>
    public IEnumerable<string> Warnings()
    {
        List<string> warnings = [.. import.Warnings()];
        if (rules.Attempts == AttemptPolicy.Best && import.Listing.Platform is GradescopePlatform) warnings.Add(OneAttempt);

        var byNoteOfClone = rows.Where(row => row.Counted.Git?.Value.Note is not null)
            .GroupBy(row => row.Counted.Git!.Value.Note, row => row.Submission.Name);
        warnings.AddRange(byNoteOfClone.Select(names => $"{NameList.Of(names)}: {names.Key}"));
        var unassigned = rows.SelectMany(row => row.Grades).Select(grade => grade.Recipient)
            .Where(student => !student.IsSet && student.Member?.Rows().Any(row => row.IsUnassigned) == true);
        warnings.AddRange(NameList.Note(
            $"The gradebook has N/A for these students, but their work counts, unless you excuse them in {ResultsLayout.Adjustments}",
            unassigned.Select(student => student.Name)));
        warnings.AddRange(Ineffective.Warnings());
        return warnings;
    }

    /// <summary>Lists the lines that ask the questions, and that say where to answer them.</summary>
    /// <param name="folder">The folder for the results; null if there is none.</param>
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

    /// <summary>Says which of the questions the grading has settled, in one sentence; none if it has settled none.</summary>
    public IEnumerable<string> SettledBy(IReadOnlyList<GradedSubmission> graded)
    {
        var open = rows.Where(row => row.Question is not null).Select(row => row.Submission.Name);
        var settled = graded.Where(row => row is { Question: null, Result: not null }).Select(row => row.Submission.Name);
        return NameList.Note(
            "These cases need no answer after all, because the results show that it would change no score", open.Intersect(settled));
    }

    private static string ZoneOf(Deadline deadline) =>
        $"{deadline.Zone.Id}, from {(deadline.Due.Zone is null ? "this machine" : "the deadline")}";
}
