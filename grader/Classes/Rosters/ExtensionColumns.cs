using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The columns of a roster that have extensions, in the order in which they count.</summary>
/// <remarks>For example, part B of 'raft' is graded. A student's extension is in 'Extension (raft B)'. If that cell is empty, it is in
/// 'Extension (raft)', and if that is empty, too, in 'Extension'. Each of these is a <i>level</i>, with a wider scope than the
/// last.</remarks>
internal sealed class ExtensionColumns
{
    private readonly TableRow _header;
    private readonly RosterOptions _options;

    /// <summary>Finds the columns to which an empty cell falls back.</summary>
    /// <param name="firstLevel">The columns that the instructor has named, or else those with the narrowest scope.</param>
    /// <param name="matches">The columns that match a known heading for extensions, with that heading, the preferred one first.</param>
    public ExtensionColumns(TableRow header, RosterOptions options, int[] firstLevel, (string Heading, int Column)[] matches)
    {
        _header = header;
        _options = options;
        Levels = firstLevel.Length == 0 ? [] : [firstLevel, .. LevelsWiderThan(ScopeOf(firstLevel[0]), matches)];
        var unused = matches.Select(match => match.Column).Except(Levels.SelectMany(level => level));
        SwitchedOff = options.Columns.ContainsKey(RosterField.ExtraDays) ? [.. unused] : [];
    }

    /// <summary>What the extensions in a column are for, the narrowest first.</summary>
    private enum Scope
    {
        GradedParts,
        Lab,
        Course,
    }

    /// <summary>The columns in the order in which they count. A level has several only if they have the same heading.</summary>
    public IReadOnlyList<int[]> Levels { get; }

    /// <summary>The columns that look like extensions, but that an option has switched off.</summary>
    public IReadOnlyList<int> SwitchedOff { get; }

    /// <summary>Says how to answer the question about a cell in an unknown column that may be an extension.</summary>
    /// <remarks>Editing the cells always works. The option <c>--roster-column</c> is suggested only if it can't hide other
    /// extensions.</remarks>
    /// <param name="isOnlyDoubtfulColumn">Whether no other column has such a cell. The option would silence the questions about
    /// those.</param>
    public string AdviceOn(int column, bool isOnlyDoubtfulColumn)
    {
        string doubtful = HeadingOf(column);
        string used = Levels is [[var first, ..], ..] ? HeadingOf(first) : "";
        bool hasUsedColumn = used.Length > 0;
        string target = hasUsedColumn ? $"the column '{used}'" : "a new column 'extension'";
        string editing = $"move each extension to {target}, and clear each cell that has none";

        // To ignore the doubtful column, the option names the column that is in use. If none is in use, the option gets an empty heading,
        // which also switches off the grade file's extensions.
        bool wouldSwitchOffGradeFile = !hasUsedColumn && _options.GradeFileHasExtensions;
        if (!isOnlyDoubtfulColumn || _options.IsGradeFileBesideRoster || wouldSwitchOffGradeFile) return editing;

        string ignoring = $"{_options.ArgumentsWith(RosterField.ExtraDays, used)} to ignore '{doubtful}'";
        string reading = $"{_options.ArgumentsWith(RosterField.ExtraDays, doubtful)} to read that column";
        return hasUsedColumn ? $"{editing}; or add {ignoring}" : $"{editing}; or add {reading}, or {ignoring}";
    }

    // Of the columns of one scope, only those with the preferred heading are used.
    private IEnumerable<int[]> LevelsWiderThan(Scope scope, (string Heading, int Column)[] matches) =>
        from match in matches
        where ScopeOf(match.Column) > scope
        group match by ScopeOf(match.Column) into level
        orderby level.Key
        let preferred = level.First().Heading
        select level.Where(match => match.Heading == preferred).Select(match => match.Column).Distinct().ToArray();

    private string HeadingOf(int column) => PlainText.Line(_header[column].Trim());

    private Scope ScopeOf(int column)
    {
        if (_options.Labs.NamesOwnParts(_header[column])) return Scope.GradedParts;
        return _options.Labs.NamesOwn(_header[column]) ? Scope.Lab : Scope.Course;
    }
}
