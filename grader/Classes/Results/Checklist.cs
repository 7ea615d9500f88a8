using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Builds the list "Check before you upload", so that the instructor can review the unusual scores before publishing
/// them.</summary>
/// <remarks>Most students hand in their own work on time, and get exactly its points. The list shows everybody else, grouped by a reason
/// such as a late penalty. It is only advice, and doesn't hold back any score.</remarks>
/// <param name="others">The grades of the students without a submission.</param>
internal sealed class Checklist(IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> others)
{
    /// <summary>Remarks for the end of the list, such as where the scores go and what the grader can't know.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>A message about the trials that ended without a verdict, for example at a size limit; empty if there are none.</summary>
    public IReadOnlyList<string> NotChecked { get; } = [.. DescribeNotChecked([.. rows.Where(row => row.Result?.NotChecked > 0)])];

    /// <summary>The students by reason, the most important reason first. Students share a line if their scores have the same
    /// <c>Arithmetic</c>, an explanation such as "24 = 30 - 6 (2 days late)".</summary>
    public IReadOnlyList<Group> Groups { get; } =
    [
        .. from grade in rows.SelectMany(row => row.Grades).Concat(others)
           where grade.ReviewReason is not null
           group grade by grade.ReviewReason! into sameReason
           orderby Array.IndexOf(ReviewReasons.All, sameReason.Key)
           select new Group($"{sameReason.Key} ({sameReason.Count()})", [.. sameReason.GroupBy(grade => grade.Arithmetic).Select(LineOf)]),
    ];

    /// <summary>Formats the list as lines for a terminal.</summary>
    public IEnumerable<string> Lines() =>
    [
        "Check before you upload:",
        .. Groups.SelectMany(same => same.Lines.Select(line => $"    {line.Names}: {line.Grade.Arithmetic}").Prepend($"  {same.Heading}:")),
        .. NotChecked.Concat(Notes).Select(note => $"  {note}"),
    ];

    private static IEnumerable<string> DescribeNotChecked(GradedSubmission[] affected)
    {
        var names = affected.OrderByDescending(row => row.Result!.NotChecked).Select(row => $"{row.Names} ({row.Result!.NotChecked:N0})");
        // Gives one sentence, with the total number of such trials and then the names, or none if nobody is affected.
        return NameList.SentenceIfAny(StatusNotes.NotChecked(affected.Sum(row => row.Result!.NotChecked)), names)
            .Select(note => $"{note} Such a trial has neither passed nor failed. If it makes a scenario inconclusive, that scenario gives no points.");
    }

    private static Line LineOf(IEnumerable<StudentGrade> grades) =>
        new(string.Join("; ", grades.Select(grade => PlainText.Line(grade.Recipient.Name))), grades.First());

    /// <summary>The students who are listed for one reason.</summary>
    internal sealed record Group(string Heading, IReadOnlyList<Line> Lines);

    /// <summary>Students whose scores have the same explanation. <paramref name="Grade"/> is the first student's, and stands for
    /// all.</summary>
    internal sealed record Line(string Names, StudentGrade Grade);
}
