using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Formats <c>gradebook.csv</c>, the table of a class's results for one lab, with one line for each student.</summary>
/// <remarks>Instructors' scripts read this file, and so does <c>labs course</c>, which adds up the labs of a term. So existing columns must
/// keep their names. Their order is that of the tables in <c>grader/reference/classes.md</c>.</remarks>
internal static class Gradebook
{
    // The order of releases before 1.23.0. The parts' columns followed 'max_score'.
    private static readonly string[] FormerOrder =
    [
        "student", "score", "max_score", "trials", "failed_scenarios", "note", "submission_hash", "seed_set", "suite_hash", "framework",
        "final_score", "days_late", "handed_in", "commit", "id", "login", "name", "email", "section", "group", "adjustments",
        "with_late_days", "course_release", "state", "arithmetic", "missing_points", "set_score", "open_late_days", "open_question",
        "better_score",
    ];

    /// <summary>Returns a gradebook as a release before 1.23.0 would have written it, so that its hashes can still be recognized.</summary>
    public static string InFormerOrder(string gradebook)
    {
        var rows = CsvTable.ReadRows(gradebook, ',').Select(row => row.Cells).ToList();
        int[] order = [.. rows[0].Index().OrderBy(column => PlaceOf(column.Item)).Select(column => column.Index)];
        return CsvFile.Write(rows.Select(row => order.Select(column => row[column])));

        static int PlaceOf(string name) => FormerOrder.IndexOf(name.StartsWith("part_", StringComparison.Ordinal) ? "max_score" : name);
    }

    /// <summary>Returns the text of the file. The members of a team each get a line, which repeats the result of their
    /// submission.</summary>
    /// <param name="others">The grades of the students for whom no submission counts.</param>
    public static string ToCsv(IReadOnlyList<GradedSubmission> graded, IReadOnlyList<StudentGrade> others)
    {
        var parts = graded.SelectMany(row => row.Result?.Tests ?? []).Select(test => test.Part).Distinct().Order(StringComparer.Ordinal);
        // A line's Result is the scenarios' outcome, which a team shares. Its Grade is one student's final score. Null is an empty cell.
        (string Name, Func<Line, object?> Cell)[] columns =
        [
            ("id", line => line.Member is { Numbers: [var number, ..] }
                ? number
                : line.Person?.IdOf(IdKind.Number) ?? line.Person?.IdOf(IdKind.Canvas)),
            ("login", line => line.Member?.Login ?? line.Person?.IdOf(IdKind.Login)),
            // Without a roster, a person's name may merely repeat the submission's name, and is then left out.
            ("name", line => line.Member?.Name ?? (line.Person?.Name == line.Row?.Submission.Name ? null : line.Person?.Name)),
            ("email", line => line.Person?.IdOf(IdKind.Email)),
            ("section", line => line.Member?.Section),
            ("group", line => line.Member?.Group),
            ("student", line => line.Row?.Submission.Name),
            ("state", line => line.Grade?.State ?? GradeState.Unresolved),
            ("final_score", line => line.Grade?.Score is { } score ? PointsText.Format(score) : null),
            // For example "24 = 30 - 6 (2 days late)".
            ("arithmetic", line => line.Grade?.Arithmetic),
            ("note", line => line.Row is null ? StatusNotes.Describe(line.Grade!) : StatusNotes.Describe(line.Row)),
            // The scenarios' points alone. The late penalty and the instructor's adjustments are included only in final_score.
            ("score", line => line.Result?.Score),
            ("max_score", line => line.Grade is { Score: not null } grade ? grade.MaxScore : line.Result?.MaxScore),
            .. parts.Select(part => ($"part_{part}", (Func<Line, object?>)(line =>
                line.Result?.Tests.Where(test => test.Part == part).Sum(test => test.Score)))),
            ("trials", line => line.Result?.Tests.Sum(test => test.Trials)),
            // A result has a Refusal if the submission was not run, for example because it doesn't compile.
            ("failed_scenarios", line => line.Result is { Refusal: null } run ? run.Tests.Count(test => test.NeedsWork) : null),
            ("handed_in", line => line.Row?.Lateness.At is { } at ? Moment.Format(at) : null),
            // Empty instead of 0 if the submission time (At) is unknown.
            ("days_late", line => line.Row?.Lateness.At is null ? null : line.Row.Lateness.Days),
            ("adjustments", line => string.Join("; ", line.Grade?.Recipient.Adjustments ?? [])),
            // A score that the instructor has set by hand. An excuse is also a ScoreOverride, but has no points.
            ("set_score", line => line.Grade?.Recipient.ScoreOverride is { Excuses: false } set ? PointsText.Format(set.Points) : null),
            // The most points that other graded work of the student would get, if that beats the work that counts.
            ("better_score", line => line.Grade?.BetterPoints is { } better ? PointsText.Format(better) : null),
            // The points of hidden scenarios that were not graded, because this copy of the lab lacks them. They are not in max_score.
            ("missing_points", line => line.Result?.HiddenPoints),
            ("submission_hash", line => line.Result?.SubmissionHash),
            ("commit", line => line.Result?.Commit),
            // The seed from which the trials' seeds are derived, or only an id of those seeds if they come from the instructor's secret.
            ("seed_set", line => line.Result is null ? null : Hex.Format(line.Result.BaseSeed)),
            ("suite_hash", line => line.Result?.SuiteHash),
            ("framework", line => line.Result?.Framework),
            ("course_release", line => line.Result?.CourseRelease),
            // A course may give each student a budget of late days, shared by all labs. Only 'labs course' sees all labs and can spend
            // them, so it needs this lab's scores with 1, 2, ... such days.
            ("with_late_days", line => string.Join(" | ", line.Grade?.WithLateDays.Select(PointsText.Format) ?? [])),
            // open_question is a question for the instructor that matters only if the student spends at least open_late_days late days.
            ("open_question", line => line.Grade?.OpenLateDays?.Question is { } open ? $"{open.Problem}. To decide, {open.Fix}." : null),
            ("open_late_days", line => line.Grade?.OpenLateDays?.Days),
        ];
        var lines = graded.SelectMany(row => row.Grades.DefaultIfEmpty(), (row, grade) => new Line(row, grade))
            .Concat(others.Select(grade => new Line(Row: null, grade)));
        return CsvFile.Write(lines
            .Select(line => columns.Select(column => CsvFile.EscapeFormula($"{column.Cell(line)}")))
            .Prepend(columns.Select(column => column.Name)));
    }

    // Row is null for a student without a submission. Grade is null for a submission whose authors are still unclear.
    private sealed record Line(GradedSubmission? Row, StudentGrade? Grade)
    {
        public LabResult? Result => Row?.Result;

        // The student's entry in the roster; null without a roster.
        public RosterStudent? Member => Grade?.Recipient.Member;

        // The name and all known ids, which are available even without a roster.
        public Person? Person => Grade?.Recipient.Person;
    }
}
