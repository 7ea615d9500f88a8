using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The header of a roster, and the meaning of its columns.</summary>
internal sealed partial class RosterColumns
{
    /// <summary>The fields that identify a student.</summary>
    public static readonly RosterField[] Ids = [RosterField.Login, RosterField.Email, RosterField.Number, RosterField.Id];

    private readonly Dictionary<RosterField, int[]> _columns = [];
    private readonly string[] _headings;
    private readonly int[] _spare;

    private RosterColumns(TableRow header, TableRow? below, RosterOptions options, GradeSheet? sheet = null)
    {
        var named = options.Columns;
        (Header, Sheet, Options) = (header, sheet, options);
        _headings = [.. header.Cells.Select(Names.Letters)];
        int[] others = [.. Where(column => options.Labs.NamesOther(header[column]) || options.Labs.NamesOtherParts(header[column]))];
        var readings = Where(column => true).Except(others).Except(named.Values.SelectMany(Named))
            .SelectMany(column => ReadingsOf(column, options.Labs)).ToLookup(reading => reading.Heading);
        foreach (var (field, headings) in RosterWords.Headings)
        {
            var found = headings.SelectMany(heading => readings[heading]).Where(one => one.Fits(field))
                .GroupBy(one => one.Rank).MinBy(same => same.Key)?.ToList();
            // All of a student's ids and names are used, but only one kind of group, time or role.
            _columns[field] = named.TryGetValue(field, out string? own) ? [.. Named(own)]
                : [.. found?.Where(one => field <= RosterField.Id || one.Heading == found[0].Heading)
                    .Select(one => one.Column).Distinct() ?? []];
        }

        var grants = RosterWords.Headings[RosterField.ExtraDays].SelectMany(heading => readings[heading])
            .Where(one => one.Fits(RosterField.ExtraDays)).Select(one => (one.Heading, one.Column));
        Extensions = new ExtensionColumns(header, options, this[RosterField.ExtraDays], [.. grants]);
        _columns[RosterField.ExtraDays] = [.. Extensions.Levels.SelectMany(level => level)];

        // A platform's file has its columns in the same places in all languages.
        foreach (var (field, column) in sheet?.Fields ?? [])
        {
            if (column is not { } index || others.Contains(index)) continue;
            if (!named.ContainsKey(field) && !UsedNow().Contains(index) && (field == RosterField.Id || !Has(field)))
                _columns[field] = [index, .. this[field]];
        }

        // In any language, Moodle's grading worksheet begins with the participants.
        if (MoodleParticipant.NumberIn(below?[0].Trim() ?? "") is not null && !UsedNow().Contains(0))
            _columns[RosterField.Id] = [0, .. this[RosterField.Id]];
        // Beside 'Vorname', 'Name' is the family name.
        if (Has(RosterField.FirstName) && !Has(RosterField.LastName) && !named.ContainsKey(RosterField.Name))
            (_columns[RosterField.LastName], _columns[RosterField.Name]) = (this[RosterField.Name], []);
        Used = UsedNow();
        _spare = [.. Where(column => true).Except(Used).Except(others).Except(sheet?.Assignments.Select(one => one.Index) ?? [])];
        bool isChosen = options.TakesScores || options.GradeColumn is not null;
        GradeColumn[] assignments = [.. sheet?.Assignments.Where(one => isChosen || !one.IsOtherWork(options.Labs)) ?? []];
        Assignment = GradeColumn.Fitting(assignments, options.Labs, options.GradeColumn) is [var only]
            && (options.TakesScores || options.Labs.NamesOwn(only.Name)) ? only.Index : null;
    }

    /// <summary>The instructor's options.</summary>
    public RosterOptions Options { get; }

    /// <summary>The row with the headings.</summary>
    public TableRow Header { get; }

    /// <summary>The platform's grade file that the table is; null for any other table.</summary>
    public GradeSheet? Sheet { get; }

    /// <summary>The columns that have a meaning, from left to right.</summary>
    public IReadOnlyList<int> Used { get; }

