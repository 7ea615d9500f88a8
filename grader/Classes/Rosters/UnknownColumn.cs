using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A column of a roster or a grade file that the grader doesn't understand, and that could therefore hide extensions, submission
/// times or teams.</summary>
/// <remarks>No word list can cover all headings that instructors write, and silently skipping a column of extensions would cost students
/// points. So the test is reversed: a column is unknown unless it is read or known to be harmless. If it could change a score, the batch
/// asks the instructor about it.</remarks>
/// <param name="IsAssignment">Whether the column is an assignment in a platform's gradebook. Assignments count as harmless, unless the name
/// suggests extensions, as 'Slip days' does.</param>
internal sealed record UnknownColumn(RosterColumns Columns, int Index, bool IsAssignment)
{
    /// <summary>The heading, in one line; empty if the column has none.</summary>
    public string Heading => RosterCell.Text(Columns.Header[Index]);

    /// <summary>What a message calls the column.</summary>
    public string Title => Heading is "" ? $"Column {Index + 1}, which has no heading," : $"'{PlainText.Line(Heading)}'";

    /// <summary>The time zone that the heading mentions; empty if there is none.</summary>
    public string Zone => Columns.ZoneOf(Index);

    /// <summary>Whether the heading says that the column lists the students who are excused, possibly from this lab.</summary>
    public bool IsOfExcuses => RosterWords.IsOfExcuses(Heading) && !Columns.Options.Labs.MentionsOnlyOtherWork(Heading);

    /// <summary>Lists the unknown columns of a table.</summary>
    public static IEnumerable<UnknownColumn> FindIn(RosterColumns columns)
    {
        var (header, options) = (columns.Header, columns.Options);
        var accountedFor = columns.Used.Concat(Superseded(columns)).Concat(columns.OfPlatform);
        var assignments = columns.Sheet?.Assignments.ToDictionary(assignment => assignment.Index, assignment => assignment.Name) ?? [];
        // columns.Assignment is the column for this lab's scores. Ignores tests for the instructor's 'ignore=HEADING'.
        return
            from column in columns.All.Except(accountedFor)
            where column != columns.Assignment && !options.Ignores(header[column])
            let isAssignment = assignments.ContainsKey(column)
            let name = assignments.GetValueOrDefault(column, header[column])
            // A column for another lab, such as 'Extension (paxos)' while raft is graded, is harmless too.
            where !HeadingMatcher.IsOnlyForOtherWork(name, options.Labs) && (!isAssignment || RosterWords.IsAboutExtensions(name))
            select new UnknownColumn(columns, column, isAssignment);
    }

    // Lists the columns that have a known heading, but that the instructor has evidently put out of use in one of two ways:
    // - An option with an empty heading, such as '--roster-column group=', switches off all columns of the field.
    // - The field uses a more specific twin instead, such as 'Team (raft)' in place of 'Team'. The twin must match the same known heading.
    //   It must also be explicit: it names the graded lab, or the instructor has named it with --roster-column. Extension columns are never
    //   superseded by a twin.
    private static IEnumerable<int> Superseded(RosterColumns columns)
    {
        var (namedHeadings, labs) = (columns.Options.Columns, columns.Options.Labs);
        var matcher = new HeadingMatcher(columns.Header, columns.All, labs);
        return
            // A match is a pair of a known heading, such as 'team', and a column whose heading fits it.
            from field in RosterWords.Headings.Keys
            let matches = matcher.AllMatchesFor(field)
            let explicitColumns =
                columns[field].Where(column => namedHeadings.ContainsKey(field) || labs.MentionsGradedLab(columns.Header[column]))
            from match in matches
            let hasExplicitTwin = explicitColumns.Any(column => matches.Contains((match.Heading, column)))
            where namedHeadings.GetValueOrDefault(field) == "" || (field != RosterField.ExtraDays && hasExplicitTwin)
            select match.Column;
    }
}
