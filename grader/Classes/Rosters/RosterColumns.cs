using System.Globalization;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Works out which columns of a roster hold which <see cref="RosterField"/>, such as the login or the deadline
/// extension.</summary>
/// <remarks>
/// <para>Rosters have no fixed layout. Some are instructors' own spreadsheets. Others are <i>grade files</i>: tables that a learning
/// platform such as Canvas or Moodle exports, with a column of scores for each of the platform's <i>assignments</i>. A field gets the
/// columns that the instructor has named with <c>--roster-column FIELD=HEADING</c>, or else those with a known heading. In a grade file,
/// the platform's fixed positions are the last resort. A field may have several columns.</para>
/// <para>One roster may serve all labs, but only one lab is graded at a time, or only some of its parts (A, B, ...). A column for other
/// work, such as 'Extension (paxos)' while 'raft' is graded, is used only if the instructor names it. A column that nothing accounts for
/// might still affect a score, so it is listed as <see cref="Unknown"/>, and the instructor can be asked about it.</para>
/// </remarks>
internal sealed class RosterColumns
{
    /// <summary>The fields that identify a student.</summary>
    public static readonly RosterField[] Ids = [RosterField.Login, RosterField.Email, RosterField.Number, RosterField.Id];

    // AssignByHeading adds an entry for every field, which is empty if the field has no column.
    private readonly Dictionary<RosterField, int[]> _columnsByField = [];

    // Each heading reduced to its lowercase letters and digits, as in 'sisuserid' for 'SIS User ID'.
    private readonly string[] _headingLetters;

    // The order of the steps matters, because each depends on the columns that the earlier steps have assigned.
    private RosterColumns(TableRow header, TableRow? rowBelow, RosterOptions options, GradeSheet? sheet)
    {
        (Header, Sheet, Options) = (header, sheet, options);
        _headingLetters = [.. header.Cells.Select(NameText.LettersAndDigits)];
        // Three kinds of columns are not matched against the known headings: those for other work, those that the instructor has switched
        // off with 'ignore=HEADING', and those that the instructor has named for a field (options.Columns).
        int[] excluded = [.. All.Where(column => options.Labs.MentionsOnlyOtherWork(header[column]) || options.Ignores(header[column]))];
        var named = options.Columns.Values.SelectMany(ColumnsNamed);
        var matcher = new HeadingMatcher(header, All.Except(excluded).Except(named).Except(TimesToChooseFrom), options.Labs);

        AssignByHeading(matcher);
        // So far, ExtraDays has only its best columns, such as 'Extension (raft)'. An empty cell there falls back to a more general column,
        // such as 'Extension'. Each step of this fallback is a level, and the field gets the columns of all levels, in that order.
        Extensions = new ExtensionColumns(header, options, this[RosterField.ExtraDays], matcher.AllMatchesFor(RosterField.ExtraDays));
        _columnsByField[RosterField.ExtraDays] = [.. Extensions.Levels.SelectMany(level => level)];
        AssignByPosition(excluded);
        AssignMoodleParticipants(rowBelow);
        ReassignNameBesideFirstName();

        Used = [.. _columnsByField.Values.SelectMany(columns => columns).Distinct().Order()];
        Assignment = FindAssignment();
    }

    /// <summary>The instructor's options.</summary>
    public RosterOptions Options { get; }

    /// <summary>The row with the headings.</summary>
    public TableRow Header { get; }

    /// <summary>The table as a platform's grade file; null if it is any other table.</summary>
    public GradeSheet? Sheet { get; }

    /// <summary>The columns that are assigned to a field, from left to right.</summary>
    public IReadOnlyList<int> Used { get; }

    /// <summary>All columns whose cells are read.</summary>
    public IEnumerable<int> Read => Used.Union(MoodlesExtensionColumns()).Union(Assignment is { } scores ? [scores] : []);

    /// <summary>The columns that a platform writes into each of its exports, such as totals. Assignments are not among them.</summary>
    public IEnumerable<int> OfPlatform => ExportColumns.In(this).Concat(Sheet?.OwnColumns ?? []);

    /// <summary>The column for this lab's scores in a grade file; null if there is none, or if it is not certain which it is.</summary>
    public int? Assignment { get; }

    /// <summary>The grade file's assignments that may be this lab, because their names mention it.</summary>
    /// <remarks>It is empty if <see cref="Assignment"/> is known, or if the instructor has chosen one with <c>--grade-column</c>.</remarks>
    public IReadOnlyList<GradeColumn> PossibleAssignments => field ??= Assignment is not null || Options.GradeColumn is not null ? [] :
    [
        .. from column in Sheet?.Assignments ?? []
           where Options.Labs.MentionsGradedLab(column.Name) && !Options.Labs.MentionsOnlyOtherWork(column.Name)
           // IsOfOtherWork detects work that isn't code, such as 'Raft quiz'.
           where !RosterWords.IsOfOtherWork(column.Name) && !Options.Ignores(column.Heading)
           select column,
    ];