    /// <summary>The column with the lab's scores in a platform's grade file; null if there is none.</summary>
    public int? Assignment { get; }

    /// <summary>The columns with extensions.</summary>
    public ExtensionColumns Extensions { get; }

    /// <summary>The columns of a field, the preferred one first.</summary>
    public int[] this[RosterField field] => _columns[field];

    /// <summary>Finds the columns of a platform's grade file.</summary>
    public static RosterColumns Of(GradeSheet sheet, RosterOptions options) => new(sheet.Columns.Head, below: null, options, sheet);

    /// <summary>Finds the header: the first of the rows at the top that has the most known headings.</summary>
    /// <exception cref="InputException">No column identifies the students, or a named column is missing.</exception>
    public static RosterColumns Find(string path, IReadOnlyList<TableRow> rows, RosterOptions options, GradeSheet? sheet)
    {
        if (rows.Count == 0) throw new InputException($"{path} is empty; write login,name,email in its first line, and a line for each student");
        var best = sheet is not null ? Of(sheet, options) : rows.Take(NamedColumns.TitleRowsMax)
            .Select((row, i) => new RosterColumns(row, rows.ElementAtOrDefault(i + 1), options))
            .MaxBy(columns => (Ids.Any(columns.Has), columns._columns.Count(field => field.Value.Length > 0)))!;
        string found = $"line {best.Header.Line} has {NameList.Of(best.Header.Cells.Select(cell => $"'{cell.Trim()}'"), ", ")}";
        if (options.Columns.FirstOrDefault(one => one.Value.Length > 0 && !best.Has(one.Key)).Value is { } missing)
            throw new InputException($"{path} has no column '{missing}'; {found}");
        if (best.SectionsOfTeams(rows) is { } sections)
        {
            var named = new Dictionary<RosterField, string>(options.Columns) { [RosterField.Section] = sections };
            return Find(path, rows, options with { Columns = named }, sheet);
        }

        return Ids.Any(best.Has) ? best : throw new InputException(
            $"{path} has no column with logins, e-mail addresses or student numbers; {found}. Name the column, as in --roster-column login=HEADING");
    }

    /// <summary>Whether a row has the heading of a column that identifies students.</summary>
    public static bool HasIds(TableRow row, RosterOptions options) => Ids.Any(new RosterColumns(row, below: null, options).Has);

    /// <summary>Returns the name of a field as the user writes it, such as "extra days".</summary>
    public static string NameOf(RosterField field) =>
        string.Concat($"{field}".Select(letter => char.IsUpper(letter) ? $" {char.ToLower(letter, CultureInfo.InvariantCulture)}" : $"{letter}")).Trim();

    /// <summary>Whether the roster has a column for a field.</summary>
    public bool Has(RosterField field) => this[field].Length > 0;

    /// <summary>Returns the kind of the ids in a column of the field <see cref="RosterField.Id"/>.</summary>
    public IdKind KindOf(int column) => Sheet?.KindOf(column) ?? _headings[column] switch
    {
        "canvasid" or "canvasuserid" => IdKind.Canvas,
        "id" when _headings.Any(heading => heading is "sisuserid" or "sisloginid") || _headings is ["student", "id", ..] or ["lastname", "firstname", "id", ..] =>
            IdKind.Canvas,
        _ => IdKind.Any,
    };

    /// <summary>Lists the columns without a meaning that may still have a field; none if the instructor has named its column.</summary>
    public int[] Spare(RosterField field) => Options.Columns.ContainsKey(field) ? [] : _spare;

    /// <summary>Lists the cells of a row that say that its extension is for another lab, as a column 'lab' may.</summary>
    public int[] OtherLabsIn(TableRow row, int extension) => Options.Labs.NamesOwn(Header[extension])
        ? []
        : Array.FindAll(Spare(RosterField.ExtraDays), column => Options.Labs.NamesOther(row[column]));

