using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Refuses a roster that has one row for each team, such as a sign-up sheet with the columns 'Member 1' and 'Member 2'.</summary>
/// <remarks>Labs would take each row for one student, and the other members would get no score. A heading alone proves nothing, because a
/// roster with a row for each student may also list the teammates. So most of the column's entries must be people who have no
/// row.</remarks>
internal static partial class TeamRows
{
    private const string Rule =
        "Labs needs a row for each student. Give each member a row, with the team's name in a column 'Team'";

    private static readonly RosterField[] NamesAndIds = [.. RosterColumns.Ids, RosterField.Name, RosterField.LastName];

    // A student may have two addresses, but hardly two of these.
    private static readonly RosterField[] OnePerStudent = [RosterField.Login, RosterField.Number, RosterField.Name];

    private static readonly string[] Fillers = ["team", "group", "lab", "project", "other", "your", "of", "s"];

    /// <summary>Checks the rows from which a roster's students were read.</summary>
    /// <exception cref="InputException">The rows are those of teams.</exception>
    public static void RefuseIn(Roster roster, RosterColumns columns, RosterRow[] rows)
    {
        // A platform's export has a row for each student.
        if (columns.Sheet is not null) return;

        RefuseListsOfIds(roster, columns, rows);
        foreach (int column in ColumnsOfOtherMembers(columns))
        {
            // A person is in only one team, so a repeated entry is something else, such as 'yes'.
            var entries = rows.Where(row => row.HasValue(column) && MayBePerson(row.TextIn(column))).GroupBy(row => row.TextIn(column));
            RosterRow[] withoutRow = [.. entries.Where(same => same.Count() == 1).Select(same => same.First())
                .Where(row => !HasRow(roster, row.TextIn(column), exceptAt: columns.Used.Contains(column) ? row.Place : null))];
            if (withoutRow.Length * 2 <= entries.Count()) continue;
            throw withoutRow[0].CreateError(
                $"'{withoutRow[0].TextIn(column)}' in the column {columns.Heading(column)} seems to be a teammate who has no row, but "
                + $"{Rule}. If the column names no further students, give it another heading");
        }
    }

    // The ids may also be names, as in 'Vell, Ana'. So a cell is a list only if the table is about teams, and no team has two rows.
    private static void RefuseListsOfIds(Roster roster, RosterColumns columns, RosterRow[] rows)
    {
        if (roster.HasSharedGroups) return;
        var lists =
            from column in columns[RosterField.Login].Concat(columns[RosterField.Email])
            where roster.HasGroups || ReadHeading(columns, column).NamesOthers
            from row in rows
            where ListOfIds().IsMatch(row.TextIn(column))
            select row.CreateError(
                $"'{row.TextIn(column)}' in the column {columns.Heading(column)} seems to be several students, but {Rule}");
        if (lists.FirstOrDefault() is { } error) throw error;
    }

    private static IEnumerable<int> ColumnsOfOtherMembers(RosterColumns columns)
    {
        var identifying = NamesAndIds.SelectMany(field => columns[field]).ToList();
        int ownNumber = ReadHeading(columns, identifying[0]).Number ?? 1;
        return
            from column in columns.All.Except([identifying[0]])
            let heading = ReadHeading(columns, column)
            let isOfPeople = heading.NamesMember
                ? heading.Rest.Length == 0 || heading.Rest.Append(heading.Stem).Any(RosterWords.IsHeadingOfPeople)
                : OnePerStudent.Any(field => RosterWords.Headings[field].Contains(heading.Stem))
                    || identifying.TrueForAll(id => ReadHeading(columns, id) is { NamesMember: false } own && own.Stem == heading.Stem)
            // Partners may go by nicknames, which Labs can't find. So the instructor's word about such a column counts.
            let isExplained = columns.Options.Ignores(columns.Header[column]) || columns[RosterField.Group].Contains(column)
            where isOfPeople && (heading.NamesOthers ? !isExplained : (heading.Number ?? ownNumber) != ownNumber)
            select column;
    }

    private static MemberHeading ReadHeading(RosterColumns columns, int column)
    {
        string text = string.Join(' ', Token().Matches(columns.Header[column].ToLowerInvariant()).Select(token => token.Value));
        var match = Member().Match(text) is { Success: true } member ? member : Numbering().Match(text);
        string[] rest = [.. NameText.Words(text.Remove(match.Index, match.Length).Insert(match.Index, " ")).Except(Fillers)];
        // A heading that is repeated numbers its columns by their order.
        int earlier = columns.Header.Cells.Take(column).Count(other => text.Length > 0 && other == columns.Header[column]);
        int? number = match.Groups["number"].Value switch
        {
            "" => earlier > 0 ? earlier + 1 : null,
            "second" => 2,
            "third" => 3,
            var one => char.IsAsciiDigit(one[0]) ? one[0] - '0' : one[0] - 'a' + 1,
        };
        return new(rest, number, NamesMember: Member().IsMatch(text), NamesOthers: match.Groups["others"].Success);
    }

    private static bool MayBePerson(string entry) => entry.Length > 1 && !entry.Equals("yes", StringComparison.OrdinalIgnoreCase)
        && !NameText.IsShortNumber(entry) && !NameText.IsGroupName(entry) && !RosterWords.MayMeanNoTeam(entry);

    // If Labs reads the column as a further id, the entry finds its own row. "exceptAt" is then the place of that row.
    private static bool HasRow(Roster roster, string entry, string? exceptAt)
    {
        return IsFound(roster.Index.Find(Person.FromNameOrId(entry), mayBeReordered: true).Candidates)
            || PartnerEntries.Split(entry).Where(MayBePerson).All(name => IsFound(PartnerEntries.StudentsMeantBy(roster, name)));

        bool IsFound(IEnumerable<RosterStudent> students) => students.Any(student => student.Rows().All(row => row.Place != exceptAt));
    }

    [GeneratedRegex(@"\p{L}+|[0-9]+", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Token();

    // For example, 'member 2', 'student b', 'second member' or 'partner'. Token has split '2nd' into '2 nd'.
    [GeneratedRegex(
        @"\b((member|student|person|mitglied|成员|组员) (?<number>[1-9a-d])"
        + "|(?<number>second|third|[2-9])( [nrt][dh])? (team )?(member|student)"
        + @"|(?<others>members|mitglieder|partners?|teammates?)( [1-9])?)\b",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Member();

    [GeneratedRegex(@" (?<number>[1-9a-d])$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Numbering();

    [GeneratedRegex(@"\w[,;&/、 ]+\w| \+ ", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex ListOfIds();

    /// <summary>What a heading says about a team's members.</summary>
    /// <param name="Rest">The words that are left without the member and the number: 'email' for 'Email (member 2)'.</param>
    /// <param name="Number">Which member the column is about; null if the heading doesn't say.</param>
    /// <param name="NamesMember">Whether the heading has a word such as 'member', and not only a number, as 'Login 2' does.</param>
    /// <param name="NamesOthers">Whether that word implies a second student by itself, as 'partner' and 'members' do.</param>
    private sealed record MemberHeading(string[] Rest, int? Number, bool NamesMember, bool NamesOthers)
    {
        public string Stem => string.Concat(Rest);
    }
}
