using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Lists each student whose score is not simply the points of their own work, handed in on time. It blocks nothing.</summary>
internal sealed class Checklist(IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> others)
{
    /// <summary>Sentences that say where the scores go, and what the grader can't see.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The message about trials that were not checked; there is none if all were.</summary>
    public IReadOnlyList<string> NotChecked { get; } = [.. DescribeNotChecked([.. rows.Where(row => row.Result?.NotChecked > 0)])];

    /// <summary>The students by reason. Those with the same arithmetic share a line.</summary>
    public IReadOnlyList<Group> Groups { get; } =
    [
        .. from grade in rows.SelectMany(row => row.Grades).Concat(others)
           where grade.Reason is not null
           group grade by grade.Reason! into same
           orderby Array.IndexOf(Reasons.All, same.Key)
           select new Group($"{same.Key} ({same.Count()})", [.. same.GroupBy(grade => grade.Arithmetic).Select(LineOf)]),
    ];

    /// <summary>Returns the list for a terminal.</summary>
    public IEnumerable<string> Lines() =>
    [
        "Check before you upload:",
        .. Groups.SelectMany(same => same.Lines.Select(line => $"    {line.Names}: {line.Grade.Arithmetic}").Prepend($"  {same.Heading}:")),
        .. NotChecked.Concat(Notes).Select(note => $"  {note}"),
    ];

    private static IEnumerable<string> DescribeNotChecked(GradedSubmission[] affected)
    {
        var names = affected.OrderByDescending(row => row.Result!.NotChecked).Select(row => $"{row.Names} ({row.Result!.NotChecked:N0})");
        return NameList.Note(Standing.NotChecked(affected.Sum(row => row.Result!.NotChecked)), names)
            .Select(note => $"{note} Such a trial has neither passed nor failed. If it makes a scenario inconclusive, that scenario gives no points.");
    }

    private static Line LineOf(IEnumerable<StudentGrade> grades) =>
        new(string.Join("; ", grades.Select(grade => PlainText.Line(grade.Recipient.Name))), grades.First());

    /// <summary>The students who are listed for one reason.</summary>
    internal sealed record Group(string Heading, IReadOnlyList<Line> Lines);

    /// <summary>Students with their score, and the facts behind it.</summary>
    internal sealed record Line(string Names, StudentGrade Grade);
}
