using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Orders the columns of a roster that hold deadline extensions by precedence.</summary>
/// <remarks>One roster may serve a whole course, and so have both general and specific columns. Suppose that part B of the lab 'raft' is
/// being graded. A student's extension is then in 'Extension (raft B)'. If that cell is empty, it is in 'Extension (raft)', and if that is
/// empty too, in 'Extension'. Each step of this fallback is a <i>level</i>, and has a wider scope than the one before.</remarks>
internal sealed class ExtensionColumns
{
    private readonly TableRow _header;
    private readonly RosterOptions _options;

    /// <summary>Starts with the given first level, and adds the wider levels to which an empty cell falls back.</summary>
    /// <param name="firstLevel">The columns that the instructor has named, or else those with the narrowest scope; empty if there are no
    /// extensions.</param>
    /// <param name="matches">All columns of extensions, of any scope. Each comes with the known heading that it matches: 'extension' for
    /// 'Extension (raft)', for example. Known headings have an order of preference, and the array is in that order.</param>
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

    /// <summary>The column indexes of each level, the narrowest level first. A level has several columns only if they match the same
    /// heading.</summary>
    public IReadOnlyList<int[]> Levels { get; }

    // If columns of the same scope match different known headings, such as 'Extra days' and 'Extension', only the preferred heading is
    // used.
    private IEnumerable<int[]> LevelsWiderThan(Scope scope, (string Heading, int Column)[] matches) =>
        from match in matches
        where ScopeOf(match.Column) > scope
        group match by ScopeOf(match.Column) into level
        orderby level.Key
        let preferred = level.First().Heading
        select level.Where(match => match.Heading == preferred).Select(match => match.Column).Distinct().ToArray();

    private Scope ScopeOf(int column)
    {
        if (_options.Labs.MentionsGradedParts(_header[column])) return Scope.GradedParts;
        return _options.Labs.MentionsGradedLab(_header[column]) ? Scope.Lab : Scope.Course;
    }
}
