using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Finds the column of a grade file that has the scores of one line of the course file.</summary>
/// <remarks>If the line's batch has filled a column, that is the one. Otherwise the names decide. For example, a line is named 'Election',
/// and its results are for part A of the lab 'consensus'. Its column is 'Election', or else 'Consensus part A', or else one like
/// 'Lab 3: Election'. Each of these three rules counts only if exactly one column fits it.</remarks>
/// <param name="allNames">The names of the labs, and of the lines of the course file. They rule out the columns of other labs.</param>
internal sealed class LabColumnFinder(CourseLab line, IReadOnlyList<string> allNames)
{
    // A column's name may have the letter of a part that was not graded. But the results list only the graded parts, and the course may
    // no longer contain the lab. So any letter from A to H is taken for a part.
    private static readonly LabPart[] PossibleParts = [.. "ABCDEFGH".Select(letter => new LabPart($"{letter}", $"part {letter}"))];

    private string LabName => line.Results?.Batches[0].Lab ?? line.Name;

    /// <summary>Returns the column; null if none fits, or if it is unclear which one does.</summary>
    public GradeColumn? FindIn(GradeSheet? sheet)
    {
        // All of Moodle's worksheets have the same heading, and this one is for the total.
        if (sheet is null or MoodleSheet)
            return null;

        return FilledByBatch(sheet.Assignments) ?? ByName(sheet.Assignments);
    }

    private static GradeColumn? Only(IEnumerable<GradeColumn> columns) => columns.ToArray() is [var only] ? only : null;

    private GradeColumn? FilledByBatch(IReadOnlyList<GradeColumn> columns)
    {
        string? heading = line.Results is null ? null : BatchInputs.FilledColumnIn(line.Results.Folder);
        return heading is null ? null : GradeColumn.Formerly(columns, heading);
    }

    private GradeColumn? ByName(IReadOnlyList<GradeColumn> columns)
    {
        var parts = line.Parts is [_, ..] ? new GradedParts(PossibleParts, line.Parts, line.IsWhole) : GradedParts.Unknown;
        var byLineName = new LabNames(line.Name, allNames) { Parts = parts };
        var byLabName = new LabNames(LabName, [.. allNames.Except([line.Name])]) { Parts = parts };
        var plain = columns.Where(NamesNothingElse).ToList();

        var exactColumn = Only(columns.Where(column => Names.Letters(column.Name) == Names.Letters(line.Name)));
        var partsColumn = Only(plain.Where(column => column.IsForParts(byLabName)));
        var looseColumn = Only(plain.Where(column => byLineName.NamesOwn(column.Name) && parts.MayBeMeantBy(column.Name, LabName)));

        // A line without a name is called like the lab, even if it has only some parts.
        bool partsComeFirst = line.Name == LabName && !line.IsWhole;
        return partsComeFirst ? partsColumn ?? exactColumn ?? looseColumn : exactColumn ?? partsColumn ?? looseColumn;
    }

    // Whether the column's name contains only the line's name, the lab's name, and fillers such as 'lab'. Any other word, such as 'quiz',
    // may mean other work.
    private bool NamesNothingElse(GradeColumn column)
    {
        string rest = string.Join(' ', Names.Words(column.Name));
        foreach (string name in (string[])[line.Name, LabName])
        {
            string withOptionalSpaces = string.Join(" ?", Names.Letters(name).ToCharArray());
            rest = Regex.Replace(rest, withOptionalSpaces, " ", RegexOptions.None, TimeSpan.FromMinutes(1));
        }

        return Names.Words(rest).All(AssignmentWords.IsFiller);
    }
}
