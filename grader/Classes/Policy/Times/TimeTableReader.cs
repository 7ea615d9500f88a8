using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Reads the grader's own tables of submission times, such as <c>times.csv</c> and <c>attempts.csv</c>, even if the instructor has
/// since saved them from a spreadsheet that reformatted the dates.</summary>
/// <remarks>Among their other columns, all these tables have these three: <c>handed_in</c> is the submission time, <c>submission_hash</c>
/// identifies the sources that the time belongs to, and <c>student</c> is the submission's name (in <c>times.csv</c>, it may also be a
/// login or the name of an attempt). A spreadsheet may write a date as 3/4/2026, so the order of day and month is inferred from the whole
/// column.</remarks>
internal static class TimeTableReader
{
    private const string TimeColumn = "handed_in";

    /// <summary>Reads a table's rows and parses their times. A missing or empty file has no rows.</summary>
    /// <param name="deadline">If no date shows the order of day and month, the order that puts a date near the deadline is used. Null if
    /// there is no deadline.</param>
    /// <param name="needsTimes">Whether a row without a time is an error.</param>
    /// <exception cref="InputException">The header is missing, or a time can't be read.</exception>
    public static List<TimedRow> Read(UserPath path, Moment? deadline, bool needsTimes)
    {
        // An empty file is damaged, but needs no error here, because a grading run rejects such a file before it reads these tables.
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

            // The grader always writes a time of day, so a bare date means that a spreadsheet has cut it off.
            var at = InputException.WrapFormatErrors(place, () => Moment.Parse(text, order));
            if (!at.IsDateOnly) return at;
            throw new InputException($"{place}'{PlainText.Line(text)}' has lost its time of day; restore it; {Moment.SpreadsheetAdvice}");
        }
    }

    /// <summary>Reads the times from a results folder's gradebook, which is the only place where early releases kept them.</summary>
    /// <remarks>Damage is not an error, because the run is about to replace the gradebook: an unreadable time becomes null, and an
    /// unreadable file has no rows. Only an error about the file's encoding is passed on, because such a file is intact.</remarks>
    public static List<TimedRow> ReadGradebook(UserPath folder, Moment? deadline)
    {
        var path = new ResultsLayout(folder).FindUnedited(ResultsLayout.GradebookName);
        try
        {
            var columns = path is null ? null : NamedColumns.Find(Table.Read(path), IsHeader);
            return columns is null ? [] : RowsOf(columns, deadline, (_, text, order) => Moment.TryParse(text, order));
        }
        catch (InputException error) when (!error.IsAboutEncoding)
        {
            return [];
        }
    }

    private static bool IsHeader(NamedColumns head) =>
        new[] { "student", "submission_hash", TimeColumn }.All(name => head.IndexOf(name) >= 0);

    private static List<TimedRow> RowsOf(NamedColumns columns, Moment? deadline, Func<TableRow, string, DateOrder, Moment?> parse)
    {
        var order = Moment.InferDateOrder(columns.Rows.Select(row => columns.Cell(row, TimeColumn)), deadline);
        return [.. columns.Rows.Select(row => new TimedRow(columns, row, parse(row, columns.Cell(row, TimeColumn), order)))];
    }
}

/// <summary>A row that <see cref="TimeTableReader"/> has read.</summary>
/// <param name="At">The time in the column <c>handed_in</c>, or null if the row has none.</param>
internal sealed record TimedRow(NamedColumns Columns, TableRow Row, Moment? At)
{
    /// <summary>The hash of the sources that the row is about.</summary>
    public string Hash => Text("submission_hash");

    /// <summary>Returns a cell without the apostrophe that guards formula-like text; empty if the column is missing.</summary>
    public string Text(string column) => Columns.UnescapedCell(Row, column);
}
