using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>Shows the progress of a series of trials in <c>labs watch</c>, which would otherwise seem to hang for minutes.</summary>
/// <remarks>In a terminal, one line below the other output is rewritten in place, and erased when the series ends. A pipe can't erase
/// anything, so it only gets a line after each quarter of a long series, such as all trials of a grade.</remarks>
/// <param name="total">The number of trials.</param>
/// <param name="isLong">Whether a pipe gets progress lines. A terminal always shows the progress.</param>
internal sealed class WatchProgress(IAnsiConsole console, int total, bool isLong) : IDisposable
{
    private const int PercentPerPipedLine = 25;
    private const string Ellipsis = "...";

    private string _shownLine = "";
    private int _quartersPrinted;

    /// <summary>Shows how many trials are done, and which scenario runs next.</summary>
    public void Show(int done, Scenario next)
    {
        int percent = (int)(100L * done / total);
        string count = $"{percent} % of {Quantity.Count(total, "trial")} done";
        if (console.Profile.Capabilities.Interactive)
        {
            string place = next.IsMine ? MyTests.Folder : $"part {next.Part}";
            Rewrite(CutToWindow($"{count}; {place}: {PlainText.Line(next.Title)}"));
        }
        else if (isLong && percent / PercentPerPipedLine > _quartersPrinted)
        {
            _quartersPrinted = percent / PercentPerPipedLine;
            console.Print($"{Ellipsis} {count}");
        }
    }

    /// <summary>Erases the line in a terminal.</summary>
    public void Dispose() => Rewrite("");

    // A line that reaches the window's edge wraps, and a carriage return would then not lead back to its beginning.
    private string CutToWindow(string line)
    {
        int room = Math.Max(Ellipsis.Length, console.Profile.Width - 1);
        return line.Length <= room ? line : line[..(room - Ellipsis.Length)] + Ellipsis;
    }

    private void Rewrite(string line)
    {
        if (line == _shownLine) return;
        var writer = console.Profile.Out.Writer;
        // The padding erases the rest of the previous line. The cursor ends at the left edge, where the next output must begin.
        writer.Write($"\r{line.PadRight(_shownLine.Length)}\r");
        writer.Flush();
        _shownLine = line;
    }
}
