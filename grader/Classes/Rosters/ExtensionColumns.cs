using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The columns of a roster that have extensions: the week's, the lab's, and the general one.</summary>
internal sealed class ExtensionColumns
{
    private readonly TableRow _header;
    private readonly RosterOptions _options;

    /// <summary>Finds the columns to which an empty cell falls back.</summary>
    /// <param name="header">The roster's header.</param>
    /// <param name="options">The instructor's options.</param>
    /// <param name="first">The columns that come first: those that the instructor has named, or the most specific ones.</param>
    /// <param name="known">All columns with a known heading, the preferred heading first.</param>
    public ExtensionColumns(TableRow header, RosterOptions options, int[] first, (string Heading, int Column)[] known)
    {
        _header = header;
        _options = options;
        var wider =
            from one in known
            where first.Length > 0 && ScopeOf(one.Column) > ScopeOf(first[0])
            group one by ScopeOf(one.Column) into level
            orderby level.Key
            select level.Where(one => one.Heading == level.First().Heading).Select(one => one.Column).Distinct().ToArray();
        Levels = first.Length == 0 ? [] : [first, .. wider];
        var unused = known.Select(one => one.Column).Except(Levels.SelectMany(level => level));
        SwitchedOff = options.Columns.ContainsKey(RosterField.ExtraDays) ? [.. unused] : [];
    }

    private enum Scope
    {
        Week,
        Lab,
        Course,
    }

    /// <summary>The columns in the order in which they count. A level has several only if they have the same heading.</summary>
    public IReadOnlyList<int[]> Levels { get; }

    /// <summary>The columns that look like extensions, but that an option has switched off.</summary>
    public IReadOnlyList<int> SwitchedOff { get; }

    /// <summary>Says how to answer the question about a cell that may be an extension. No answer switches off another column.</summary>
    /// <param name="column">The cell's column.</param>
    /// <param name="isOnlyOne">Whether no other column has such a cell. The option would silence those, too.</param>
    public string AdviceOn(int column, bool isOnlyOne)
    {
        string used = Levels is [[var first, ..], ..] ? HeadingOf(first) : "";
        string target = used.Length > 0 ? $"the column '{used}'" : "a new column 'extension'";
        string advice = $"move each extension to {target}, and clear each cell that has none";

        // Without a heading, the option also applies to the grade file.
        bool isSafe = isOnlyOne && !_options.IsBesideRoster && (used.Length > 0 || !_options.IsBesideExtensions);
        if (!isSafe) return advice;

        string ignoring = $"{_options.ArgumentsWith(RosterField.ExtraDays, used)} to ignore '{HeadingOf(column)}'";
        string reading = $"{_options.ArgumentsWith(RosterField.ExtraDays, HeadingOf(column))} to read that column";
        return used.Length > 0 ? $"{advice}; or add {ignoring}" : $"{advice}; or add {reading}, or {ignoring}";
    }

    private string HeadingOf(int column) => PlainText.Line(_header[column].Trim());

    private Scope ScopeOf(int column)
    {
        if (_options.Labs.NamesOwnParts(_header[column])) return Scope.Week;
        return _options.Labs.NamesOwn(_header[column]) ? Scope.Lab : Scope.Course;
    }
}
