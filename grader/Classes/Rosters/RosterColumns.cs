using System.Globalization;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The header of a roster, and the meaning of its columns.</summary>
/// <remarks>A field gets the columns that the instructor has named with <c>--roster-column</c>, or else those with a known heading (see
/// <see cref="HeadingMatcher"/>), or else those that a platform's file has in a fixed place. A column for another lab or part, such as
/// 'Extension (paxos)' while 'raft' is graded, is used only if the instructor names it. Each column that nothing accounts for is listed as
/// <see cref="Unknown"/>, so that the batch can ask about it.</remarks>
internal sealed class RosterColumns
{
    /// <summary>The fields that identify a student.</summary>
    public static readonly RosterField[] Ids = [RosterField.Login, RosterField.Email, RosterField.Number, RosterField.Id];

    private readonly Dictionary<RosterField, int[]> _columns = [];
    private readonly string[] _headingLetters;

    // The order of the steps matters: each one looks at what those before it have found.
    private RosterColumns(TableRow header, TableRow? rowBelow, RosterOptions options, GradeSheet? sheet)
    {
        (Header, Sheet, Options) = (header, sheet, options);
        _headingLetters = [.. header.Cells.Select(Names.Letters)];
        int[] passedOver = [.. All.Where(column => options.Labs.NamesOtherWork(header[column]) || options.Ignores(header[column]))];
        var named = options.Columns.Values.SelectMany(Called);
        var matcher = new HeadingMatcher(header, All.Except(passedOver).Except(named), options.Labs);

        AssignByHeading(matcher);
        Extensions = new ExtensionColumns(header, options, this[RosterField.ExtraDays], matcher.AllMatchesFor(RosterField.ExtraDays));
        _columns[RosterField.ExtraDays] = [.. Extensions.Levels.SelectMany(level => level)];
        AssignByPlaceInSheet(passedOver);
        AssignMoodleParticipants(rowBelow);
        ReassignNameBesideFirstName();

        Used = [.. _columns.Values.SelectMany(columns => columns).Distinct().Order()];
        Assignment = FindAssignment();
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

    /// <summary>The assignments that mention the lab in their names, if it is not stated which assignment is the lab.</summary>
    public IReadOnlyList<GradeColumn> PossibleAssignments => field ??= Assignment is not null || Options.GradeColumn is not null ? [] :
    [
        .. from column in Sheet?.Assignments ?? []
           where Options.Labs.NamesOwn(column.Name) && !Options.Labs.NamesOtherWork(column.Name)
           where !RosterWords.IsOfOtherWork(column.Name) && !Options.Ignores(column.Heading)
           select column,
    ];

    /// <summary>The columns that are not read, although neither the instructor nor the platform accounts for them.</summary>
    public IReadOnlyList<UnknownColumn> Unknown => field ??= [.. UnknownColumn.In(this)];

    /// <summary>The columns with extensions.</summary>
    public ExtensionColumns Extensions { get; }

    /// <summary>Whether some column identifies the students.</summary>
    public bool HasIds => Ids.Any(Has);

    /// <summary>The indexes of all columns.</summary>
    public IEnumerable<int> All => Enumerable.Range(0, _headingLetters.Length);

    /// <summary>The columns of a field, the preferred one first.</summary>
    public int[] this[RosterField field] => _columns[field];

    /// <summary>Finds the columns of a platform's grade file.</summary>
    public static RosterColumns Of(GradeSheet sheet, RosterOptions options) => new(sheet.Columns.Head, rowBelow: null, options, sheet);

    /// <summary>Finds the columns of any other table, supposing that a row is its header.</summary>
    public static RosterColumns Of(TableRow header, TableRow? rowBelow, RosterOptions options) =>
        new(header, rowBelow, options, sheet: null);

    /// <summary>Returns the name of a field as the user writes it, such as "extra days".</summary>
    public static string NameOf(RosterField field) =>
        string.Concat($"{field}".Select(letter => char.IsUpper(letter) ? $" {char.ToLower(letter, CultureInfo.InvariantCulture)}" : $"{letter}")).Trim();

    /// <summary>Whether the roster has a column for a field.</summary>
    public bool Has(RosterField field) => this[field].Length > 0;

    /// <summary>Returns the kind of the ids in a column of the field <see cref="RosterField.Id"/>.</summary>
    public IdKind KindOf(int column) => Sheet?.KindOf(column) ?? (HasCanvasIds(column) ? IdKind.Canvas : IdKind.Any);

    /// <summary>Lists the columns that may have the unit of an extension: the next one, and a 'Unit' beside no extension.</summary>
    public IEnumerable<int> UnitColumnsOf(int extensionColumn)
    {
        var headedUnit = All.Where(column => RosterWords.IsOfUnits(Header[column]) && !FollowsExtension(column));
        return headedUnit.Prepend(extensionColumn + 1).Except(Used);

        bool FollowsExtension(int column) => column > 0 && RosterWords.SuggestsExtension(Header[column - 1]);
    }

    /// <summary>Returns the name of the zone in a column's heading; empty if it has none.</summary>
    public string ZoneOf(int column) => HeadingMatcher.ZoneIn(Header[column]);

    /// <summary>Gives a time without a zone the one in its column's heading, as in 'Submitted (UTC)'.</summary>
    /// <exception cref="FormatException">The zone is unknown or ambiguous.</exception>
    public Moment InZoneOf(int column, Moment time) =>
        time.Zone is null && ZoneOf(column) is { Length: > 0 } name ? time with { Zone = Zones.Find(name, time.Clock) } : time;

    /// <summary>Lists the columns in which Moodle's worksheet has extensions; none for any other table.</summary>
    public IEnumerable<int> MoodlesExtensionColumns() =>
        Sheet is MoodleSheet { DueColumn: { } due } ? Sheet.StatusColumns.Append(due) : Sheet?.StatusColumns ?? [];

    /// <summary>Whether a row repeats the header.</summary>
    public bool IsHeader(TableRow row) => Used.All(column => Names.Letters(row[column]) == _headingLetters[column]);

    /// <summary>Names the columns that are used and ignored.</summary>
    public string Describe()
    {
        int[] read = [.. Used.Union(MoodlesExtensionColumns()).Order()];
        var used = read.Select(UseOf);
        if (Assignment is { } scores) used = used.Append($"{Heading(scores)} as the lab's assignment");
        var others = All.Where(column => Header[column].Trim().Length > 0 && column != Assignment).Except(read);
        string ignored = NameList.Of(others.Select(Heading), ", ");
        return $"Columns used: {string.Join(", ", used)}. Ignored: {(ignored.Length > 0 ? ignored : "none")}.";
    }

    /// <summary>Returns a column's heading in quotation marks.</summary>
    public string Heading(int column) => $"'{PlainText.Line(Header[column].Trim(), most: 60)}'";

    private void AssignByHeading(HeadingMatcher matcher)
    {
        foreach (var field in RosterWords.Headings.Keys)
            _columns[field] = Options.Columns.TryGetValue(field, out string? named) ? [.. Called(named)] : matcher.BestColumnsFor(field);
    }

    // A platform's file has its columns in the same places in all languages. The platform's id column is used beside any other ids. Any
    // other column is used only if no heading has matched its field.
    private void AssignByPlaceInSheet(int[] passedOver)
    {
        foreach (var (field, place) in Sheet?.Fields ?? [])
        {
            if (place is not { } column || passedOver.Contains(column) || IsAssigned(column)) continue;
            bool isWanted = !Options.Columns.ContainsKey(field) && (field == RosterField.Id || !Has(field));
            if (isWanted) _columns[field] = [column, .. this[field]];
        }
    }

    // In any language, Moodle's grading worksheet begins with a column of cells such as 'Participant 70'.
    private void AssignMoodleParticipants(TableRow? rowBelow)
    {
        bool beginsWithParticipant = rowBelow is not null && MoodleParticipant.NumberIn(rowBelow[0].Trim()) is not null;
        if (beginsWithParticipant && !IsAssigned(0)) _columns[RosterField.Id] = [0, .. this[RosterField.Id]];
    }

    // Beside 'Vorname', 'Name' is the family name.
    private void ReassignNameBesideFirstName()
    {
        if (!Has(RosterField.FirstName) || Has(RosterField.LastName) || Options.Columns.ContainsKey(RosterField.Name)) return;
        _columns[RosterField.LastName] = this[RosterField.Name];
        _columns[RosterField.Name] = [];
    }

    // Moodle's worksheet doesn't say which assignment it is from, so as a mere roster it may be another lab's.
    private int? FindAssignment() =>
        (Sheet is not MoodleSheet || Options.TakesScores) && Sheet?.AssignmentsFor(Options.Labs, Options.GradeColumn) is [var only]
            ? only.Index
            : null;

    // A plain 'ID' is Canvas's only in a header like that of Canvas's gradebook.
    private bool HasCanvasIds(int column)
    {
        bool isHeaderOfCanvas = _headingLetters.Any(heading => heading is "sisuserid" or "sisloginid")
            || _headingLetters is ["student", "id", ..] or ["lastname", "firstname", "id", ..];
        return _headingLetters[column] is "canvasid" or "canvasuserid" || (_headingLetters[column] == "id" && isHeaderOfCanvas);
    }

    private string UseOf(int column)
    {
        string heading = Heading(column);
        if (!Used.Contains(column)) return $"{heading} for Moodle's extensions";
        var field = _columns.First(entry => entry.Value.Contains(column)).Key;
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

    private bool IsAssigned(int column) => _columns.Values.Any(columns => columns.Contains(column));

    // Case, spaces and punctuation don't matter, unless the heading has nothing else, as '#' does. An empty heading names no column.
    private IEnumerable<int> Called(string heading)
    {
        if (heading.Length == 0) return [];
        string letters = Names.Letters(heading);
        return All.Where(column => letters.Length > 0 ? _headingLetters[column] == letters : Header[column].Trim() == heading);
    }
}
