namespace Labs.Grader.Classes;

/// <summary>Makes one roster of the two files that can list a class: the instructor's roster, and a platform's grade file.</summary>
/// <remarks>If there are both, the grade file adds its ids and rows to the roster. If there is only a grade file, it is the
/// roster.</remarks>
internal static class RosterFiles
{
    /// <summary>Reads the files. Each may be null, and both may be the same file.</summary>
    /// <returns>The roster, and the grade file's columns if they are known.</returns>
    public static (Roster Roster, RosterColumns? GradeFileColumns) Read(UserPath? rosterFile, UserPath? gradeFile, RosterOptions options)
    {
        if (gradeFile is null)
            return (ReadIfAny(rosterFile, options), null);

        if (rosterFile is not null && RealPath.AreSame(rosterFile, gradeFile))
        {
            var both = RosterFile.Read(rosterFile, options with { TakesScores = true });

            // A grade file is read without --roster-sheet, so a chosen sheet doesn't tell its columns.
            return (both, options.Sheet is null ? both.Columns : null);
        }

        // The grade file comes first, because the roster's reader must know whether it has extensions.
        var grades = RosterFile.Read(gradeFile, OptionsOfGradeFile(options, hasRoster: rosterFile is not null));
        bool hasExtensions = grades.Members.Any(member => member.Extensions.Count + member.UnreadExtensions.Count > 0);
        var roster = ReadIfAny(rosterFile, options with { GradeFileHasExtensions = hasExtensions });
        return (roster.With(grades), grades.Columns);
    }

    private static Roster ReadIfAny(UserPath? file, RosterOptions options) => file is null ? Roster.None : RosterFile.Read(file, options);

    // If there is a roster, --roster-column names its headings. Only switching off the column of extensions applies to both files.
    private static RosterOptions OptionsOfGradeFile(RosterOptions options, bool hasRoster) => options with
    {
        Columns = options.Columns.Where(column => !hasRoster || column is { Key: RosterField.ExtraDays, Value: "" }).ToDictionary(),
        Sheet = null,
        TakesScores = true,
        IsGradeFileBesideRoster = hasRoster,
    };
}