    /// <summary>The submission times of several assignments, none of which is read until the instructor has chosen.</summary>
    public IReadOnlyList<int> TimesToChooseFrom =>
        Options.Columns.ContainsKey(RosterField.Submitted) ? [] : ExportColumns.RivalTimesIn(this);

    /// <summary>The columns that are not read, and that are not known to be harmless.</summary>
    public IReadOnlyList<UnknownColumn> Unknown => field ??= [.. UnknownColumn.FindIn(this)];

    /// <summary>The columns with deadline extensions, by precedence.</summary>
    public ExtensionColumns Extensions { get; }

    /// <summary>Whether some column identifies the students.</summary>
    public bool HasIds => Ids.Any(Has);

    /// <summary>The indexes of all columns.</summary>
    public IEnumerable<int> All => Enumerable.Range(0, _headingLetters.Length);

    /// <summary>The columns of a field, the preferred one first.</summary>
    public int[] this[RosterField field] => _columnsByField[field];

    /// <summary>Finds the columns of a platform's grade file.</summary>
    public static RosterColumns Of(GradeSheet sheet, RosterOptions options) => new(sheet.Columns.HeaderRow, rowBelow: null, options, sheet);

    /// <summary>Finds the columns of any other table, assuming that the given row is its header.</summary>
    /// <param name="rowBelow">The next row, by which Moodle's column of participants is recognized; null if it is not available.</param>
    public static RosterColumns Of(TableRow header, TableRow? rowBelow, RosterOptions options) =>
        new(header, rowBelow, options, sheet: null);

    /// <summary>Returns the name of a field as the user writes it, such as "extra days".</summary>
    public static string NameOf(RosterField field) =>
        string.Concat($"{field}".Select(letter => char.IsUpper(letter) ? $" {char.ToLower(letter, CultureInfo.InvariantCulture)}" : $"{letter}")).Trim();

    /// <summary>Whether the roster has a column for a field.</summary>
    public bool Has(RosterField field) => this[field].Length > 0;

    /// <summary>Says whose ids a column of the field <see cref="RosterField.Id"/> holds, such as Canvas's; <c>Any</c> if unknown.</summary>
    public IdKind KindOf(int column) => Sheet?.KindOf(column) ?? (HasCanvasIds(column) ? IdKind.Canvas : IdKind.Any);

    /// <summary>Lists the columns that may hold the unit for a number in an extension column, such as 'hours' for '48'.</summary>
    /// <remarks>The column directly to the right comes first. Then come the columns with a heading such as 'Unit'. But a 'Unit' column that
    /// directly follows another extension column belongs to that column, and is left out. So is any column that has a field.</remarks>
    public IEnumerable<int> UnitColumnsOf(int extensionColumn)
    {
        var unitColumns = All.Where(column => RosterWords.IsOfUnits(Header[column]) && !FollowsExtension(column));
        return unitColumns.Prepend(extensionColumn + 1).Except(Used);

        bool FollowsExtension(int column) => column > 0 && RosterWords.SuggestsExtension(Header[column - 1]);
    }

    /// <summary>Returns the time zone that a column's heading mentions; empty if there is none.</summary>
    public string ZoneOf(int column) => HeadingMatcher.ZoneIn(Header[column]);

    /// <summary>If a time has no zone, applies the zone in its column's heading, as in 'Submitted (UTC)'.</summary>
    /// <exception cref="FormatException">The zone is unknown or ambiguous.</exception>
    public Moment InZoneOf(int column, Moment time) =>
        time.Zone is null && ZoneOf(column) is { Length: > 0 } name ? time with { Zone = Zones.Find(name, time.Clock) } : time;

    /// <summary>Lists the status and due-date columns, in which Moodle's worksheet reports extensions; empty for any other table.</summary>
    public IEnumerable<int> MoodlesExtensionColumns() =>
        Sheet is MoodleSheet { DueColumn: { } due } ? Sheet.StatusColumns.Append(due) : Sheet?.StatusColumns ?? [];

    /// <summary>Whether a row repeats the headings of the ids, as the lower row of a header with merged cells does.</summary>
    public bool IsHeader(TableRow row) =>
        Ids.SelectMany(id => this[id]).All(column => NameText.LettersAndDigits(row[column]) == _headingLetters[column]);

    /// <summary>Tells the instructor which columns are used for what, and which are ignored, apart from a platform's own.</summary>
    public string Describe()
    {
        int[] readColumns = [.. Used.Union(MoodlesExtensionColumns()).Order()];
        var used = readColumns.Select(DescribeUse);
        if (Assignment is { } scores) used = used.Append($"{Heading(scores)} as the lab's assignment");
        var others = All.Where(column => Header[column].Trim().Length > 0 && column != Assignment).Except(readColumns).Except(OfPlatform);
        string ignored = NameList.JoinShortened(others.Select(Heading), ", ");
        return $"Columns used: {string.Join(", ", used)}. Ignored: {(ignored.Length > 0 ? ignored : "none")}.";
    }

