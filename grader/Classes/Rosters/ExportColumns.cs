using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Recognizes a platform's own columns in the exports that Labs reads as ordinary tables, and not as grade files, so that the
/// instructor isn't asked about them.</summary>
internal static partial class ExportColumns
{
    // In its table of a whole course, Gradescope has four columns for each assignment: 'Quiz', 'Quiz - Max Points', 'Quiz - Submission
    // Time' and 'Quiz - Lateness (H:M:S)'.
    private const string Maximum = "maxpoints", Time = "submissiontime", Lateness = "latenesshms";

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
            .Union(OfGradescopesAssignments(columns, headings)).Union(RivalTimesIn(columns));
    }

    /// <summary>Lists the columns of submission times in Gradescope's table of a whole course, if it has several that aren't
    /// ignored.</summary>
    /// <remarks>Only the instructor knows which of them is this batch's. Even an assignment with the lab's name may be an earlier week of
    /// the lab.</remarks>
    public static int[] RivalTimesIn(RosterColumns columns)
    {
        string[] headings = [.. columns.Header.Cells.Select(NameText.LettersAndDigits)];
        var times = AssignmentsIn(headings).Select(name => Array.IndexOf(headings, name + Time))
            .Where(column => column >= 0 && !columns.Options.Ignores(columns.Header[column]));
        return times.ToArray() is [_, _, ..] several ? several : [];
    }

    // As in any gradebook, the scores of an assignment such as 'Slip days' may be extensions. The times of a single assignment may be this
    // lab's, so they are left out, too.
    private static IEnumerable<int> OfGradescopesAssignments(RosterColumns columns, string[] headings) =>
        from name in AssignmentsIn(headings)
        from column in columns.All
        where headings[column] == name + Lateness || headings[column] == name + Maximum
            || (headings[column] == name && !RosterWords.IsAboutExtensions(name))
        select column;

    private static IEnumerable<string> AssignmentsIn(string[] headings) => headings
        .Where(heading => heading.EndsWith(Lateness, StringComparison.Ordinal))
        .Select(heading => heading[..^Lateness.Length]).Where(name => name.Length > 0 && headings.Contains(name + Maximum));

    // In its table of one assignment, Gradescope has a column for each question, such as '1: Autograder (30.0 pts)'.
    [GeneratedRegex(@"\([0-9.,]+ pts?\)\s*$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Question();
}
