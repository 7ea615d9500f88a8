using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A table with a column <c>handed_in</c>, which the grader has written, and a spreadsheet may have saved since.</summary>
internal static class TimeRecord
{
    private const string Column = "handed_in";

    /// <summary>Reads the rows, with their dates as in the decisions; none if there is no such file.</summary>
    /// <param name="deadline">The deadline, which settles the order of day and month; null if there is none.</param>
    /// <param name="needsTimes">Whether each row must have a time.</param>
    /// <exception cref="InputException">The header is missing, or a time can't be read.</exception>
    public static List<TimedRow> Read(UserPath path, Moment? deadline, bool needsTimes)
    {
        // A batch refuses a file without any bytes before it reads its records.
        if (new FileInfo(path) is not { Exists: true, Length: > 0 }) return [];
        var table = Table.Read(path);
        int firstLine = table.Rows.FirstOrDefault(row => !row.IsBlank)?.Line ?? 1;
        var columns = NamedColumns.Find(table, IsHeader)
            ?? throw new InputException($"{path}, line {firstLine}: the header is missing or damaged; restore the file");
        return RowsOf(columns, deadline, Parse);

        Moment? Parse(TableRow row, string text, DateOrder order)
        {
            string place = $"{path}, line {row.Line}: ";
            if (text.Length == 0)
                return needsTimes ? throw new InputException($"{place}the time is missing; restore it, or delete the line") : null;

            var at = InputException.OnFormatError(place, () => Moment.Parse(text, order));
            if (!at.IsDateOnly) return at;
            throw new InputException($"{place}'{PlainText.Line(text)}' has lost its time of day; restore it; {Moment.SpreadsheetAdvice}");
        }
    }

    /// <summary>Reads what an earlier release kept only in its gradebook. Damage is no error, because the batch replaces it.</summary>
    public static List<TimedRow> ReadGradebook(UserPath folder, Moment? deadline)
    {
        var path = folder.Combine(ResultsLayout.GradebookName);
        try
        {
            var columns = File.Exists(path) ? NamedColumns.Find(Table.Read(path), IsHeader) : null;
            return columns is null ? [] : RowsOf(columns, deadline, (_, text, order) => Moment.TryParse(text, order));
        }
        catch (InputException error) when (!error.IsAboutEncoding)
        {
            return [];
        }
    }

    private static bool IsHeader(NamedColumns head) => new[] { "student", "submission_hash", Column }.All(name => head.IndexOf(name) >= 0);

    private static List<TimedRow> RowsOf(NamedColumns columns, Moment? deadline, Func<TableRow, string, DateOrder, Moment?> parse)
    {
        var order = Moment.OrderOf(columns.Rows.Select(row => columns.Cell(row, Column)), deadline);
        return [.. columns.Rows.Select(row => new TimedRow(columns, row, parse(row, columns.Cell(row, Column), order)))];
    }
}

/// <summary>A row of such a table, with its time; that is null if the row has none.</summary>
internal sealed record TimedRow(NamedColumns Columns, TableRow Row, Moment? At)
{
    /// <summary>The hash of the sources that the row is about.</summary>
    public string Hash => Text("submission_hash");

    /// <inheritdoc cref="NamedColumns.Text"/>
    public string Text(string column) => Columns.Text(Row, column);
}