    /// <summary>Returns a column's heading for a message, in quotation marks and shortened if it is long.</summary>
    /// <remarks>A column without a heading is called by its number.</remarks>
    public string Heading(int column) => Header[column].Trim() is [_, ..] text ? $"'{PlainText.Line(text, most: 60)}'" : $"{column + 1}";

    private void AssignByHeading(HeadingMatcher matcher)
    {
        foreach (var field in RosterWords.Headings.Keys)
            _columnsByField[field] =
                Options.Columns.TryGetValue(field, out string? named) ? [.. ColumnsNamed(named)] : matcher.BestColumnsFor(field);
    }

    // A platform's grade file has its columns in the same positions in every language, and Sheet.Fields lists those positions. A position
    // is used only if no heading has matched its field, except that the platform's id is added to any other ids. A field for which the
    // instructor has named a column is left alone.
    private void AssignByPosition(int[] excluded)
    {
        foreach (var (field, position) in Sheet?.Fields ?? [])
        {
            if (position is not { } column || excluded.Contains(column) || IsAssigned(column)) continue;
            bool isWanted = !Options.Columns.ContainsKey(field) && (field == RosterField.Id || !Has(field));
            if (isWanted) _columnsByField[field] = [column, .. this[field]];
        }
    }

    // Moodle's grade file, its 'worksheet', begins with a column of ids such as 'Participant 70'. The column is recognized by its first
    // cell, whatever its heading.
    private void AssignMoodleParticipants(TableRow? rowBelow)
    {
        bool beginsWithParticipant = rowBelow is not null && MoodleParticipant.NumberIn(rowBelow[0].Trim()) is not null;
        if (beginsWithParticipant && !IsAssigned(0)) _columnsByField[RosterField.Id] = [0, .. this[RosterField.Id]];
    }

    // If there is a column of first names but none of last names, 'Name' means the last name, as in the German 'Vorname' and 'Name'.
    private void ReassignNameBesideFirstName()
    {
        if (!Has(RosterField.FirstName) || Has(RosterField.LastName) || Options.Columns.ContainsKey(RosterField.Name)) return;
        _columnsByField[RosterField.LastName] = this[RosterField.Name];
        _columnsByField[RosterField.Name] = [];
    }

    // AssignmentsFor lists the assignments that --grade-column selects. There must be only one.
    // Moodle's worksheet is an exception: it covers a single assignment, but doesn't name it. A worksheet that serves only as the roster
    // may be from another lab. So its assignment counts only if this lab's scores will be entered into the file (TakesScores).
    private int? FindAssignment() =>
        (Sheet is not MoodleSheet || Options.TakesScores) && Sheet?.AssignmentsFor(Options.GradeColumn) is [var only]
            ? only.Index
            : null;

    // A column called just 'ID' holds Canvas ids only if the header looks like that of Canvas's gradebook.
    private bool HasCanvasIds(int column)
    {
        bool isHeaderOfCanvas = _headingLetters.Any(heading => heading is "sisuserid" or "sisloginid")
            || _headingLetters is ["student", "id", ..] or ["lastname", "firstname", "id", ..];
        return _headingLetters[column] is "canvasid" or "canvasuserid" || (_headingLetters[column] == "id" && isHeaderOfCanvas);
    }

    private string DescribeUse(int column)
    {
        string heading = Heading(column);
        // The only columns that are read without having a field are MoodlesExtensionColumns.
        if (!Used.Contains(column)) return $"{heading} for Moodle's extensions";
        var field = _columnsByField.First(entry => entry.Value.Contains(column)).Key;
        string use = NameText.LettersAndDigits(heading) == NameText.LettersAndDigits(NameOf(field))
            ? heading
            : $"{heading} as {NameOf(field)}";
        return AssumptionAbout(field, column) is { } assumption ? $"{use} ({assumption})" : use;
    }

    // A heading may state a unit or a time zone in words that Labs doesn't recognize, so the instructor is told what was assumed.
    private string? AssumptionAbout(RosterField field, int column) => field switch
    {
        RosterField.ExtraDays when ExtensionHeading.Read(Header[column]).Unit is { } unit => $"plain numbers count as {unit.Name}",
        RosterField.Submitted when Options.Columns.ContainsKey(field) && ZoneOf(column) == "" => "plain times are in the deadline's zone",
        _ => null,
    };

    private bool IsAssigned(int column) => _columnsByField.Values.Any(columns => columns.Contains(column));

    // Finds the columns for a heading that the instructor has typed. Case, spaces and punctuation don't matter, unless the heading is only
    // punctuation, such as '#'. An empty heading, which switches a field off, matches no column.
    private IEnumerable<int> ColumnsNamed(string heading)
    {
        if (heading.Length == 0) return [];
        string letters = NameText.LettersAndDigits(heading);
        return All.Where(column => letters.Length > 0 ? _headingLetters[column] == letters : Header[column].Trim() == heading);
    }
}
