using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>Shows how far a run of trials has got, because all trials of a grade can take minutes, and <c>watch</c> would seem to
/// hang.</summary>
/// <remarks>In a terminal, one line below the screen is rewritten in place, and erased when the run ends. A pipe can't erase anything, so
/// it only gets a line after each quarter of a long run.</remarks>
/// <param name="total">The number of trials in the run.</param>
/// <param name="isLong">Whether the run has all trials of a grade.</param>
internal sealed class WatchProgress(IAnsiConsole console, int total, bool isLong) : IDisposable
{
    private const int PercentPerPipedLine = 25;
    private const string Ellipsis = "...";

    private string _shown = "";
    private int _pipedLines;

    /// <summary>Shows that some trials are done, and that the next one belongs to this scenario.</summary>
    public void Show(int done, Scenario next)
    {
        int percent = (int)(100L * done / total);
        string count = $"{percent} % of {Quantity.Count(total, "trial")} done";
        if (console.Profile.Capabilities.Interactive)
        {
            string place = next.IsMine ? MyTests.Folder : $"part {next.Part}";
            Rewrite(CutToWindow($"{count}; {place}: {PlainText.Line(next.Title)}"));
        }
        else if (isLong && percent / PercentPerPipedLine > _pipedLines)
        {
            _pipedLines = percent / PercentPerPipedLine;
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
        if (line == _shown) return;
        var writer = console.Profile.Out.Writer;
        writer.Write($"\r{line.PadRight(_shown.Length)}\r");
        writer.Flush();
        _shown = line;
    }
}
