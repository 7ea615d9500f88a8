using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A column or a sheet of a roster that Labs doesn't read, with its text, so that the instructor can be shown what may have been
/// meant to change a score.</summary>
/// <remarks>Students must never see this text.</remarks>
/// <param name="Title">What a message calls the part, such as "Column 'Notes'".</param>
/// <param name="Rows">The rows that have text in this part.</param>
internal sealed record UnreadPart(string Title, IReadOnlyList<UnreadRow> Rows, bool IsSheet)
{
    /// <summary>Lists the unknown and ignored columns that have an entry, and all other sheets, file by file.</summary>
    public static IEnumerable<UnreadPart> AllOf(Roster roster) => roster.Sources.SelectMany(source =>
    {
        string ofFile = roster.Sources.Count > 1 ? $" of {PlainText.Line(source.FileName)}" : "";
        return ColumnsOf(roster, source, ofFile).Concat(source.OtherSheets.Select(sheet => OfSheet(roster, source, sheet, ofFile)));
    });

    // A sheet with far more rows than there are students is a log of some kind, which would flood any message.
    private static UnreadPart OfSheet(Roster roster, RosterSource source, OtherSheet sheet, string ofFile)
    {
        string title = $"{(sheet.IsHidden ? "Hidden sheet" : "Sheet")} '{PlainText.Line(sheet.Name)}'{ofFile}";
        int rowsMax = 100 + (3 * roster.Members.Count);
        return sheet.Rows is null || sheet.Rows.Count(row => row.Cells.Any(RosterCell.HasValue)) > rowsMax
            ? new($"{title}, which is too large to show", Rows: [], IsSheet: true)
            : new(title, new UnreadSheet(roster, source, sheet).ReadRows(), IsSheet: true);
    }

    private static IEnumerable<UnreadPart> ColumnsOf(Roster roster, RosterSource source, string ofFile) =>
        from student in roster.Members
        where !student.IsTest
        from row in student.Rows()
        from cell in row.UnknownCells.Concat(row.IgnoredCells)
        where cell.Column.Columns == source.Columns
        let entry = new UnreadEntry(cell.Column.Index, cell.Column.Heading, cell.Text)
        group new UnreadRow(row.Place, [student], [entry]) by cell.Column.Index into column
        orderby column.Key
        select new UnreadPart($"Column {source.Columns.Heading(column.Key)}{ofFile}", [.. column], IsSheet: false);
}

/// <summary>What one row has in an <see cref="UnreadPart"/>.</summary>
/// <param name="Place">The file and the line, for messages.</param>
/// <param name="Students">The students whom the row is about; empty if a sheet's row names none.</param>
/// <param name="Entries">The filled cells. There is at least one.</param>
internal sealed record UnreadRow(string Place, IReadOnlyList<RosterStudent> Students, IReadOnlyList<UnreadEntry> Entries);

/// <summary>A filled cell that Labs doesn't read.</summary>
/// <param name="Heading">The heading above the cell; empty if there is none.</param>
internal sealed record UnreadEntry(int Column, string Heading, string Text)
{
    /// <summary>Whether the cell or its heading speaks of an excuse.</summary>
    public bool MayBeExcuse => RosterWords.IsOfExcuses(Heading) || RosterWords.SaysExcused(Text);

    /// <summary>Joins the cells of a row, each with its heading, as in "Days: 2 | Reason: ill".</summary>
    public static string Join(IEnumerable<UnreadEntry> entries) =>
        string.Join(" | ", entries.Select(entry => entry.Heading is "" ? entry.Text : $"{entry.Heading}: {entry.Text}"));
}
