namespace Labs.Grader.Classes;

/// <summary>Reads the extensions in the rows of a roster.</summary>
/// <remarks>Moodle's status and the <see cref="ExtensionColumns"/> grant extensions. If Moodle's words or a remark in a general column
/// can't be read, they are kept as unread, so that the instructor can be asked about the student.</remarks>
internal sealed class ExtensionReader(RosterColumns columns, DateOrder dateOrder)
{
    /// <summary>Reads a student's extensions.</summary>
    /// <exception cref="InputException">The cell in the first of the extension columns is wrong or ambiguous.</exception>
    public RowExtensions Read(RosterRow row, string login)
    {
        var inColumns = ReadExtensionColumns(row, login);
        var unreadInStatus = row.Status.UnreadRemarks().Select(remark => new UnreadCell<Extension>(
            Extension.TryParse(remark), $"{row.Place} has '{remark}', which can't be read", MoodleStatus.LanguageAdvice));
        return new([.. row.Status.Extensions(), .. inColumns.Granted], [.. inColumns.Unread, .. unreadInStatus]);
    }

    /// <summary>Whether a cell has the unit of an extension that is in another cell of the row.</summary>
    public bool IsUnit(RosterRow row, int column) => columns[RosterField.ExtraDays].Any(extension =>
        columns.UnitColumnsOf(extension).Contains(column) && UnitIn(row, column, followsNumber: false) is not null);

    // The first filled cell counts. So an empty cell falls back to the next column, but '0' or 'none' doesn't.
    private RowExtensions ReadExtensionColumns(RosterRow row, string login)
    {
        int[] filled = Array.FindAll(columns[RosterField.ExtraDays], column => row.TextOrQuestionMarkIn(column).Length > 0);
        if (filled is not [var first, ..] || !row.HasValue(first)) return RowExtensions.None;
        try
        {
            return Parse(row, first) is { } extension ? new([extension], Unread: []) : RowExtensions.None;
        }
        catch (FormatException error) when (columns.Extensions.Levels[0].Contains(first))
        {
            throw row.Wrong($"the extension of {login} can't be read: {error.Message}");
        }
        catch (FormatException)
        {
            // Beside a lab's own column, a general one may have remarks. They matter only for a late student.
            string fix = $"{Extension.Forms}; or write 0 in the column {columns.Heading(columns[RosterField.ExtraDays][0])}";
            return new(Granted: [], Unread: [new(null, row.Describe(first), fix)]);
        }
    }

    // Returns null for a duration of zero, such as '0 days'.
    private Extension? Parse(RosterRow row, int column)
    {
        var extension = Extension.Parse(TextWithUnit(row, column), columns.Header[column], dateOrder);
        if (extension.Until is { } until) return extension with { Until = columns.InZoneOf(column, until) };
        return extension.Duration > TimeSpan.Zero ? extension : null;
    }

    // The unit of a plain number may have a cell of its own: '48' in one column, and 'hours' in the next.
    private string TextWithUnit(RosterRow row, int column)
    {
        string text = row.TextOrQuestionMarkIn(column);
        if (WrittenDuration.Read(text) is not { Unit: null }) return text;
        string? unit = columns.UnitColumnsOf(column)
            .Select(unitColumn => UnitIn(row, unitColumn, followsNumber: unitColumn == column + 1))
            .FirstOrDefault(word => word is not null);
        return unit is null ? text : $"{text} {unit}";
    }

    private string? UnitIn(RosterRow row, int column, bool followsNumber)
    {
        string cell = row.TextIn(column);
        string letters = Names.Letters(cell);
        bool isHeadedUnit = RosterWords.IsOfUnits(columns.Header[column]);
        if (TimeUnit.Of(letters) is not null)
        {
            // Under another heading, a single letter such as 'D' may be anything.
            bool hasOtherHeading = !isHeadedUnit && columns.Header[column].Trim().Length > 0;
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
