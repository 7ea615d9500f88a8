using System.Text;
using Labs.Reporting;

namespace Labs.Grader.Files;

/// <summary>Reads a table from a text file, and finds its separator.</summary>
internal static class TextTable
{
    private const int SampleLinesMax = 100;
    private const int SampleCharsMax = 256 * 1024;

    // If two fit equally well, the first wins, because it is less likely to be part of a cell's text.
    private static readonly OrderedDictionary<char, string> Separators = new()
    {
        ['\t'] = "tabs",
        [';'] = "semicolons",
        ['|'] = "vertical bars",
        [','] = "commas",
    };

    /// <summary>Reads a table.</summary>
    /// <exception cref="InputException">The content is not a table, or is too large.</exception>
    public static Table Read(string name, byte[] content, Encoding? encoding)
    {
        var source = TextDecoder.Decode(content, encoding);
        CheckText(name, source);
        // DOS programs end a file with Ctrl-Z.
        string text = source.Text.TrimEnd('\u001A');
        var (declared, line) = SeparatorLine(text);
        text = text[line.Length..];
        char separator = declared ?? Guess(text);
        int lines = Math.Max(text.AsSpan().Count('\n'), text.AsSpan().Count('\r'));
        Table.CheckSize(name, lines, lines + text.AsSpan().Count(separator));
        try
        {
            var csv = CsvTable.Read(text, separator, firstLine: declared is null ? 1 : 2);
            string form = $"{Encodings.NameOf(source.Encoding)}, separated by {Separators.GetValueOrDefault(separator, $"'{separator}'")}";
            return new Table([.. Enumerable.Range(0, csv.Count).Select(row => new TableRow(csv.Line(row), csv.Row(row)))], form)
            {
                Source = source,
                Separator = separator,
            };
        }
        catch (FormatException error)
        {
            throw new InputException($"{name} can't be read: {error.Message}; add the closing mark, or remove the opening one");
        }
    }

    private static void CheckText(string name, DecodedText source)
    {
        const string Fix = "save the file as \"CSV UTF-8\" or as an Excel workbook (.xlsx)";
        if (source.Text.StartsWith("%PDF-", StringComparison.Ordinal)) throw new InputException($"{name} is not a table; {Fix}");
        if (source.Text.EndsWith("\0\0\0\0", StringComparison.Ordinal))
            throw new InputException($"{name} is damaged, or is not a table: it ends with zero bytes; restore it from a backup, or {Fix}");
        if (source.Text.IndexOf('\0') is >= 0 and var at)
            throw new InputException($"{name}, line {source.LineAt(at)}: there is a zero byte, so this is not a table in {Encodings.NameOf(source.Encoding)}; {Fix}, or pass --encoding with the file's encoding, such as utf-16");
        _ = source.RequireIntact(name, Fix, hasOption: true);
    }

    private static (char? Separator, string Line) SeparatorLine(string text)
    {
        int end = text.AsSpan().IndexOfAny('\r', '\n');
        if (end < 0 || text.AsSpan(0, end).Trim('"') is not ['s' or 'S', 'e' or 'E', 'p' or 'P', '=', var separator, .. var rest])
            return (null, "");
        if (rest.ContainsAnyExcept(separator, ' ')) return (null, "");
        return (separator, text[..(end + (text.AsSpan(end).StartsWith("\r\n") ? 2 : 1))]);
    }

    private static char Guess(string text)
    {
        string start = text[..Math.Min(text.Length, SampleCharsMax)];
        string[] lines = [.. start.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Take(SampleLinesMax)];
        // A header such as "a","b" leaves no doubt, even if a later cell has several lines with other separators.
        if (lines is [['"', .., '"'] head, ..] && head.Contains("\",\"", StringComparison.Ordinal) && !head.AsSpan().ContainsAny("\t;|"))
            return ',';
        var (best, fit) = Separators.Keys.Select(separator => (separator, Fit: Fit(lines, separator))).MaxBy(guess => guess.Fit);
        // A character that splits only a few lines is part of their text, in a table with one column.
        return fit >= Math.Max(lines.Length, 1) ? best : ',';
    }

    // The right separator splits most lines, into the same number of cells. In prose, a space follows it.
    private static int Fit(string[] lines, char separator)
    {
        var split = lines.Select(line => Cells(line, separator)).Where(cells => cells.Count > 1).ToList();
        if (split.Count == 0) return 0;
        return (2 * split.Count)
            + split.CountBy(cells => cells.Count).Max(width => width.Value)
            - split.Count(cells => separator != '\t' && cells.Skip(1).All(cell => cell.StartsWith(' ')));
    }

    private static IReadOnlyList<string> Cells(string line, char separator)
    {
        // The line may end inside a quoted cell.
        try
        {
            return CsvTable.Read(line.AsSpan().Count('"') % 2 == 0 ? line : line + '"', separator).Row(0);
        }
        catch (FormatException)
        {
            return [];
        }
    }
}
