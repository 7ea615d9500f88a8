using System.Text;

namespace Labs.Reporting;

/// <summary>A table in a text file of another program. If a cell is changed, everything else stays the same, such as
/// separators, quotation marks and line ends.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CsvTable
{
    private readonly List<(List<Cell> Cells, string End, int Line)> _rows = [];
    private readonly char _separator;

    private CsvTable(char separator) => _separator = separator;

    /// <summary>The number of rows.</summary>
    public int Count => _rows.Count;

    /// <summary>The text of a cell; empty if the row is too short to have it.</summary>
    /// <param name="row">The row, from 0.</param>
    /// <param name="column">The column, from 0.</param>
    public string this[int row, int column]
    {
        get => column < _rows[row].Cells.Count ? _rows[row].Cells[column].Text : "";
        set
        {
            var cells = _rows[row].Cells;
            while (cells.Count <= column) cells.Add(new Cell("", ""));
            bool isQuoted = cells[column].Raw.StartsWith('"') || CsvFile.NeedsQuotes(value, _separator)
                // An empty line would vanish at the end of the text, or join the line ends around it.
                || (value.Length == 0 && cells.Count == 1);
            cells[column] = new Cell(value, isQuoted ? CsvFile.Quote(value) : value);
        }
    }

    /// <summary>Reads a table. Cells may be quoted; lines end with LF, CR LF or CR.</summary>
    /// <param name="separator">The character between two cells.</param>
    /// <exception cref="FormatException">A quotation mark is never closed.</exception>
    public static CsvTable Read(string text, char separator = ',') => Read(text, separator, firstLine: 1);

    /// <summary>Reads a table that begins in a later line of its file.</summary>
    /// <param name="separator">The character between two cells.</param>
    /// <param name="firstLine">The number of the text's first line, for <see cref="Line"/> and for messages.</param>
    /// <exception cref="FormatException">A quotation mark is never closed.</exception>
    public static CsvTable Read(string text, char separator, int firstLine)
    {
        var table = new CsvTable(separator);
        int at = 0;
        for (int line = firstLine; at < text.Length; line++)
        {
            int first = line;
            var cells = new List<Cell> { table.ReadCell(text, ref at, ref line) };
            while (at < text.Length && text[at] == separator)
            {
                at++;
                cells.Add(table.ReadCell(text, ref at, ref line));
            }

            int end = at;
            if (at < text.Length && text[at] == '\r') at++;
            if (at < text.Length && text[at] == '\n') at++;
            table._rows.Add((cells, text[end..at], first));
        }

        return table;
    }

    /// <summary>Returns the texts of a row's cells.</summary>
    public IReadOnlyList<string> Row(int row) => [.. _rows[row].Cells.Select(cell => cell.Text)];

    /// <summary>Returns the number of the line in which a row began when the table was read.</summary>
    public int Line(int row) => _rows[row].Line;

    /// <summary>Returns the table as text.</summary>
    public override string ToString() =>
        string.Concat(_rows.Select(row => string.Join(_separator, row.Cells.Select(cell => cell.Raw)) + row.End));

    private Cell ReadCell(string text, ref int at, ref int line)
    {
        int start = at;
        while (at < text.Length && text[at] == ' ' && _separator != ' ') at++;
        string? quoted = at < text.Length && text[at] == '"' ? ReadQuoted(text, ref at) ?? throw Unclosed(line) : null;
        int closed = at;
        while (at < text.Length && text[at] != _separator && text[at] is not ('\r' or '\n')) at++;
        string raw = text[start..at];
        if (quoted is null) return new Cell(raw, raw);

        var rest = text.AsSpan(closed..at).TrimEnd();
        int lineEnds = raw.AsSpan().Count('\n') + raw.AsSpan().Count('\r') - raw.AsSpan().Count("\r\n");
        // The mark that seems to close the cell opens another one in a later row, and the rows between them would be lost.
        if (lineEnds > 0 && !rest.IsEmpty) throw Unclosed(line);
        line += lineEnds;
        return new Cell(string.Concat(quoted, rest), raw);
    }

    private static FormatException Unclosed(int line) => new($"a quotation mark is never closed in line {line}");

    // Null if the text ends first.
    private static string? ReadQuoted(string text, ref int at)
    {
        var cell = new StringBuilder();
        at++;
        while (true)
        {
            int end = text.IndexOf('"', at);
            if (end < 0) return null;
            cell.Append(text, at, end - at);
            at = end + 1;
            if (at >= text.Length || text[at] != '"') return cell.ToString();
            cell.Append('"');
            at++;
        }
    }

    // The cell's text, and the same text as it is written in the file.
    private readonly record struct Cell(string Text, string Raw);
}
