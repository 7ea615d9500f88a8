using System.Text;
using Labs.Reporting;

namespace Labs.Grader.Files;

/// <summary>Reads a CSV file or a similar text table, whose separator is not known in advance.</summary>
/// <remarks>Cells are separated by commas, semicolons, tabs or bars, depending on the exporting program and the country. A first line such
/// as <c>sep=;</c>, a convention of Excel, declares the separator. Otherwise, each candidate is scored on a sample of rows, and the best
/// score wins. The first line alone is not enough, because it may be a title above the header.</remarks>
internal static class TextTable
{
    private const int SampleRowsMax = 100;

    // The candidates, with their names for messages. A tie goes to the earlier candidate, which is less likely to occur in a cell's text.
    private static readonly OrderedDictionary<char, string> Separators = new()
    {
        ['\t'] = "tabs",
        [';'] = "semicolons",
        ['|'] = "vertical bars",
        [','] = "commas",
    };

    /// <summary>Decodes the content, finds its separator, and parses it into rows.</summary>
    /// <param name="name">The file's name, for error messages.</param>
    /// <param name="encoding">The value of <c>--encoding</c>, or null. It applies only if the content is not Unicode.</param>
    /// <exception cref="InputException">The content is not a table, or is too large.</exception>
    public static Table Read(string name, byte[] content, Encoding? encoding)
    {
        var source = TextDecoder.Decode(content, encoding);
        RejectBinaryOrDamaged(name, source);
        // DOS programs end a file with Ctrl-Z.
        string text = source.Text.TrimEnd('\u001A');
        var (declared, declarationLine) = ReadSeparatorDeclaration(text);
        text = text[declarationLine.Length..];
        // Reject a huge table before parsing it. For the estimate, lines may end with LF, CRLF or CR, and each cell ends at a separator or
        // a line break.
        int lines = Math.Max(text.AsSpan().Count('\n'), text.AsSpan().Count('\r'));
        Table.CheckSize(name, rows: lines, cells: lines);
        char separator = declared ?? GuessSeparator(text);
        Table.CheckSize(name, rows: lines, cells: lines + text.AsSpan().Count(separator));
        try
        {
            // A quoted cell may span several lines, so csv.Line gives the line on which a row begins. The "sep=" line was cut off above,
            // but still counts in these line numbers.
            var csv = CsvTable.Read(text, separator, firstLine: declared is null ? 1 : 2);
            string description = $"{Encodings.NameOf(source.Encoding)}, separated by {Separators.GetValueOrDefault(separator, $"'{separator}'")}";
            return new Table([.. Enumerable.Range(0, csv.Count).Select(row => new TableRow(csv.Line(row), csv.Row(row)))], description)
            {
                Source = source,
                Separator = separator,
            };
        }
        // A quoted cell is never closed.
        catch (FormatException error)
        {
            throw new InputException($"{name} can't be read: {error.Message}; add the closing mark, or remove the opening one");
        }
    }

    private static void RejectBinaryOrDamaged(string name, DecodedText source)
    {
        const string Fix = "save the file as \"CSV UTF-8\" or as an Excel workbook (.xlsx)";
        if (source.Text.StartsWith("%PDF-", StringComparison.Ordinal)) throw new InputException($"{name} is not a table; {Fix}");
        if (IsMarkup(source.Text))
            throw new InputException($"{name} is not a table, but a web page or XML; open it in a spreadsheet, and {Fix}");
        if (source.Text.EndsWith("\0\0\0\0", StringComparison.Ordinal))
            throw new InputException($"{name} is damaged, or is not a table: it ends with zero bytes; restore it from a backup, or {Fix}");
        if (source.Text.IndexOf('\0') is >= 0 and var at)
            throw new InputException($"{name}, line {source.LineAt(at)}: there is a zero byte, so this is not a table in {Encodings.NameOf(source.Encoding)}; {Fix}, or pass --encoding with the file's encoding, such as utf-16");
        // Throws if decoding met invalid bytes. With hasOption, the message also suggests --encoding.
        _ = source.RequireIntact(name, Fix, hasOption: true);
    }

    // Some registrars' systems save a web page, a web archive or Excel's old XML format as '.xls', because Excel opens them all.
    private static bool IsMarkup(string text) =>
        (text.AsSpan().TrimStart().StartsWith('<') || text.StartsWith("MIME-Version:", StringComparison.OrdinalIgnoreCase))
        && (text.Contains("<table", StringComparison.OrdinalIgnoreCase) || text.Contains("<html", StringComparison.OrdinalIgnoreCase));

    // Recognizes a first line such as sep=; which may be quoted, or padded with spaces and more separators. Returns the separator and the
    // whole line including its line break, or (null, "") if there is no such line.
    private static (char? Separator, string Line) ReadSeparatorDeclaration(string text)
    {
        int end = text.AsSpan().IndexOfAny('\r', '\n');
        if (end < 0 || text.AsSpan(0, end).Trim('"') is not ['s' or 'S', 'e' or 'E', 'p' or 'P', '=', var separator, .. var rest])
            return (null, "");
        if (rest.ContainsAnyExcept(separator, ' ')) return (null, "");
        return (separator, text[..(end + (text.AsSpan(end).StartsWith("\r\n") ? 2 : 1))]);
    }

    private static char GuessSeparator(string text)
    {
        var samples = Separators.Keys.Select(separator => (Separator: separator, Rows: SampleOf(text, separator))).ToList();
        // A wrong candidate misses the quotation mark that opens a cell of several lines, and takes those lines for rows. If they are code,
        // it may split all of them. So a line doesn't count if any candidate finds it inside a cell.
        var insideCells = samples.SelectMany(sample => sample.Rows)
            .SelectMany(row => Enumerable.Range(row.Line + 1, row.LastLine - row.Line)).ToHashSet();
        foreach (var (_, rows) in samples) rows.RemoveAll(row => insideCells.Contains(row.Line));
        var (best, score) = samples.Select(one => (one.Separator, Score: Score(one.Rows, one.Separator))).MaxBy(guess => guess.Score);
        // A row earns at most 3 points, so a real separator must split at least a third of the rows. A rarer character is just text in
        // a one-column table, for which the comma is the default.
        return score >= 1 ? best : ',';
    }

    // The sample ends before a quotation mark that is never closed. If the candidate wins all the same, reading the table reports that.
    private static List<CsvRow> SampleOf(string text, char separator)
    {
        List<CsvRow> rows = [];
        try
        {
            foreach (var row in CsvTable.ReadRows(text, separator).Where(row => row.Cells is not [""]).Take(SampleRowsMax)) rows.Add(row);
            return rows;
        }
        catch (FormatException)
        {
            return rows;
        }
    }

    // Returns the mean points of the rows. The right separator splits most rows, and into the same number of cells. So a split row earns:
    //   +2 for being split at all;
    //   +1 if it has the most common number of cells;
    //   -1 if a space follows every separator, as in "Doe, Jane", because that looks like punctuation. Tabs are never punctuation.
    private static decimal Score(List<CsvRow> rows, char separator)
    {
        var split = rows.Select(row => row.Cells).Where(cells => cells.Count > 1).ToList();
        if (split.Count == 0) return 0;
        decimal points = (2 * split.Count)
            + split.CountBy(cells => cells.Count).Max(width => width.Value)
            - split.Count(cells => separator != '\t' && cells.Skip(1).All(cell => cell.StartsWith(' ')));
        return points / rows.Count;
    }
}
