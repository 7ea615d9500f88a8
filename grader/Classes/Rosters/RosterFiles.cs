namespace Labs.Grader.Classes;

/// <summary>Makes one roster of the two files that can list a class: the instructor's roster, and a platform's grade file.</summary>
/// <remarks>If there are both, the grade file adds its ids and rows to the roster. If there is only a grade file, it is the
/// roster.</remarks>
internal static class RosterFiles
{
    // With two files, --roster-column may name a column of either file for these fields. For all others, it names one of the roster.
    private static readonly RosterField[] InEitherFile = [RosterField.ExtraDays, RosterField.Submitted, RosterField.Group];

    /// <summary>Reads the files. Each may be null, and both may be the same file.</summary>
    public static Roster Read(UserPath? rosterFile, UserPath? gradeFile, RosterOptions options)
    {
        if (gradeFile is null)
            return ReadIfAny(rosterFile, options);

        if (rosterFile is not null && RealPath.AreSame(rosterFile, gradeFile))
            return RosterFile.Read(rosterFile, options with { TakesScores = true });

        var grades = RosterFile.Read(gradeFile, OptionsOfGradeFile(options, hasRoster: rosterFile is not null));
        var roster = ReadIfAny(rosterFile, options with { MayLack = [.. InEitherFile.Where(grades.Columns!.Options.Columns.ContainsKey)] });
        return roster.With(grades);
    }

    private static Roster ReadIfAny(UserPath? file, RosterOptions options) => file is null ? Roster.None : RosterFile.Read(file, options);

    private static RosterOptions OptionsOfGradeFile(RosterOptions options, bool hasRoster) => options with
    {
        Columns = options.Columns.Where(column => !hasRoster || InEitherFile.Contains(column.Key)).ToDictionary(),
        MayLack = hasRoster ? InEitherFile : [],
        Sheet = null,
        TakesScores = true,
    };
}
