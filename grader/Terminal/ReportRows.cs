using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Terminal;

/// <summary>Lays out a failure report for the console: turns its logical <i>lines</i> into the <i>rows</i> that are printed.</summary>
/// <remarks>On a terminal, lines are wrapped to the window and highlighted according to their style. A file or a pipe gets them
/// unchanged.</remarks>
internal static class ReportRows
{
    public static IEnumerable<string> Rows(this IAnsiConsole console, IEnumerable<ReportLine> lines)
    {
        if (!console.Profile.Out.IsTerminal) return lines.Select(line => line.ToString());
        // The console reports NoColors if the user has set NO_COLOR. Bold is then left out too.
        bool hasStyles = console.Profile.Capabilities is { Ansi: true, ColorSystem: not ColorSystem.NoColors };
        return lines.SelectMany(line => Wrap(console, line), (line, row) => hasStyles ? Styled(row, line.Style) : row);
    }

    public static void Print(this IAnsiConsole console, IEnumerable<ReportLine> lines)
    {
        foreach (string row in console.Rows(lines)) console.PrintWrapped(row);
    }

    private static List<string> Wrap(IAnsiConsole console, ReportLine line)
    {
        int width = console.Profile.Width;
        // Break ordinary text between its words. StaysWhole marks a command or a link, which a line break would spoil for pasting.
        if (!line.StaysWhole || width <= 0) return line.Wrap(width);

        // The terminal itself wraps such a line, possibly in the middle of a word. For a command, console.Wrap avoids that by padding with
        // spaces. But the report is sized to fit on one screen, so use the padded form only if it takes no extra row.
        string plain = line.ToString();
        string padded = console.Wrap(plain);
        bool needsAnotherRow = (padded.Length - 1) / width > (plain.Length - 1) / width;
        return [needsAnotherRow ? plain : padded];
    }

    // The ANSI escape codes are 1 for bold, 31 for red, 36 for cyan, and 0 to reset.
    private static string Styled(string row, LineStyle style) => style switch
    {
        // A Lead is the line of a timeline that shows the likely cause of the failure.
        LineStyle.Title or LineStyle.Lead => $"\e[1m{row}\e[0m",
        LineStyle.Reason => $"\e[31m{row}\e[0m",
        LineStyle.Code => $"\e[36m{row}\e[0m",
        _ => row,
    };
}
