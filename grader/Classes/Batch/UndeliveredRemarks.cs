using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Warns of the instructor's remarks that are in no report, because the instructor would assume that students get them.</summary>
internal static class UndeliveredRemarks
{
    /// <summary>Returns one sentence for each cause. The lists are never shortened, because each student must be told.</summary>
    /// <param name="withoutSubmission">The grades of the students for whom no submission counts.</param>
    public static IEnumerable<string> Warnings(IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> withoutSubmission)
    {
        var withoutReport = rows.Where(row => row.Result is null).SelectMany(row => row.Grades).Concat(withoutSubmission)
            .SelectMany(grade => grade.Recipient.Remarks, NameOf);
        var inTeams =
            from row in rows
            where row.Result is not null
            from grade in row.Grades
            from remark in grade.Recipient.Remarks
            where !row.IsForAllAuthors(remark)
            select NameOf(grade, remark);
        return
        [
            .. Warning("These students have no report", withoutReport),
            .. Warning("A team's report doesn't show a remark that is for only some of its members", inTeams),
        ];
    }

    private static string NameOf(StudentGrade grade, Remark remark) => $"{PlainText.Line(grade.Recipient.Name)} (line {remark.Line})";

    private static IEnumerable<string> Warning(string cause, IEnumerable<string> students) =>
        string.Join("; ", students) is { Length: > 0 } names
            ? [$"{cause}, so send these remarks from your adjustments yourself: {names}."]
            : [];
}
