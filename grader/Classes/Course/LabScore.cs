using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>One student's score in one lab, parsed from a row of the lab's <see cref="Gradebook"/> for the course totals.</summary>
/// <remarks>
/// <para>The score depends on how many <i>shared late days</i> (penalty-free days for the whole course) are spent on this lab. For example,
/// work worth 30 points that is two days late at 10% a day has the <see cref="Scores"/> 24, 27 and 30.</para>
/// <para>"No submission" has the single score 0. An excused student has no scores, and the total leaves the lab out. Any other student
/// without scores gets no total.</para>
/// </remarks>
/// <param name="Member">The student's name, ids and section, as the row gives them.</param>
/// <param name="Scores">The final score, indexed by the number of late days spent. It ends where more days no longer help.</param>
/// <param name="MaxScore">The maximum points; 0 if the row has no final score.</param>
/// <param name="Note">Why there is no ordinary score, such as <see cref="GradeState.Excused"/>; otherwise empty. The instructor sees it in
/// the totals. It also serves as the state, so replacing it changes <see cref="IsExcused"/>.</param>
internal sealed record LabScore(RosterStudent Member, IReadOnlyList<decimal> Scores, decimal MaxScore, string Note = "")
{
    /// <summary>The <see cref="Note"/> for a student who has no row in the gradebook.</summary>
    public const string Absent = "not in the gradebook";

    private static readonly string[] Ids = ["login", "email", "id"];

    /// <summary>Whether the student doesn't have to do the lab.</summary>
    public bool IsExcused => Note == GradeState.Excused;

    /// <summary>Whether a mark on the learning platform, such as N/A, has excused a student whose work has points.</summary>
    /// <remarks>The mark may then not be meant as an excuse. An excuse that the instructor has entered in the lab's table of score
    /// adjustments is deliberate, and doesn't count here.</remarks>
    public bool HasWorkDespiteMark { get; init; }

    /// <summary>The student's name, or else an id.</summary>
    public string Name =>
        new[] { Member.Name, Member.Login, Member.Email }.Concat(Member.Numbers).FirstOrDefault(name => name.Length > 0, "");

    /// <summary>The number of days by which the work is late, after any extension; null if its time is unknown.</summary>
    public decimal? DaysLate { get; init; }

    /// <summary>Whether the instructor has set the score by hand.</summary>
    public bool IsSet { get; init; }

    /// <summary>The smallest number of late days at which the score depends on <see cref="OpenQuestion"/>; usually null.</summary>
    public decimal? OpenLateDays { get; init; }

    /// <summary>A question for the instructor that matters only with enough late days, for example about a late attempt that can't be
    /// opened.</summary>
    public string OpenQuestion { get; init; } = "";

    /// <summary>Returns the score with this many late days, which must be an index into <see cref="Scores"/>; null if there are no
    /// scores.</summary>
    public decimal? ScoreWithLateDays(int lateDays) => Scores.Count > 0 ? Scores[lateDays] : null;

    /// <summary>Whether a row belongs to a student, and not to a submission whose author is unresolved.</summary>
    /// <remarks>A row without ids can still be a student's: if the lab was graded without a roster, the submission's name identifies the
    /// student.</remarks>
    public static bool HasStudent(NamedColumns columns, TableRow row) =>
        Ids.Append("final_score").Any(name => columns.Cell(row, name).Length > 0) || StateOf(columns, row) != GradeState.Unresolved;

    /// <summary>Parses a row of the gradebook.</summary>
    /// <param name="path">The gradebook's path, for messages.</param>
    /// <param name="lab">The lab's own name, such as <c>raft</c>.</param>
    /// <exception cref="InputException">A number is malformed or negative.</exception>
    public static LabScore Read(string path, string lab, NamedColumns columns, TableRow row)
    {
        // The column 'student' holds the submission's name, which serves as the login if the row has no ids. Turn 'raft-ana' into 'ana', so
        // that the student has the same login in every lab.
        string submission = Cell("student").StartsWith($"{lab}-", StringComparison.OrdinalIgnoreCase)
            ? Cell("student")[(lab.Length + 1)..]
            : Cell("student");
        var member = new RosterStudent(
            Login: Ids.All(id => Cell(id).Length == 0) ? submission : Cell("login"),
            Cell("name"), Cell("email"), Cell("section"), Group: "")
        {
            Numbers = Cell("id").Length == 0 ? [] : [Cell("id")],
        };

        // 'score' has the points that the work earned. 'final_score' also includes the late penalty and the instructor's adjustments.
        if (Cell("final_score").Length == 0)
        {
            string note = StateOf(columns, row) is (GradeState.NoSubmission or GradeState.Excused) and var state ? state : "no final score";
            return new LabScore(member, note == GradeState.NoSubmission ? [0] : [], MaxScore: 0, note)
            {
                HasWorkDespiteMark = note == GradeState.Excused && PointsText.TryParse(Cell("score")) > 0
                    && Cell("adjustments").Length == 0,
            };
        }

        // 'with_late_days' has the scores with one late day, with two, and so on, as in '27 | 30'.
        string[] scores = [Cell("final_score"), .. Cell("with_late_days").Split('|', StringSplitOptions.RemoveEmptyEntries)];
        return new LabScore(member, [.. scores.Select(Number)], Number(Cell("max_score")))
        {
            DaysLate = PointsText.TryParse(Cell("days_late")),
            IsSet = HasSetScore(columns, row),
            OpenLateDays = Cell("open_late_days").Length > 0 ? Number(Cell("open_late_days")) : null,
            OpenQuestion = PlainText.Line(columns.UnescapedCell(row, "open_question"), most: 2000),
        };

        // UnescapedCell removes the apostrophe that guards against spreadsheet formulas. PlainText.Line makes the text safe to print.
        string Cell(string name) => PlainText.Line(columns.UnescapedCell(row, name));

        decimal Number(string text) => PointsText.TryParse(text) is >= 0 and var number
            ? number
            : throw new InputException($"{path}, line {row.Line}: '{text}' is not a number of points; 'labs batch --resume' writes the file again");
    }

    // Releases up to 1.10.0 had no column 'set_score'. The text below is what they wrote, so don't update it when today's wording changes.
    private static bool HasSetScore(NamedColumns columns, TableRow row) => columns.IndexOf("set_score") is null
        ? columns.Cell(row, "adjustments").StartsWith("set to ", StringComparison.Ordinal)
        : columns.Cell(row, "set_score").Length > 0;

    // Release 1.2.0 had no column 'state'. The notes below are what it wrote, so don't update them when today's wording changes.
    private static string StateOf(NamedColumns columns, TableRow row)
    {
        if (columns.IndexOf("state") is not null)
            return columns.Cell(row, "state");

        string note = columns.Cell(row, "note");
        if (note == "no submission")
            return GradeState.NoSubmission;

        return note.StartsWith("unresolved", StringComparison.Ordinal) ? GradeState.Unresolved : GradeState.Graded;
    }
}
