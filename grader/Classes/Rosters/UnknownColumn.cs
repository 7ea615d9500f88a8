namespace Labs.Grader.Classes;

/// <summary>A column of a roster or a grade file that is not read, and that may still have extensions, times or teams.</summary>
/// <remarks>No list of words can know all headings that instructors write. So this lists what is known to be harmless instead, and every
/// other column is unknown. <see cref="UnreadInput"/> decides whether such a column could change a score.</remarks>
/// <param name="IsAssignment">Whether it is an assignment of a gradebook. Such a column is unknown only if its name speaks of
/// extensions.</param>
internal sealed record UnknownColumn(RosterColumns Columns, int Index, bool IsAssignment)
{
    // Exports that are no grade files have columns of their own, too. Each is recognized by its first heading here: Canvas's gradebook
    // without assignments, Canvas's group set, GitHub's rosters, and Gradescope's roster and grades.
    private static readonly string[][] OwnHeadingsOfExports =
    [
        ["sisloginid", "rootaccount"],
        ["canvasgroupid", "groupid"],
        ["githubid"],
        ["sid", "submissioncount", "totalscore", "maxpoints", "status", "submissionid", "latenesshms", "viewcount"],
    ];

    /// <summary>The heading, in one line; empty if the column has none.</summary>
    public string Heading => RosterCell.Text(Columns.Header[Index]);

    /// <summary>Lists the unknown columns of a table.</summary>
    public static IEnumerable<UnknownColumn> In(RosterColumns columns)
    {
        var (header, options) = (columns.Header, columns.Options);
        string[] letters = [.. header.Cells.Select(Names.Letters)];
        var ownHeadings = OwnHeadingsOfExports.Where(own => letters.Contains(own[0])).SelectMany(own => own).ToList();
        var accountedFor = columns.Used.Concat(Superseded(columns)).Concat(columns.Sheet?.OwnColumns ?? []);
        var assignments = columns.Sheet?.Assignments.ToDictionary(assignment => assignment.Index, assignment => assignment.Name) ?? [];
        return
            from column in columns.All.Except(accountedFor)
            where column != columns.Assignment && !ownHeadings.Contains(letters[column]) && !options.Ignores(header[column])
            let isAssignment = assignments.ContainsKey(column)
            let name = assignments.GetValueOrDefault(column, header[column])
            where !HeadingMatcher.IsOnlyForOtherWork(name, options.Labs) && (!isAssignment || RosterWords.IsAboutExtensions(name))
            select new UnknownColumn(columns, column, isAssignment);
    }

    // The instructor has put such a column out of use. An option without a heading switches off all columns of its field. And 'Team' gives
    // way to a column of the same kind that is stated to be for this lab: 'Team (raft)', or 'Team (lab 2)' if an option names it.
    private static IEnumerable<int> Superseded(RosterColumns columns)
    {
        var (named, labs) = (columns.Options.Columns, columns.Options.Labs);
        var matcher = new HeadingMatcher(columns.Header, columns.All, labs);
        return
            from field in RosterWords.Headings.Keys
            let matches = matcher.AllMatchesFor(field)
            let stated = columns[field].Where(column => named.ContainsKey(field) || labs.NamesOwn(columns.Header[column]))
            from match in matches
            let hasStatedTwin = stated.Any(column => matches.Contains((match.Heading, column)))
            where named.GetValueOrDefault(field) == "" || (field != RosterField.ExtraDays && hasStatedTwin)
            select match.Column;
    }
}
