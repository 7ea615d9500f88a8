using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Shows what a column of the roster holds, so that the instructor can tell whether it grants extensions.</summary>
/// <remarks>Each different text appears once, with its students, as in <c>'2' (bo*, cy*), 'prefers email' (ana)</c>. A single extension may
/// be hidden among many remarks. So a text of a student who may be late is never left out or cut, and only the rest is kept
/// short.</remarks>
internal static class ColumnEntries
{
    private const int OtherEntriesMax = 5;
    private const int OtherEntryLengthMax = 60;
    private const int OtherStudentsMax = 3;

    /// <summary>Lists the entries in one line, beginning with those of late students.</summary>
    public static string Describe(IEnumerable<UnknownCell> cells)
    {
        // Grouping keeps the order, so the first cell of an entry is that of the student who is most likely to be late.
        var entries = cells.OrderBy(cell => cell.Timing).GroupBy(cell => cell.Text).ToList();
        int needed = entries.Count(entry => entry.First().Timing != WorkTiming.OnTime);
        var shown = entries.Take(needed + OtherEntriesMax).Select((entry, index) =>
            $"'{(index < needed ? entry.Key : PlainText.Line(entry.Key, OtherEntryLengthMax))}' ({StudentsOf([.. entry.Distinct()])})");
        int leftOut = entries.Skip(needed + OtherEntriesMax).Sum(entry => entry.Count());
        return string.Join(", ", leftOut > 0 ? shown.Append($"and other entries of {Count(leftOut, "student")}") : shown);
    }

    private static string StudentsOf(UnknownCell[] cells)
    {
        int named = Math.Max(OtherStudentsMax, cells.Count(cell => cell.Timing == WorkTiming.Late));
        var logins = cells.Take(named).Select(cell => PlainText.Line(cell.Login) + (cell.Timing == WorkTiming.OnTime ? "" : "*"));
        return string.Join(", ", logins) + (cells.Length > named ? $" and {cells.Length - named} more" : "");
    }
}
