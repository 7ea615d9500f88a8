using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Refuses a table of the instructor's own, such as the adjustments, if reading it would pass over something in it.</summary>
internal static class WrittenTable
{
    /// <summary>Checks that all entries are below the header, on one sheet, and under headings that occur only once.</summary>
    /// <param name="headings">The headings of the columns that are read.</param>
    /// <param name="isEntry">Tells an entry with only one cell from a title; null if each entry has several cells.</param>
    /// <exception cref="InputException">Something would be passed over.</exception>
    public static void Check(string path, NamedColumns columns, string[] headings, Func<string, bool>? isEntry = null)
    {
        // Sorting a sheet together with its header moves entries above the header.
        foreach (var row in columns.Table.Rows.TakeWhile(row => row.Line < columns.Head.Line))
        {
            string[] cells = [.. row.Cells.Select(cell => cell.Trim()).Where(cell => cell.Length > 0)];
            if (cells.Length > 1 || (cells is [var only] && isEntry?.Invoke(only) == true))
                throw new InputException($"{path}, line {row.Line}: this row is above the header, where it would not count; move the header from line {columns.Head.Line} to the top");
        }

        if (headings.FirstOrDefault(heading => columns.Head.Cells.Count(cell => Names.Letters(cell) == heading) > 1) is { } repeated)
            throw new InputException($"{path}, line {columns.Head.Line}: two columns are called '{repeated}', but only one would count; keep one of them");

        if (columns.Table.OtherSheets is [var sheet, ..])
            throw new InputException($"{path} has a further sheet, '{PlainText.Line(sheet)}', which would not count; move its rows to the first sheet, or delete it");
    }
}
