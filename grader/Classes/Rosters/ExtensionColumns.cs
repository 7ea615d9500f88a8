using Labs.Grader.Files;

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

    // Of the columns of one scope, only those with the preferred heading are used.
    private IEnumerable<int[]> LevelsWiderThan(Scope scope, (string Heading, int Column)[] matches) =>
        from match in matches
        where ScopeOf(match.Column) > scope
        group match by ScopeOf(match.Column) into level
        orderby level.Key
        let preferred = level.First().Heading
        select level.Where(match => match.Heading == preferred).Select(match => match.Column).Distinct().ToArray();

    private Scope ScopeOf(int column)
    {
        if (_options.Labs.NamesOwnParts(_header[column])) return Scope.GradedParts;
        return _options.Labs.NamesOwn(_header[column]) ? Scope.Lab : Scope.Course;
    }
}
