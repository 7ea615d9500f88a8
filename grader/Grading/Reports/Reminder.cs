using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>Tracks whether a report's most important lines, such as the reason for a failure, have scrolled off the screen, so that the
/// report can repeat them at its end.</summary>
/// <remarks>Create it just before the lines are printed for the first time, and pass every row that is printed from then on to
/// <see cref="AddRows"/>.</remarks>
internal sealed class Reminder(List<ReportLine> lines)
{
    private int _rowsPrinted;

    public List<ReportLine> Lines => lines;

    /// <summary>Returns the first two lines of a failure's report.</summary>
    public static IEnumerable<ReportLine> TitleAndReason(IEnumerable<ReportLine> report) => report.Take(2);

    public void AddRows(int rows) => _rowsPrinted += rows;

    /// <summary>Whether the first of the lines will be off the screen once <paramref name="moreRows"/> further rows have been
    /// printed.</summary>
    public bool ScrollsOff(IAnsiConsole console, int moreRows) => _rowsPrinted + moreRows > console.Profile.Height;
}
