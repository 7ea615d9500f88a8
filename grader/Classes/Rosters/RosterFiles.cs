namespace Labs.Grader.Classes;

/// <summary>Builds one <see cref="Roster"/> from the two files that can list a class: the instructor's roster, and the grade file exported
/// from a learning platform such as Canvas.</summary>
/// <remarks>If both are given, the roster says who is enrolled, and the grade file's ids and rows are merged into it. A grade file alone
/// serves as the roster. The instructor passes only one set of options, so this class also decides which options apply to which file.
/// <c>options.Columns</c> has the headings that the instructor has named with <c>--roster-column FIELD=HEADING</c>. <c>TakesScores</c>
/// marks the grade file, a copy of which gets the lab's scores.</remarks>
internal static class RosterFiles
{
    // With two files, a --roster-column option for one of these fields may name a column of either file. For any other field, it applies
    // only to the roster.
    private static readonly RosterField[] InEitherFile = [RosterField.ExtraDays, RosterField.Submitted, RosterField.Group];

    /// <summary>Reads the files. Either or both may be null, and both may be the same file.</summary>
    public static Roster Read(UserPath? rosterFile, UserPath? gradeFile, RosterOptions options)
    {
        if (gradeFile is null)
            return ReadIfAny(rosterFile, options);

        if (rosterFile is not null && RealPath.AreSame(rosterFile, gradeFile))
            return RosterFile.Read(rosterFile, options with { TakesScores = true });

        // A named column must exist in at least one file. RosterFile.Read throws if it is missing, unless its field is in MayLack. In that
        // case, Read drops the option instead. So the options that remain in grades.Columns.Options are those whose columns the grade file
        // has, and only these columns may be missing from the roster.
        var grades = RosterFile.Read(gradeFile, OptionsOfGradeFile(options, hasRoster: rosterFile is not null));
        var roster = ReadIfAny(rosterFile, options with { MayLack = [.. InEitherFile.Where(grades.Columns!.Options.Columns.ContainsKey)] });
        return roster.MergeWith(grades);
    }

    private static Roster ReadIfAny(UserPath? file, RosterOptions options) => file is null ? Roster.None : RosterFile.Read(file, options);

    // The instructor's choice of a workbook sheet (--roster-sheet) applies only to the roster.
    private static RosterOptions OptionsOfGradeFile(RosterOptions options, bool hasRoster) => options with
    {
        Columns = options.Columns.Where(column => !hasRoster || InEitherFile.Contains(column.Key)).ToDictionary(),
        MayLack = hasRoster ? InEitherFile : [],
        Sheet = null,
        TakesScores = true,
    };
}
