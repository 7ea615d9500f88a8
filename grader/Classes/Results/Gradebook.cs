using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The results of a class as a CSV table, with one line for each student.</summary>
internal static class Gradebook
{
    /// <summary>Writes the table.</summary>
    public static string Write(IReadOnlyList<GradedSubmission> graded, IReadOnlyList<StudentGrade> others)
    {
        var parts = graded.SelectMany(row => row.Result?.Tests ?? []).Select(test => test.Part).Distinct().Order(StringComparer.Ordinal);
        // Scripts depend on the names and the order, so a new column goes to the end.
        (string Name, Func<Line, object?> Cell)[] columns =
        [
            ("student", line => line.Row?.Submission.Name),
            ("score", line => line.Result?.Score),
            ("max_score", line => line.Grade is { Score: not null } grade ? grade.MaxScore : line.Result?.MaxScore),
            .. parts.Select(part => ($"part_{part}", (Func<Line, object?>)(line =>
                line.Result?.Tests.Where(test => test.Part == part).Sum(test => test.Score)))),
            ("trials", line => line.Result?.Tests.Sum(test => test.Trials)),
            ("failed_scenarios", line => line.Result is { Refusal: null } run ? run.Tests.Count(test => test.IsOpen) : null),
            ("note", line => line.Row is null ? Standing.Of(line.Grade!) : Standing.Of(line.Row)),
            ("submission_hash", line => line.Result?.SubmissionHash),
            ("seed_set", line => line.Result is null ? null : Hex.Format(line.Result.BaseSeed)),
            ("suite_hash", line => line.Result?.SuiteHash),
            ("framework", line => line.Result?.Framework),
            ("final_score", line => line.Grade?.Score is { } score ? PointsText.Write(score) : null),
            ("days_late", line => line.Row?.Lateness.At is null ? null : line.Row.Lateness.Days),
            ("handed_in", line => line.Row?.Lateness.At is { } at ? Moment.Write(at) : null),
            ("commit", line => line.Result?.Commit),
            ("id", line => line.Member is { Numbers: [var number, ..] }
                ? number
                : line.Person?.IdOf(IdKind.Number) ?? line.Person?.IdOf(IdKind.Canvas)),
            ("login", line => line.Member?.Login ?? line.Person?.IdOf(IdKind.Login)),
            ("name", line => line.Member?.Name ?? (line.Person?.Name == line.Row?.Submission.Name ? null : line.Person?.Name)),
            ("email", line => line.Person?.IdOf(IdKind.Email)),
            ("section", line => line.Member?.Section),
            ("group", line => line.Member?.Group),
            ("adjustments", line => string.Join("; ", line.Grade?.Recipient.Adjustments ?? [])),
            ("with_late_days", line => string.Join(" | ", line.Grade?.WithLateDays.Select(PointsText.Write) ?? [])),
            ("course_release", line => line.Result?.CourseRelease),
            ("state", line => line.Grade?.State ?? GradeState.Unresolved),
            ("arithmetic", line => line.Grade?.Arithmetic),
            ("missing_points", line => line.Result?.HiddenPoints),
            ("set_score", line => line.Grade?.Recipient.ScoreOverride is { Excuses: false } set ? PointsText.Write(set.Points) : null),
            ("open_late_days", line => line.Grade?.OpenLateDays?.Days),
            ("open_question", line => line.Grade?.OpenLateDays?.Question is { } open ? $"{open.Problem}. To decide, {open.Fix}." : null),
            ("better_score", line => line.Grade?.BetterPoints is { } better ? PointsText.Write(better) : null),
        ];
        var lines = graded.SelectMany(row => row.Grades.DefaultIfEmpty(), (row, grade) => new Line(row, grade))
            .Concat(others.Select(grade => new Line(Row: null, grade)));
        return CsvFile.Write(lines
            .Select(line => columns.Select(column => CsvFile.Plain($"{column.Cell(line)}")))
            .Prepend(columns.Select(column => column.Name)));
    }

    // A submission without a student has no grade, and a student without a submission has no row.
    private sealed record Line(GradedSubmission? Row, StudentGrade? Grade)
    {
        public LabResult? Result => Row?.Result;

        public RosterStudent? Member => Grade?.Recipient.Member;

        public Person? Person => Grade?.Recipient.Person;
    }
}
