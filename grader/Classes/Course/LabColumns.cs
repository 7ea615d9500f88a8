using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Finds the column of each lab in the grade file of <c>labs course</c>.</summary>
/// <remarks>A lab's column is the one that its batch has filled, or else the one with the lab's name in the course file. A similar name is
/// not enough, because 'Raft homework' may be other work, and an excuse there must not excuse a student from the lab.</remarks>
internal static class LabColumns
{
    /// <summary>Gives each lab its column. A lab without one gets a note, and is a problem if an excuse may be meant for it.</summary>
    public static CourseLab[] Assign(IReadOnlyList<CourseLab> labs, GradeSheet sheet, UserPath gradeFile, CourseProblems problems)
    {
        // A worksheet of Moodle has only one assignment, which is that of the total.
        var columns = sheet is MoodleSheet ? [] : sheet.Assignments;
        CourseLab[] assigned = [.. labs.Select(lab => lab with { Column = ColumnOf(lab, columns) })];
        foreach (var column in assigned.Select(lab => lab.Column).OfType<GradeColumn>()) sheet.Check(gradeFile.Shown, column);

        string unfound = string.Join(" or ", assigned.Where(lab => lab.Column is null).Select(lab => $"{lab.Name} (line {lab.LineNumber})"));
        var withExcuses = columns.Except(assigned.Select(lab => lab.Column).OfType<GradeColumn>())
            .Where(column => sheet.Columns.Rows.Any(row => GradeSheet.IsExcused(row[column.Index])));
        string headings = string.Join(", ", withExcuses.Select(column => $"'{PlainText.Line(column.Heading)}'"));
        if (unfound.Length > 0 && headings.Length > 0)
        {
            problems.Add(
                $"{gradeFile} excuses students in {headings}, and has no column named like {unfound}; in the course file, write the name of each "
                + $"lab's assignment in a column 'name', or, if a lab has no assignment, delete those columns from {gradeFile}");
        }

        string fix = sheet is MoodleSheet ? "" : " If the file has that column, write the assignment's name in the line's column 'name'.";
        return [.. assigned.Select(lab => lab.Column is null ? lab with { Notes = [.. lab.Notes, NoteOn(lab) + fix] } : lab)];

        string NoteOn(CourseLab lab) =>
            $"The column of {lab.Name} (line {lab.LineNumber}) was not found in {gradeFile}, so its scores and excuses in {sheet.Platform} were not checked.";
    }

    private static GradeColumn? ColumnOf(CourseLab lab, IReadOnlyList<GradeColumn> columns)
    {
        string? filled = lab.Results is null ? null : BatchInputs.FilledColumnIn(lab.Results.Folder);
        if (filled is not null && GradeColumn.Formerly(columns, filled) is { } same) return same;

        string name = Names.Letters(lab.Name);
        var named = columns.Where(column => Names.Letters(column.Name) == name || Names.Letters(column.Heading) == name);
        return named.ToArray() is [var only] ? only : null;
    }
}
