using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Finds each lab's column in the <i>grade file</i>, the table of scores exported from a learning platform such as
/// Canvas.</summary>
/// <remarks>
/// <para>Staff may have changed a score or excused a student on the platform, so <c>labs course</c> checks these columns before it adds up
/// the totals (see <see cref="LmsEntries"/>).</para>
/// <para>A lab's column is the one that <c>labs batch</c> filled with the lab's scores, or else the one that the instructor has named in
/// the <see cref="CourseFile"/>. Even the lab's own name is not enough, because 'Raft' may be a reading, and an excuse there must not
/// excuse a student from the lab.</para>
/// </remarks>
internal static class LabColumns
{
    /// <summary>Returns the labs with their <see cref="CourseLab.Column"/> set. A lab whose column is not found gets a note
    /// instead.</summary>
    /// <param name="sheet">The content of the grade file.</param>
    /// <param name="problems">Gets a problem if a lab has no column while an unmatched column excuses students. That column may be the
    /// lab's, and its excuses would then be lost.</param>
    /// <exception cref="InputException">A lab's column doesn't hold plain points.</exception>
    public static CourseLab[] Assign(IReadOnlyList<CourseLab> labs, GradeSheet sheet, UserPath gradeFile, CourseProblems problems)
    {
        // A Moodle worksheet covers only one assignment, here the course total, so it has no columns for the labs.
        var columns = sheet is MoodleSheet ? [] : sheet.Assignments;
        CourseLab[] assigned = [.. labs.Select(lab => lab with { Column = ColumnOf(lab, columns) })];
        foreach (var column in assigned.Select(lab => lab.Column).OfType<GradeColumn>()) sheet.Check(gradeFile.Shown, column);

        string unmatchedLabs =
            string.Join(" or ", assigned.Where(lab => lab.Column is null).Select(lab => $"{lab.Name} (line {lab.LineNumber})"));
        var unmatchedWithExcuses = columns.Except(assigned.Select(lab => lab.Column).OfType<GradeColumn>())
            .Where(column => sheet.Columns.Rows.Any(row => GradeSheet.IsExcused(row[column.Index])));
        string headings = string.Join(", ", unmatchedWithExcuses.Select(column => $"'{PlainText.Line(column.Heading)}'"));
        if (unmatchedLabs.Length > 0 && headings.Length > 0)
        {
            problems.Add(
                $"{gradeFile} excuses students in {headings}, and it is not stated which column belongs to {unmatchedLabs}; in the course file, write the name of each "
                + $"lab's assignment in a column 'name', or, if a lab has no assignment, delete those columns from {gradeFile}");
        }

        string fix = sheet is MoodleSheet ? "" : " If the file has that column, write the assignment's name in the line's column 'name'.";
        return [.. assigned.Select(lab => lab.Column is null ? lab with { Notes = [.. lab.Notes, NoteOn(lab) + fix] } : lab)];

        string NoteOn(CourseLab lab) =>
            $"The column of {lab.Name} (line {lab.LineNumber}) in {gradeFile} is not known, so its scores and excuses in {sheet.Platform} were not checked.";
    }

    private static GradeColumn? ColumnOf(CourseLab lab, IReadOnlyList<GradeColumn> columns)
    {
        string? filledHeading = lab.Results is null ? null : BatchInputs.FilledColumnIn(lab.Results.Folder);
        // The batch has recorded the heading that it filled. FindByOldHeading allows for later edits of the assignment on the platform.
        if (filledHeading is not null && GradeColumn.FindByOldHeading(columns, filledHeading) is { } same) return same;

        if (!lab.IsNamed) return null;

        // Otherwise match the name, ignoring case, spaces and punctuation. A column with the Heading 'Raft (4711)' has the Name 'Raft'.
        string name = NameText.LettersAndDigits(lab.Name);
        var named =
            columns.Where(column => NameText.LettersAndDigits(column.Name) == name || NameText.LettersAndDigits(column.Heading) == name);
        return named.ToArray() is [var only] ? only : null;
    }
}
