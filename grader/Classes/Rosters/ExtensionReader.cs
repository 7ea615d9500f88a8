namespace Labs.Grader.Classes;

/// <summary>Reads the extensions in the rows of a roster.</summary>
/// <remarks>Moodle's status and the <see cref="ExtensionColumns"/> grant extensions. A cell in an unknown column grants none, but is
/// <i>doubtful</i> if it looks like one, as '2 more days' does under 'Agreed'. It is kept as unread, so that the instructor can be
/// asked.</remarks>
internal sealed class ExtensionReader
{
    private readonly RosterColumns _columns;
    private readonly DateOrder _dateOrder;
    private readonly int[] _mostlyEmptyColumns;
    private readonly bool _hasOneDoubtfulColumn;

    /// <summary>Looks at the unknown columns in the rows of all students.</summary>
    public ExtensionReader(RosterColumns columns, RosterRow[] rows, DateOrder dateOrder)
    {
        _columns = columns;
        _dateOrder = dateOrder;
        _mostlyEmptyColumns = MostlyEmptyColumns(columns, rows);
        _hasOneDoubtfulColumn = rows.SelectMany(DoubtfulColumnsIn).Distinct().Count() == 1;
    }

    /// <summary>Lists the unknown columns in which the heading or the words of a row's cell suggest an extension.</summary>
    public static IEnumerable<int> SuggestiveColumnsIn(RosterRow row, RosterColumns columns) =>
        FilledUnknownColumns(row, columns).Where(column => RosterWords.SuggestsExtension(columns.Header[column], row.Raw[column]));

    /// <summary>Reads a student's extensions.</summary>
    /// <exception cref="InputException">The cell in the first of the extension columns is wrong or ambiguous.</exception>
    public RowExtensions Read(RosterRow row, string login)
    {
        var inColumns = ReadExtensionColumns(row, login);
        var doubtful = DoubtfulColumnsIn(row).Select(column => DoubtfulCell(row, column));
        var unreadInStatus = row.Status.UnreadRemarks().Select(remark => new UnreadCell<Extension>(
            Extension.TryParse(remark), $"{row.Place} has '{remark}', which can't be read", MoodleStatus.LanguageAdvice));
        return new([.. row.Status.Extensions(), .. inColumns.Granted], [.. inColumns.Unread, .. doubtful, .. unreadInStatus]);
    }

    private static IEnumerable<int> FilledUnknownColumns(RosterRow row, RosterColumns columns) =>
        columns.Spare(RosterField.ExtraDays).Except(columns.Sheet?.StatusColumns ?? []).Where(row.HasValue);

    // Only a few students have an extension. So in a column that is at least half empty, even a bare number or date is doubtful. This
    // doesn't hold if the roster has a column for extensions, nor in a gradebook, whose other columns have points.
    private static int[] MostlyEmptyColumns(RosterColumns columns, RosterRow[] rows) =>
        columns.Sheet is not null || columns.Has(RosterField.ExtraDays)
            ? []
            : [.. columns.Spare(RosterField.ExtraDays).Where(column => rows.Count(row => row.HasValue(column)) * 2 <= rows.Length)];

    private IEnumerable<int> DoubtfulColumnsIn(RosterRow row)
    {
        var withBareAmount = _mostlyEmptyColumns.Where(column => row.HasValue(column) && Extension.Resembles(row.Raw[column]));
        return SuggestiveColumnsIn(row, _columns).Union(withBareAmount).Order();
    }

    private UnreadCell<Extension> DoubtfulCell(RosterRow row, int column) => new(
        Extension.TryParse(row.Raw[column], _columns.Header[column]),
        row.Describe(column),
        _columns.Extensions.AdviceOn(column, _hasOneDoubtfulColumn));

