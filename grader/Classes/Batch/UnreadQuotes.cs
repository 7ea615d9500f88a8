using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Quotes the unread columns and sheets of a roster for the checklist, in one line each.</summary>
/// <remarks>
/// <para>A column with gaps is a list of exceptions, such as 'Bonus' or 'Notes', so its entries are quoted whatever the student's state. A
/// column that nine in ten students have filled describes the class, as 'Major' does, and quoting it would drown a real excuse. But it may
/// also have one 'on leave'. So its excuses are quoted, and so are the uncommon entries of the students who lose points.</para>
/// <para>In a sheet, the same rule holds for each column. What is left of a row makes one entry.</para>
/// </remarks>
/// <param name="losingPoints">The logins of the students who are late, or have no work.</param>
/// <param name="withScore">The logins of all students whose scores an entry could change.</param>
internal sealed class UnreadQuotes(Roster roster, IReadOnlySet<string> losingPoints, IReadOnlySet<string> withScore)
{
    // So few students are always exceptions, however small the class is.
    private const int Few = 2;

    private const int OtherEntriesMax = 20;
    private const int RowsWithoutStudentMax = 5;
    private const int LengthMax = 200;

    private readonly int _classSize = roster.Members.Count(student => student.IsEnrolled);

    /// <summary>Lists a line for each column and sheet, even if it has nothing to quote, because the instructor may think that it is
    /// read.</summary>
    public IEnumerable<string> Lines() =>
        from part in roster.Unread
        let quotes = new[] { EntriesOfStudents(part), RowsWithoutStudent(part) }.OfType<string>().ToArray()
        let text = string.Join("; ", quotes.Concat(CountOf(part, hasQuotes: quotes.Length > 0)))
        select text.Length > 0 ? $"{part.Title}: {text}." : $"{part.Title}.";

    // The quotes of a full column are only its exceptions, so its line also says how many entries it has.
    private string[] CountOf(UnreadPart part, bool hasQuotes) => part.IsSheet || (hasQuotes && !FullColumnsOf(part).Any())
        ? []
        : [$"{part.Rows.Count:N0} {(part.Rows.Count == 1 ? "entry" : "entries")}{(hasQuotes ? " in all" : "")}"];

    private string? EntriesOfStudents(UnreadPart part)
    {
        var uncommonByFullColumn = FullColumnsOf(part).ToDictionary(column => column.Key, UncommonIn);
        UnknownCell[] cells =
        [
            .. from row in part.Rows
               from student in row.Students
               where withScore.Contains(student.Login)
               let losesPoints = losingPoints.Contains(student.Login)
               let entries = row.Entries.Where(entry => !uncommonByFullColumn.TryGetValue(entry.Column, out var uncommon)
                   || entry.MayBeExcuse || (losesPoints && uncommon.Contains(entry.Text))).ToList()
               where entries.Count > 0
               let text = part.IsSheet ? UnreadEntry.Join(entries) : entries[0].Text
               select new UnknownCell(student.Login, text, losesPoints ? WorkTiming.Late : WorkTiming.OnTime)
               {
                   IsExcuse = entries.Exists(entry => entry.MayBeExcuse),
               },
        ];
        return cells.Length == 0 ? null : ColumnEntries.Describe(cells, OtherEntriesMax, LengthMax);
    }

    // A grade file may also list other classes, whose students don't count here.
    private IEnumerable<IGrouping<int, (string Login, string Text)>> FullColumnsOf(UnreadPart part) =>
        from row in part.Rows
        from student in row.Students
        where student.IsEnrolled
        from entry in row.Entries
        group (student.Login, entry.Text) by entry.Column into column
        let filled = column.DistinctBy(cell => cell.Login).Count()
        where filled > Few && filled * 10 >= _classSize * 9
        select column;

    // An entry is uncommon by comparison with the most frequent one, so that none of ten advisors with a tenth of the class each is. If no
    // entry is usual, those without letters are line numbers, marks or dates of birth.
    private static HashSet<string> UncommonIn(IEnumerable<(string Login, string Text)> column)
    {
        var counts = column.Distinct().CountBy(cell => cell.Text).ToList();
        int most = counts.Max(text => text.Value);
        bool hasUsualEntry = most > Math.Max(Few, counts.Sum(text => text.Value) / 4);
        return [.. counts.Where(text => text.Value <= Math.Max(Few, most / 3)).Select(text => text.Key)
            .Where(text => hasUsualEntry || text.Any(char.IsLetter))];
    }

    // Such a row may be a line of the term's schedule. But it may also have a misspelled name, or be a sentence about a student, so the
    // rows with a word that suggests so come first.
    private string? RowsWithoutStudent(UnreadPart part)
    {
        string[] rows = [.. part.Rows.Where(row => row.Students.Count == 0).Select(row => UnreadEntry.Join(row.Entries)).Distinct()
            .OrderBy(text => !MayChangeScore(text))];
        if (rows.Length == 0) return null;
        var quotes = rows.Take(RowsWithoutStudentMax).Select(text => $"'{PlainText.Line(text, LengthMax)}'");
        string rest = rows.Length > RowsWithoutStudentMax ? $", and {rows.Length - RowsWithoutStudentMax:N0} more" : "";
        return $"other rows: {string.Join(", ", quotes)}{rest}";
    }

    private bool MayChangeScore(string text) => RosterWords.IsAboutExtensions(text) || RosterWords.SaysExcused(text)
        || NameText.Words(text).Any(word => !NameText.IsShortNumber(word) && (roster.Index.HasWord(word) || roster.Knows(word)));
}
