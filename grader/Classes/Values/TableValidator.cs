using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Refuses a table that the instructor has written, such as the score adjustments, if the grader would silently overlook some of
/// its content.</summary>
internal static class TableValidator
{
    /// <summary>Checks that all data rows are below the header and on one sheet, and that no heading in use occurs twice.</summary>
    /// <param name="headings">The headings of the columns that are read, in the form that <see cref="NameText.LettersAndDigits"/>
    /// returns.</param>
    /// <param name="isEntry">Says whether a row above the header with just one filled cell is data, and not a title. If this is null, such
    /// a row is always a title.</param>
    /// <exception cref="InputException">Some content would be overlooked.</exception>
    public static void Check(string path, NamedColumns columns, string[] headings, Func<string, bool>? isEntry = null)
    {
        // Sorting a sheet together with its header moves data above the header. A row with several filled cells is taken for data.
        foreach (var row in columns.Table.Rows.TakeWhile(row => row.Line < columns.HeaderRow.Line))
        {
            string[] cells = [.. row.Cells.Select(cell => cell.Trim()).Where(cell => cell.Length > 0)];
            if (cells.Length > 1 || (cells is [var only] && isEntry?.Invoke(only) == true))
                throw new InputException($"{path}, line {row.Line}: this row is above the header, where it would not count; move the header from line {columns.HeaderRow.Line} to the top");
        }

        if (headings.FirstOrDefault(heading =>
            columns.HeaderRow.Cells.Count(cell => NameText.LettersAndDigits(cell) == heading) > 1) is { } repeated)
            throw new InputException($"{path}, line {columns.HeaderRow.Line}: two columns are called '{repeated}', but only one would count; keep one of them");

        if (columns.Table.OtherSheets.FirstOrDefault(other => !other.IsHidden) is { } sheet)
            throw new InputException($"{path} has a further sheet, '{PlainText.Line(sheet.Name)}', which would not count; move its rows to the first sheet, or delete it");
    }
}
