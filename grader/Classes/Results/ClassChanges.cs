using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Lists the students whose sources or final scores differ between two gradebooks, or two tables of totals.</summary>
internal static class ClassChanges
{
    private static readonly string[] NameColumns = ["login", "student", "email", "id"];

    /// <summary>Describes the changes, one sentence for each student. Before the first gradebook, there are none.</summary>
    /// <param name="before">The last table.</param>
    /// <param name="now">The new one.</param>
    /// <param name="scores">The heading of the scores.</param>
    /// <param name="known">The submissions whose counted sources an earlier run has seen.</param>
    public static IEnumerable<string> Between(string? before, string now, string scores = "final_score", IReadOnlySet<string>? known = null)
    {
        if (before is null) yield break;
        var old = Read(before, scores).DistinctBy(line => line.Name).ToDictionary(line => line.Name);
        foreach (var line in Read(now, scores).DistinctBy(line => line.Name))
        {
            old.Remove(line.Name, out var last);
            string? change = last is null ? "is new" : ChangeOf(last, line, isKnown: known?.Contains(line.Submission) == true);
            string current = line.Arithmetic.Length > 0 ? line.Arithmetic : line.Points;
            if (change is not null) yield return $"{line.Name} {change}. Now: {current}.";
        }

        foreach (var gone in old.Values.Where(line => line.Score.Length > 0))
            yield return $"{gone.Name} had {gone.Points}, and is no longer in the gradebook.";
    }

    /// <summary>Lists the submissions whose students have another final score than in the last gradebook.</summary>
    public static IEnumerable<string> Rescored(string? before, string now) => before is null ? [] :
        from line in Read(now, "final_score")
        join last in Read(before, "final_score") on line.Name equals last.Name
        where last.Points != line.Points
        select line.Submission;

    private static string? ChangeOf(Line last, Line line, bool isKnown)
    {
        if (last.Sources != line.Sources && last.Sources.Length > 0 && line.Sources.Length > 0)
            return isKnown ? $"had {last.Points} with another version" : $"resubmitted, and previously had {last.Points}";

        if (last.Points != line.Points) return $"had {last.Points}";
        return line.Better > last.Better ? "has work that would get more points" : null;
    }

    // A submission whose author is unknown has a line, too, but no student.
    private static IEnumerable<Line> Read(string gradebook, string scores)
    {
        NamedColumns? columns = null;
        try
        {
            columns = NamedColumns.Find(Table.Parse("", Encoding.UTF8.GetBytes(gradebook)), head => head.IndexOf(scores) is not null);
        }
        catch (InputException)
        {
            // Another program has damaged the file, which is about to be replaced. Then all students are new.
        }

        if (columns is null) yield break;
        foreach (var row in columns.Rows.Where(row => columns.Cell(row, "login").Length + columns.Cell(row, scores).Length > 0))
        {
            string name = NameColumns.Select(column => columns.Text(row, column)).FirstOrDefault(text => text.Length > 0, "");
            yield return new(
                PlainText.Line(name), columns.Cell(row, "submission_hash"), columns.Cell(row, scores), columns.Text(row, "arithmetic"),
                columns.Text(row, "student"), PointsText.Read(columns.Cell(row, "better_score")) ?? 0);
        }
    }

    private sealed record Line(string Name, string Sources, string Score, string Arithmetic, string Submission, decimal Better)
    {
        public string Points => PointsText.Read(Score) is { } score ? $"{PointsText.Write(score)} point{(score == 1 ? "" : "s")}" : "no final score";
    }
}
