using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Guesses which students the rows of a workbook's unread sheet are about, so that the rows can be quoted with them.</summary>
/// <remarks>The sheet may have any layout, and may call students by their first names. Guessing is safe here, because a quotation changes
/// no score, and a row whose student isn't found is quoted, too.</remarks>
internal sealed class UnreadSheet(Roster roster, RosterSource source, OtherSheet sheet)
{
    // A word that fits more students, such as a common family name or a tutorial group, doesn't say who is meant.
    private const int StudentsMax = 8;

    /// <summary>Lists the rows that have text, from top to bottom.</summary>
    public UnreadRow[] ReadRows()
    {
        List<(UnreadRow Row, bool IsHeader)> rows = [];
        var header = new TableRow(Line: 0, Cells: []);
        foreach (var row in sheet.Rows ?? [])
        {
            UnreadEntry[] entries = [.. EntriesOf(row, header)];
            var students = MostNamed(entries, ByIdOrName);
            bool isHeader = students.Length == 0 && entries.Any(entry => RosterWords.IsHeadingOfPeople(entry.Text));
            if (isHeader) (header, entries) = (row, [.. entries.Select(entry => entry with { Heading = "" })]);
            else if (students.Length == 0) students = MostNamed(entries, ByGroupOrPartOfName);

            // A student's own name and ids add nothing, unless they are all that the row has, as in a list of the excused students.
            if (students is [var only] && Array.FindAll(entries, entry => !Identifies(entry.Text, only)) is [_, ..] rest) entries = rest;
            rows.Add((new($"{source.FileName}, sheet '{PlainText.Line(sheet.Name)}', line {row.Line}", students, entries), isHeader));
        }

        // A heading is shown with the cells below it, so a header is quoted only for its other text.
        var shownHeadings = rows.SelectMany(one => one.Row.Entries).Select(entry => entry.Heading).ToHashSet();
        bool IsNews(UnreadEntry entry) => !shownHeadings.Contains(entry.Text) && !RosterWords.IsHeadingOfPeople(entry.Text);
        return [.. rows.Select(one => one.IsHeader ? one.Row with { Entries = [.. one.Row.Entries.Where(IsNews)] } : one.Row)
            .Where(row => row.Entries.Count > 0)];
    }

    private static IEnumerable<UnreadEntry> EntriesOf(TableRow row, TableRow header) =>
        from cell in row.Cells.Index()
        where RosterCell.HasValue(cell.Item)
        select new UnreadEntry(cell.Index, RosterCell.Text(header[cell.Index]), RosterCell.Quotation(cell.Item));

    // The students whom the most cells name. So the cells 'Bo' and 'Tarn' mean Bo Tarn, and not every Bo.
    private static RosterStudent[] MostNamed(UnreadEntry[] entries, Func<string, IEnumerable<RosterStudent>> find)
    {
        var named = entries.Where(entry => !NameText.IsShortNumber(entry.Text))
            .SelectMany(entry => find(entry.Text).DistinctBy(student => student.Login)).GroupBy(student => student.Login);
        var most = named.GroupBy(cells => cells.Count(), cells => cells.First()).MaxBy(same => same.Key)?.ToArray() ?? [];
        return most.Length <= StudentsMax ? most : [];
    }

    private IReadOnlyList<RosterStudent> ByIdOrName(string text) =>
        roster.Index.Find(Person.FromNameOrId(text), mayBeReordered: true).Candidates;

    private IEnumerable<RosterStudent> ByGroupOrPartOfName(string text) =>
        roster.MembersOfGroup(text).Concat(PartnerEntries.StudentsMeantBy(roster, text));

    private bool Identifies(string text, RosterStudent student) => !NameText.IsShortNumber(text)
        && (ByIdOrName(text).Any(found => found.Login == student.Login)
            || (NameText.Words(text) is [_, ..] words && !words.Except(NameText.Words(student.Name)).Any()));
}
