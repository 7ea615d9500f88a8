using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>The lines that a report repeats at its end if they have scrolled off the screen, such as the reason for a failure.</summary>
/// <remarks>Create it just before the lines are printed for the first time, and count all rows from there on.</remarks>
internal sealed class Reminder(List<ReportLine> lines)
{
    private int _rowsSince;

    public List<ReportLine> Lines => lines;

    /// <summary>Returns the first two lines of a failure's report.</summary>
    public static IEnumerable<ReportLine> TitleAndReason(IEnumerable<ReportLine> report) => report.Take(2);

    public void AddRows(int rows) => _rowsSince += rows;

    /// <summary>Whether the lines will be off the screen after some more rows.</summary>
    public bool ScrollsOff(IAnsiConsole console, int moreRows) => _rowsSince + moreRows > console.Profile.Height;
}
