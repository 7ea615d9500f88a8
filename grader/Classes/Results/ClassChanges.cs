using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Tells the instructor whose sources or final scores have changed since the last run, by comparing the old and the new
/// gradebook.</summary>
/// <remarks>A <i>gradebook</i> is the CSV file with a row for each student of a lab. This class works on the text of such files, and can
/// also compare two tables of the term's totals. A column that a table lacks reads as empty. A typical message is "ana resubmitted, and
/// previously had 20 points. Now: 24 = 30 - 6 (2 days late)."</remarks>
internal static class ClassChanges
{
    // The rows of the two tables are matched by the first of these cells that isn't empty.
    private static readonly string[] NameColumns = ["login", "student", "email", "id"];

    /// <summary>Describes the changes, in one message for each student.</summary>
    /// <param name="before">The text of the previous table; null on the first run, when no changes are reported.</param>
    /// <param name="now">The text of the new table.</param>
    /// <param name="scores">The heading of the column with the scores.</param>
    /// <param name="known">The names of the submissions whose counted sources an earlier run had already seen. If such a submission's hash
    /// has changed, the student hasn't resubmitted: another of the old uploads or commits now counts.</param>
    public static IEnumerable<string> Between(string? before, string now, string scores = "final_score", IReadOnlySet<string>? known = null)
    {
        if (before is null) yield break;
        var unmatchedOldRows = Read(before, scores).DistinctBy(row => row.Name).ToDictionary(row => row.Name);
        foreach (var current in Read(now, scores).DistinctBy(row => row.Name))
        {
            unmatchedOldRows.Remove(current.Name, out var previous);
            string? change = previous is null
                ? "is new"
                : DescribeChange(previous, current, isKnown: known?.Contains(current.Submission) == true);
            string explanation = current.Arithmetic.Length > 0 ? current.Arithmetic : current.Points;
            if (change is not null) yield return $"{current.Name} {change}. Now: {explanation}.";
        }

        foreach (var gone in unmatchedOldRows.Values.Where(row => row.Score.Length > 0))
            yield return $"{gone.Name} had {gone.Points}, and is no longer in the gradebook.";
    }

    /// <summary>Lists the names of the submissions whose students' final scores differ from those in the previous gradebook.</summary>
    public static IEnumerable<string> Rescored(string? before, string now) => before is null ? [] :
        from current in Read(now, "final_score")
        join previous in Read(before, "final_score") on current.Name equals previous.Name
        where previous.Points != current.Points
        select current.Submission;

    // Returns the words that follow the student's name, or null if nothing worth reporting has changed.
    private static string? DescribeChange(StudentRow previous, StudentRow current, bool isKnown)
    {
        if (previous.Sources != current.Sources && previous.Sources.Length > 0 && current.Sources.Length > 0)
            return isKnown ? $"had {previous.Points} with another version" : $"resubmitted, and previously had {previous.Points}";

        if (previous.Points != current.Points) return $"had {previous.Points}";
        return current.Better > previous.Better ? "has work that would get more points" : null;
    }

    /// <summary>Reads the table of the last run; null if there is none. It is about to be replaced, so any encoding is accepted.</summary>
    public static string? ReadPrevious(UserPath file) =>
        File.Exists(file) ? TextDecoder.Decode(InputFile.Read(file), file.Encoding).Text : null;

    private static IEnumerable<StudentRow> Read(string gradebook, string scores)
    {
        NamedColumns? columns = null;
        try
        {
            columns = NamedColumns.Find(Table.Parse(name: "", Encoding.UTF8.GetBytes(gradebook)), head => head.IndexOf(scores) is not null);
        }
        catch (InputException)
        {
            // Another program has damaged the file, which is about to be replaced. Then all students are new.
        }

        if (columns is null) yield break;
        // Skip the rows with neither a login nor a score, such as that of a submission whose author is unknown.
        foreach (var row in columns.Rows.Where(row => columns.Cell(row, "login").Length + columns.Cell(row, scores).Length > 0))
        {
            // UnescapedCell removes the apostrophe that the grader puts before any text that a spreadsheet would take for a formula.
            string name = NameColumns.Select(column => columns.UnescapedCell(row, column)).FirstOrDefault(text => text.Length > 0, "");
            yield return new(
                Name: PlainText.Line(name),
                Sources: columns.Cell(row, "submission_hash"),
                Score: columns.Cell(row, scores),
                Arithmetic: columns.UnescapedCell(row, "arithmetic"),
                Submission: columns.UnescapedCell(row, "student"),
                Better: PointsText.TryParse(columns.Cell(row, "better_score")) ?? 0);
        }
    }

    /// <summary>The cells of one student's row.</summary>
    /// <param name="Sources">From <c>submission_hash</c>: the hash of the graded sources; empty if there are none.</param>
    /// <param name="Score">The final score as written; empty if there is none.</param>
    /// <param name="Arithmetic">From <c>arithmetic</c>: the explanation of the score, such as "24 = 30 - 6 (2 days late)".</param>
    /// <param name="Submission">From <c>student</c>, which in a gradebook has the submission's name, despite its heading.</param>
    /// <param name="Better">From <c>better_score</c>: the most points that other graded work would get; 0 if none beats the work that
    /// counts.</param>
    private sealed record StudentRow(string Name, string Sources, string Score, string Arithmetic, string Submission, decimal Better)
    {
        public string Points =>
            PointsText.TryParse(Score) is { } score ? $"{PointsText.Format(score)} point{(score == 1 ? "" : "s")}" : "no final score";
    }
}
