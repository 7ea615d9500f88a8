using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A student's line in the gradebook of a lab.</summary>
/// <param name="Scores">The final score without a shared late day, with one, and so on; none if the score is not settled.</param>
/// <param name="MaxScore">The maximum points; 0 if the student has no score.</param>
/// <param name="Note">Why the student has no final score, such as <see cref="GradeState.Excused"/>; empty if there is one.</param>
internal sealed record LabScore(RosterStudent Member, IReadOnlyList<decimal> Scores, decimal MaxScore, string Note = "")
{
    /// <summary>The note on a student who has no line.</summary>
    public const string Absent = "not in the gradebook";

    private static readonly string[] Ids = ["login", "email", "id"];

    /// <summary>Whether the student needn't do the lab, so that the total leaves it out.</summary>
    public bool IsExcused => Note == GradeState.Excused;

    /// <summary>Whether a mark in the LMS has excused a student whose work has points, which an untouched skeleton hasn't.</summary>
    public bool HasWorkDespiteMark { get; init; }

    /// <summary>The student's name, or else an id.</summary>
    public string Name =>
        new[] { Member.Name, Member.Login, Member.Email }.Concat(Member.Numbers).FirstOrDefault(name => name.Length > 0, "");

    /// <summary>The number of days by which the work is late, after any extension; null if its time is unknown.</summary>
    public decimal? DaysLate { get; init; }

    /// <summary>Whether the instructor has set the score.</summary>
    public bool IsSet { get; init; }

    /// <summary>The fewest shared late days with which the score is not settled; null for most.</summary>
    public decimal? OpenLateDays { get; init; }

    /// <summary>What the instructor must decide before that many days can be spent.</summary>
    public string OpenQuestion { get; init; } = "";

    /// <summary>Returns the final score with some shared late days; null if it is not settled.</summary>
    public decimal? With(int lateDays) => Scores.Count > 0 ? Scores[lateDays] : null;

    /// <summary>Whether a line belongs to a student. Without a roster, the submission's name stands for the student.</summary>
    public static bool HasStudent(NamedColumns columns, TableRow row) =>
        Ids.Append("final_score").Any(name => columns.Cell(row, name).Length > 0) || StateOf(columns, row) != GradeState.Unresolved;

    /// <summary>Reads a line.</summary>
    /// <exception cref="InputException">A number is wrong.</exception>
    public static LabScore Read(string path, string lab, NamedColumns columns, TableRow row)
    {
        string submission = Cell("student").StartsWith($"{lab}-", StringComparison.OrdinalIgnoreCase)
            ? Cell("student")[(lab.Length + 1)..]
            : Cell("student");
        var member = new RosterStudent(Ids.All(id => Cell(id).Length == 0) ? submission : Cell("login"), Cell("name"), Cell("email"), Cell("section"), Group: "")
        {
            Numbers = Cell("id").Length == 0 ? [] : [Cell("id")],
        };
        if (Cell("final_score").Length == 0)
        {
            string note = StateOf(columns, row) is (GradeState.NoSubmission or GradeState.Excused) and var state ? state : "no final score";
            return new LabScore(member, note == GradeState.NoSubmission ? [0] : [], MaxScore: 0, note)
            {
                HasWorkDespiteMark = note == GradeState.Excused && PointsText.Read(Cell("score")) > 0 && Cell("adjustments").Length == 0,
            };
        }

        string[] scores = [Cell("final_score"), .. Cell("with_late_days").Split('|', StringSplitOptions.RemoveEmptyEntries)];
        return new LabScore(member, [.. scores.Select(Number)], Number(Cell("max_score")))
        {
            DaysLate = PointsText.Read(Cell("days_late")),
            IsSet = HasSetScore(columns, row),
            OpenLateDays = Cell("open_late_days").Length > 0 ? Number(Cell("open_late_days")) : null,
            OpenQuestion = PlainText.Line(columns.Text(row, "open_question"), most: 2000),
        };

        string Cell(string name) => PlainText.Line(columns.Text(row, name));

        decimal Number(string text) => PointsText.Read(text) is >= 0 and var number
            ? number
            : throw new InputException($"{path}, line {row.Line}: '{text}' is not a number of points; 'labs batch --resume' writes the file again");
    }

    // Releases up to 1.10.0 had no column for this. These are their words, so they must not follow changes of today's.
    private static bool HasSetScore(NamedColumns columns, TableRow row) => columns.IndexOf("set_score") is null
        ? columns.Cell(row, "adjustments").StartsWith("set to ", StringComparison.Ordinal)
        : columns.Cell(row, "set_score").Length > 0;

    // Release 1.2.0 had no column for the state. These are its words, so they must not follow changes of today's notes.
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
