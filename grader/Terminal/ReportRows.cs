using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Terminal;

/// <summary>Fits the lines of a failure's report to a terminal, with a little bold and colour. A pipe gets them as they are.</summary>
internal static class ReportRows
{
    public static IEnumerable<string> Rows(this IAnsiConsole console, IEnumerable<ReportLine> lines)
    {
        if (!console.Profile.Out.IsTerminal) return lines.Select(line => line.ToString());
        // With NO_COLOR, the console has no colours.
        bool hasStyles = console.Profile.Capabilities is { Ansi: true, ColorSystem: not ColorSystem.NoColors };
        return lines.SelectMany(line => Wrap(console, line), (line, row) => hasStyles ? Styled(row, line.Style) : row);
    }

    public static void Print(this IAnsiConsole console, IEnumerable<ReportLine> lines)
    {
        foreach (string row in console.Rows(lines)) console.PrintFitted(row);
    }

    private static List<string> Wrap(IAnsiConsole console, ReportLine line)
    {
        int width = console.Profile.Width;
        if (!line.StaysWhole || width <= 0) return line.Wrap(width);

        // The report has no row to spare for keeping the words of a command whole.
        string plain = line.ToString();
        string fitted = console.Fit(plain);
        bool needsAnotherRow = (fitted.Length - 1) / width > (plain.Length - 1) / width;
        return [needsAnotherRow ? plain : fitted];
    }

    private static string Styled(string row, LineStyle style) => style switch
    {
        LineStyle.Title or LineStyle.Lead => $"\e[1m{row}\e[0m",
        LineStyle.Reason => $"\e[31m{row}\e[0m",
        LineStyle.Code => $"\e[36m{row}\e[0m",
        _ => row,
    };
}
