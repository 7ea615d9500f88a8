using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Recognizes a platform's own columns in the exports that Labs reads as ordinary tables, and not as grade files, so that the
/// instructor isn't asked about them.</summary>
internal static partial class ExportColumns
{
    // Headings in lowercase, without spaces or punctuation. The first heading of a list identifies the export: the list applies only to a
    // table that has that heading.
    private static readonly string[][] OwnHeadings =
    [
        ["sisloginid", "rootaccount"], // Canvas's gradebook without assignments
        ["canvasgroupid", "groupid"], // Canvas's group set
        ["githubid"], // GitHub's rosters
        ["sid", "submissioncount", "totalscore", "maxpoints", "submissionid", "latenesshms", "viewcount"], // Gradescope
        ["submissionid", "status", "sectionname"], // Gradescope, too; an instructor's own roster may have both 'SID' and 'Status'
        ["totallatenesshms", "sectionname"], // Gradescope's scores of a whole course
    ];

    /// <summary>Lists the columns that the platform has written; empty if the table is not such an export.</summary>
    public static IEnumerable<int> In(RosterColumns columns)
    {
        string[] headings = [.. columns.Header.Cells.Select(NameText.LettersAndDigits)];
        var own = OwnHeadings.Where(list => headings.Contains(list[0])).SelectMany(list => list).ToList();
        return columns.All.Where(column => own.Contains(headings[column])
                || (headings.Contains("submissionid") && Question().IsMatch(columns.Header[column])))
            .Union(OfGradescopesAssignments(columns, headings));
    }

    // In its table of a whole course, Gradescope has four columns for each assignment: 'Quiz', 'Quiz - Max Points', 'Quiz - Submission
    // Time' and 'Quiz - Lateness (H:M:S)'. As in any gradebook, the scores of an assignment such as 'Slip days' may be extensions. And any
    // of the times may be this lab's, until Labs reads one of them.
    private static IEnumerable<int> OfGradescopesAssignments(RosterColumns columns, string[] headings)
    {
        const string Lateness = "latenesshms", Time = "submissiontime", Maximum = "maxpoints";
        var assignments = headings.Where(heading => heading.EndsWith(Lateness, StringComparison.Ordinal))
            .Select(heading => heading[..^Lateness.Length]).Where(name => name.Length > 0 && headings.Contains(name + Maximum)).ToList();
        bool readsTime = columns[RosterField.Submitted].Any(column => assignments.Exists(name => headings[column] == name + Time));
        return
            from name in assignments
            from column in columns.All
            where headings[column] == name + Lateness || headings[column] == name + Maximum
                || (headings[column] == name && !RosterWords.IsAboutExtensions(name))
                || (headings[column] == name + Time && readsTime && !columns.Options.Labs.MentionsGradedLab(columns.Header[column]))
            select column;
    }

    // In its table of one assignment, Gradescope has a column for each question, such as '1: Autograder (30.0 pts)'.
    [GeneratedRegex(@"\([0-9.,]+ pts?\)\s*$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Question();
}