    /// <summary>Lists the columns that may have the unit of an extension: the next one, and a 'Unit' beside no extension.</summary>
    public IEnumerable<int> UnitColumnsOf(int extension)
    {
        var named = Where(column => RosterWords.IsOfUnits(Header[column]) && !FollowsExtension(column));
        return named.Prepend(extension + 1).Except(Used);

        bool FollowsExtension(int column) => column > 0 && RosterWords.SuggestsExtension(Header[column - 1], cell: "");
    }

    /// <summary>Returns the name of the zone in a column's heading; empty if it has none.</summary>
    public string ZoneOf(int column) => ZoneName().Matches(Typography.Plain(Header[column]))
        .FirstOrDefault(name => !name.Groups["short"].Success || Zones.IsAbbreviation(name.Groups["short"].Value))?.Value ?? "";

    /// <summary>Gives a time without a zone the one in its column's heading, as in 'Submitted (UTC)'.</summary>
    /// <exception cref="FormatException">The zone is unknown or ambiguous.</exception>
    public Moment InZoneOf(int column, Moment time) =>
        time.Zone is null && ZoneOf(column) is { Length: > 0 } name ? time with { Zone = Zones.Find(name, time.Clock) } : time;

    /// <summary>Lists the columns in which Moodle's worksheet has extensions; none for any other table.</summary>
    public IEnumerable<int> MoodlesExtensionColumns() =>
        Sheet is MoodleSheet { DueColumn: { } due } ? Sheet.StatusColumns.Append(due) : Sheet?.StatusColumns ?? [];

    /// <summary>Whether a row repeats the header.</summary>
    public bool IsHeader(TableRow row) => Used.All(column => Names.Letters(row[column]) == _headings[column]);

    /// <summary>Names the columns that are used and ignored.</summary>
    public string Describe()
    {
        int[] read = [.. Used.Union(MoodlesExtensionColumns()).Order()];
        var used = read.Select(UseOf);
        if (Assignment is { } scores) used = used.Append($"{Heading(scores)} as the lab's assignment");
        var others = Where(column => Header[column].Trim().Length > 0 && column != Assignment).Except(read);
        string ignored = NameList.Of(others.Select(Heading), ", ");
        return $"Columns used: {string.Join(", ", used)}. Ignored: {(ignored.Length > 0 ? ignored : "none")}.";
    }

    /// <summary>Returns a column's heading in quotation marks.</summary>
    public string Heading(int column) => $"'{PlainText.Line(Header[column].Trim(), most: 60)}'";