    // The first filled cell counts. So an empty cell falls back to the next column, but '0' or 'none' doesn't.
    private RowExtensions ReadExtensionColumns(RosterRow row, string login)
    {
        int[] filled = Array.FindAll(_columns[RosterField.ExtraDays], column => row.TextOrQuestionMarkIn(column).Length > 0);
        if (filled is not [var first, ..] || !row.HasValue(first)) return RowExtensions.None;
        try
        {
            return Parse(row, first) is { } extension ? GrantUnlessForOtherLab(extension, row, first) : RowExtensions.None;
        }
        catch (FormatException error) when (_columns.Extensions.Levels[0].Contains(first))
        {
            throw row.Wrong($"the extension of {login} can't be read: {error.Message}");
        }
        catch (FormatException)
        {
            // Beside a lab's own column, a general one may have remarks. They matter only for a late student.
            string fix = $"{Extension.Forms}; or write 0 in the column {_columns.Heading(_columns[RosterField.ExtraDays][0])}";
            return new(Granted: [], Unread: [new(null, row.Describe(first), fix)]);
        }
    }

    private RowExtensions GrantUnlessForOtherLab(Extension extension, RosterRow row, int column)
    {
        int[] namingOtherLab = _columns.OtherLabsIn(row.Raw, column);
        return namingOtherLab.Length == 0 ? new([extension], Unread: []) : new(Granted: [], [.. namingOtherLab.Select(Doubt)]);

        UnreadCell<Extension> Doubt(int labColumn) => new(
            null, $"{row.Describe(labColumn)}, so the extension may be for that lab", "give each lab its own column, such as 'Extension (LAB)'");
    }

    // Returns null for a duration of zero, such as '0 days'.
    private Extension? Parse(RosterRow row, int column)
    {
        var extension = Extension.Parse(TextWithUnit(row, column), _columns.Header[column], _dateOrder);
        if (extension.Until is { } until) return extension with { Until = _columns.InZoneOf(column, until) };
        return extension.Duration > TimeSpan.Zero ? extension : null;
    }

    // The unit of a plain number may have a cell of its own: '48' in one column, and 'hours' in the next.
    private string TextWithUnit(RosterRow row, int column)
    {
        string text = row.TextOrQuestionMarkIn(column);
        if (WrittenDuration.Read(text) is not { Unit: null }) return text;
        string? unit = _columns.UnitColumnsOf(column)
            .Select(unitColumn => UnitIn(row, unitColumn, followsNumber: unitColumn == column + 1))
            .FirstOrDefault(word => word is not null);
        return unit is null ? text : $"{text} {unit}";
    }

    private string? UnitIn(RosterRow row, int column, bool followsNumber)
    {
        string cell = row.TextIn(column);
        string letters = Names.Letters(cell);
        bool isHeadedUnit = RosterWords.IsOfUnits(_columns.Header[column]);
        if (TimeUnit.Of(letters) is not null)
        {
            // Under another heading, a single letter such as 'D' may be anything.
            bool hasOtherHeading = !isHeadedUnit && _columns.Header[column].Trim().Length > 0;
            return letters.Length == 1 && hasOtherHeading ? null : letters;
        }

        // Under the heading 'Unit', an unknown unit is returned too, so that the parser refuses it and doesn't assume days. That holds for
        // any single word right after the number, such as 'ore', and in any column for a text with a word of time, such as 'months' or
        // 'working days'. Other texts are ignored, because 'Unit' may also mean a course.
        bool hasWordOfTime = ExtensionHeading.NamesOtherTimeUnit(cell) || Names.Words(cell).Any(word => TimeUnit.Of(word) is not null);
        bool isLikeUnit = hasWordOfTime || (followsNumber && cell.All(char.IsLetter));
        return isHeadedUnit && isLikeUnit && row.HasValue(column) ? cell : null;
    }
}

/// <summary>The extensions that a row grants, and its cells that may be extensions but were not read as that.</summary>
internal sealed record RowExtensions(IReadOnlyList<Extension> Granted, IReadOnlyList<UnreadCell<Extension>> Unread)
{
    /// <summary>No extension, and no doubt.</summary>
    public static readonly RowExtensions None = new([], []);
}
