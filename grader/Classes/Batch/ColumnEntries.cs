using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Shows what a column of the roster holds, so that the instructor can tell whether it grants extensions.</summary>
/// <remarks>Each different text appears once, with its students, as in <c>'2' (bo*, cy*), 'prefers email' (ana)</c>. A single extension may
/// be hidden among many remarks. So an excuse, or a text of a student who may be late, is never left out or cut, and only the rest is kept
/// short.</remarks>
internal static class ColumnEntries
{
    private const int OtherStudentsMin = 3;

    /// <summary>Lists the entries in one line, beginning with those of late students.</summary>
    /// <param name="othersMax">How many of the other entries are shown. If there are only a few, each names more of its students.</param>
    /// <param name="lengthMax">The length beyond which one of the other entries loses its middle.</param>
    public static string Describe(IEnumerable<UnknownCell> cells, int othersMax = 5, int lengthMax = 60)
    {
        // Grouping keeps the order, so the first cell of an entry is that of the student who is most likely to be late.
        var entries = cells.Distinct().OrderBy(cell => cell.Timing).GroupBy(cell => cell.Text).ToList();
        var needed = entries.FindAll(entry => entry.First() is { Timing: not WorkTiming.OnTime } or { IsExcuse: true });
        // A rare entry is more likely to be about one student's score.
        var others = entries.Except(needed).OrderBy(entry => entry.Count()).ToList();
        int studentsMax = Math.Max(OtherStudentsMin, othersMax / Math.Max(1, entries.Count));
        var shown = needed.Select(entry => Quote(entry.Key, entry))
            .Concat(others.Take(othersMax).Select(entry => Quote(PlainText.Line(entry.Key, lengthMax), entry)));
        int leftOut = others.Skip(othersMax).Sum(entry => entry.Count());
        return string.Join(", ", leftOut > 0 ? shown.Append($"and other entries of {Count(leftOut, "student")}") : shown);

        string Quote(string text, IEnumerable<UnknownCell> same) => $"'{text}' ({StudentsOf([.. same], studentsMax)})";
    }

    private static string StudentsOf(UnknownCell[] cells, int studentsMax)
    {
        int named = Math.Max(studentsMax, cells.Count(cell => cell.Timing == WorkTiming.Late || cell.IsExcuse));
        var logins = cells.Take(named).Select(cell => PlainText.Line(cell.Login) + (cell.Timing == WorkTiming.OnTime ? "" : "*"));
        return string.Join(", ", logins) + (cells.Length > named ? $" and {cells.Length - named} more" : "");
    }
}