    // A name is taken with all of its offset, so that a zone such as 'UTC+5.5' is refused, and not cut short.
    [GeneratedRegex(
        @"(?<![A-Za-z])((?i:UTC|GMT)|(?<short>[A-Z]{3,4}|AoE|北京时间|(?<=[(\[])[A-Z]{2}(?=[)\]])))(?![A-Za-z])"
        + @"( ?[+-] ?[0-9]+([:.,h][0-9]+)*)?|[A-Z][a-z]+(/[A-Z][A-Za-z_]+)+([+-][0-9]+)?|(?<=[(\[])[+-][0-9]{1,2}:?[0-9]{2}(?=[)\]])",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex ZoneName();

    // A heading may also name the lab, a zone or a unit, or end in a remark, as in 'E-mail (university)'. The lab's own column has the
    // lowest rank. A remark may change the meaning of a time, so such a column is not used for one, and raises questions instead.
    private IEnumerable<(string Heading, int Column, int Rank, Func<RosterField, bool> Fits)> ReadingsOf(int column, LabNames labs)
    {
        string heading = Typography.Plain(Header[column]);
        string[] words = labs.WordsBesideOwn(ZoneOf(column) is [_, ..] zone ? heading.Replace(zone, " ") : Header[column]);
        int rank = labs.NamesOwn(Header[column]) ? 0 : 2;
        if (labs.NamesOwnParts(Header[column]))
        {
            // The week's own column comes even before the lab's.
            rank = -1;
            words = Array.FindAll(words, word => !labs.Parts.IsWordForThem(word));
        }

        string withoutUnit = string.Concat(words.Where(word => !IsUnit(word, Header[column], labs.Parts) && word is not ("in" or "for")));
        yield return (_headings[column], column, 1, _ => true);
        yield return (string.Concat(words), column, rank, field => field >= RosterField.Group);
        yield return (withoutUnit, column, rank, field => field == RosterField.ExtraDays);
        yield return (Names.Letters(Header[column].Split('(', '（')[0]), column, rank, field => field < RosterField.ExtraDays);
    }

    // In a course that grades by the week, the D of 'Extension D' may be another week's part.
    private static bool IsUnit(string word, string heading, GradedParts parts)
    {
        bool isPlainlyDays = ((string[])["(d)", "[d]", " in d"]).Any(form => heading.Contains(form, StringComparison.Ordinal));
        bool mayBeOtherPart = word == "d" && !parts.IsWhole && !parts.IsWordForThem(word) && !isPlainlyDays;
        return TimeUnit.Of(word) is not null && !mayBeOtherPart;
    }

    // Whatever its heading, a column has the sections if nearly all teams lie within one of its values, and their names repeat.
    private string? SectionsOfTeams(IReadOnlyList<TableRow> rows) => Has(RosterField.Section) || this[RosterField.Group] is not [var team]
        ? null
        : (from column in Spare(RosterField.Section)
           let parts = rows.Where(row => row.Line > Header.Line && Names.Letters(row[team]) != "" && !RosterWords.DeniesTeam(row[team]))
               .CountBy(row => (Team: Names.Letters(row[team]), row[column].Trim())).ToLookup(part => part.Value > 1, part => part.Key.Team)
           where _headings[column].Length > 0 && parts[false].Count() * 5 <= parts[true].Count()
           where parts[true].Distinct().Count() < parts[true].Count()
           select Header[column]).FirstOrDefault();

    private string UseOf(int column)
    {
        string heading = Heading(column);
        if (!Used.Contains(column)) return $"{heading} for Moodle's extensions";
        var field = _columns.First(one => one.Value.Contains(column)).Key;
        string use = Names.Letters(heading) == Names.Letters(NameOf(field)) ? heading : $"{heading} as {NameOf(field)}";
        return AssumptionAbout(field, column) is { } assumption ? $"{use} ({assumption})" : use;
    }

    // A heading may name a unit or a zone in words that are unknown here, so the instructor is told what applies.
    private string? AssumptionAbout(RosterField field, int column) => field switch
    {
        RosterField.ExtraDays when ExtensionHeading.Read(Header[column]).Unit is { } unit => $"plain numbers count as {unit.Name}",
        RosterField.Submitted when Options.Columns.ContainsKey(field) && ZoneOf(column) == "" => "plain times are in the deadline's zone",
        _ => null,
    };

    private int[] UsedNow() => [.. _columns.Values.SelectMany(columns => columns).Distinct().Order()];

    private IEnumerable<int> Named(string heading) => Where(column => heading.Length > 0
        && (Names.Letters(heading) is { Length: > 0 } letters ? _headings[column] == letters : Header[column].Trim() == heading));

    private IEnumerable<int> Where(Func<int, bool> fits) => Enumerable.Range(0, _headings.Length).Where(fits);
}

/// <summary>The things that a column of a roster can have.</summary>
internal enum RosterField
{
    /// <summary>A user name.</summary>
    Login,

    /// <summary>The full name.</summary>
    Name,

    /// <summary>The given name.</summary>
    FirstName,

    /// <summary>The family name.</summary>
    LastName,

    /// <summary>An e-mail address.</summary>
    Email,

    /// <summary>The university's student number.</summary>
    Number,

    /// <summary>Any other id, such as a platform's.</summary>
    Id,

    /// <summary>The section.</summary>
    Section,

    /// <summary>The group that submits together.</summary>
    Group,

    /// <summary>The role, which tells students from staff.</summary>
    Role,

    /// <summary>The extension of the deadline.</summary>
    ExtraDays,

    /// <summary>The time of the submission.</summary>
    Submitted,
}
