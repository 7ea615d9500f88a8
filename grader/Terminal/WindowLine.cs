using System.Text;
using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Terminal;

/// <summary>Fits text into a window, so that the terminal breaks no word, path or seed.</summary>
internal static partial class WindowLine
{
    // Stands for the spaces of a command while its line is wrapped.
    private const char Glue = '\0';

    /// <summary>Breaks each line between its words, and indents the rest. A word that is wider than the window stays whole.</summary>
    /// <remarks>A command must stay one line, so that it can be pasted into any shell. If it is too long, it gets spaces up to the
    /// window's edge instead.</remarks>
    public static string Fit(string text, int width)
    {
        if (text.Length <= width || width <= 0) return text;
        return string.Join(Environment.NewLine, text.Split(["\r\n", "\n"], StringSplitOptions.None).SelectMany(line => Rows(line, width)));
    }

    private static IEnumerable<string> Rows(string line, int width)
    {
        if (line.Length <= width || MustNotWrap().IsMatch(line)) return [line];
        string glued = Command().Replace(line, command => command.Value.Replace(' ', Glue));
        // Later rows are indented as far as the prefix reaches, but a third of the window remains for the text.
        int indent = HangingPrefix().Match(glued[..(width * 2 / 3)]).Length;
        return new ReportLine(glued[..indent], glued[indent..]).Wrap(width)
            .Select(row => indent == 0 ? row.TrimStart(' ') : row)
            .Select(row => Padded(row.Replace(Glue, ' '), indent, width));
    }

    // The terminal itself wraps a row that is too long, at the window's edge. If a word would straddle the edge, this fills the screen's
    // line with spaces, so that the word begins on the next one, after the indent. A shell ignores these spaces.
    private static string Padded(string row, int indent, int width)
    {
        if (row.Length <= width) return row;
        var text = new StringBuilder();
        // The columns that are used in the current line of the screen.
        int column = 0;
        // Each word comes with the spaces before it.
        foreach (string argument in ShellWord.WordsOf(row))
        {
            string word = argument;
            string bare = word.TrimStart();
            bool straddlesEdge = column > 0 && column + word.Length > width;
            if (straddlesEdge && bare.Length < width)
            {
                text.Append(' ', width - column);
                word = new string(' ', Math.Max(1, Math.Min(indent, width - bare.Length))) + bare;
                column = 0;
            }

            text.Append(word);
            // A line that is exactly full has the value width, and not 0.
            column = ((column + word.Length - 1) % width) + 1;
        }

        return text.ToString();
    }

    // A row with colours is already fitted. A line of code, as in "    12 | int x;", and the marks below it must break at the same column.
    [GeneratedRegex(@"\e|\A[ \d]{6} \| ", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex MustNotWrap();

    // Matches what precedes the text: columns, an indented label, the mark of a list's item, or spaces.
    // In this order, that is the start of "raft  3 of 4", "  next: run it", "1. Run it" and "  Run it".
    [GeneratedRegex(@"\A(?:.*\S  +(?=\S)| +\w+: | *(?:\d+\.|-) | *)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex HangingPrefix();

    // A command ends with its quotation marks, or else with its clause. The words labs, dotnet, git and cd also occur in prose.
    // The pattern's lines match:
    // 1. a quoted command, as in "try 'git pull' first";
    // 2. the script's path, such as "./lab" or "../lab", after a space or at the start;
    // 3. or one of those four words where a command is expected, as in "next: dotnet test" or "run git pull", but not in "all labs pass";
    // 4. the arguments after 2 or 3, up to ", " or "; " outside quotation marks.
    [GeneratedRegex(
        """
        (?<=\A|[ ]) '(?:\S*[/\\]lab|labs|dotnet|git)[ ][^']*'
        | (?: (?<=\A|[ ]) (?:\S*[/\\]lab|'[^']*/lab'|"[^"]*\\lab")
            | (?<=\A[ ]*|[ ][ ]|:[ ]|\b(?:[Rr]un|see|use|with|write|under)[ ]) (?:labs|dotnet|git|cd) )
          [ ] (?:'[^']*'|"[^"]*"|(?![,;][ ]).)*
        """,
        RegexOptions.IgnorePatternWhitespace,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Command();
}
