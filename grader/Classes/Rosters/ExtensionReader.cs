namespace Labs.Grader.Classes;

/// <summary>Reads the deadline extensions that a roster grants to each student.</summary>
/// <remarks>
/// <para>An extension is a duration or a new deadline. It comes from the status text in Moodle's worksheet, as in 'Extension granted until:
/// ...', or from the columns of <see cref="RosterField.ExtraDays"/>. There may be several such columns, the most specific first: if a
/// student's cell in 'Extension (raft)' is empty, the cell in 'Extension' applies.</para>
/// <para>Overlooking an extension would cost a student points, so an extension that can't be parsed is reported. In the most specific
/// extension column, it is an error. In a more general column or in Moodle's status, it may be a mere remark, so it is returned as
/// <i>unread</i>, and the instructor can be asked about it.</para>
/// </remarks>
/// <param name="dateOrder">Whether the day or the month comes first in a date such as 3/4/2026.</param>
internal sealed class ExtensionReader(RosterColumns columns, DateOrder dateOrder)
{
    /// <summary>Reads one student's extensions.</summary>
    /// <param name="login">Identifies the student in an error message.</param>
    /// <exception cref="InputException">The cell in the most specific extension column is invalid or ambiguous.</exception>
    public RowExtensions Read(RosterRow row, string login)
    {
        var inColumns = ReadExtensionColumns(row, login);
        // UnreadRemarks are the parts of Moodle's status that may grant an extension, but were not read as one. The value from TryParse is
        // usually null.
        var unreadInStatus = row.Status.UnreadRemarks().Select(remark => new UnreadCell<Extension>(
            Extension.TryParse(remark), $"{row.Place} has '{remark}', which can't be read", MoodleStatus.LanguageAdvice));
        return new([.. row.Status.Extensions(), .. inColumns.Granted], [.. inColumns.Unread, .. unreadInStatus]);
    }

    /// <summary>Whether a cell holds the unit, such as 'hours', for an extension column of the same row.</summary>
    public bool IsUnit(RosterRow row, int column) => columns[RosterField.ExtraDays].Any(extension =>
        columns.UnitColumnsOf(extension).Contains(column) && UnitIn(row, column, followsNumber: false) is not null);

    // The first non-empty cell decides. So an empty cell falls back to the next column, but '0' or 'none' doesn't: for those, HasValue is
    // false, and the student has no extension. A question mark counts as non-empty, because it may be an extension of unknown length.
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
            // Levels[0] has the most specific columns.
            throw row.CreateError($"the extension of {login} can't be read: {error.Message}");
        }
        catch (FormatException)
        {
            // The cell is in a more general column, which may contain remarks. They matter only if the student is late. Forms is the advice
            // on how to write an extension.
            string fix = $"{Extension.Forms}; or, if it grants none, write 0 in the column {columns.Heading(columns[RosterField.ExtraDays][0])}";
            return new(Granted: [], Unread: [new(Value: null, row.Describe(first), fix)]);
        }
    }

    // Returns null for a duration of zero, such as '0 days'. The column's heading supplies what the cell lacks: the unit of a bare number,
    // or the time zone of a new deadline (Until). Throws a FormatException if the cell is invalid or ambiguous.
    private Extension? Parse(RosterRow row, int column)
    {
        if (columns.Options.CannotDate(row.TextIn(column))) return null;
        var extension = Extension.Parse(TextWithUnit(row, column), columns.Header[column], dateOrder, columns.Options.Deadline);
        if (extension.Until is { } until) return extension with { Until = columns.InZoneOf(column, until) };
        return extension.Duration > TimeSpan.Zero ? extension : null;
    }

    // Returns the cell's text. A bare number may have its unit in another cell, as with '48' and 'hours', and the unit is then appended.
    private string TextWithUnit(RosterRow row, int column)
    {
        string text = row.TextOrQuestionMarkIn(column);
        // Only a bare number needs a unit. Read gives null for a text that is not a duration, such as a date.
        if (WrittenDuration.Read(text) is not { Unit: null }) return text;
        string? unit = columns.UnitColumnsOf(column)
            .Select(unitColumn => UnitIn(row, unitColumn, followsNumber: unitColumn == column + 1))
            .FirstOrDefault(word => word is not null);
        return unit is null ? text : $"{text} {unit}";
    }

    // Returns the unit in a cell, or null if the cell doesn't hold one. 'followsNumber' says that the cell is directly right of the number.
    private string? UnitIn(RosterRow row, int column, bool followsNumber)
    {
        string cell = row.TextIn(column);
        string letters = NameText.LettersAndDigits(cell);
        bool hasUnitHeading = RosterWords.IsOfUnits(columns.Header[column]);
        if (TimeUnit.Of(letters) is not null)
        {
            // The cell is a known unit. Accept it, unless it is a single letter under an unrelated heading, where 'D' may mean anything.
            bool hasOtherHeading = !hasUnitHeading && columns.Header[column].Trim().Length > 0;
            return letters.Length == 1 && hasOtherHeading ? null : letters;
        }

        // The cell is not a known unit. If it looks like a unit and its heading is like 'Unit', return it anyway, so that the parser
        // rejects it instead of assuming days. Two kinds of text look like a unit:
        // - Text that mentions time, such as 'months' or 'working days'.
        // - A single word right after the number, such as the Italian 'ore'.
        // Other text is ignored, because 'Unit' may also mean a course.
        bool mentionsTimeUnit = ExtensionHeading.NamesOtherTimeUnit(cell)
            || NameText.Words(cell).Any(word => TimeUnit.Of(word) is not null);
        bool looksLikeUnit = mentionsTimeUnit || (followsNumber && cell.All(char.IsLetter));
        return hasUnitHeading && looksLikeUnit && row.HasValue(column) ? cell : null;
    }
}

/// <summary>The extensions that a row grants, and the row's cells that may hold an extension but couldn't be read as one.</summary>
internal sealed record RowExtensions(IReadOnlyList<Extension> Granted, IReadOnlyList<UnreadCell<Extension>> Unread)
{
    public static readonly RowExtensions None = new([], []);
}
