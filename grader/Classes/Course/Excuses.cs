using System.Text.RegularExpressions;
using Labs.Grader.Files;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Finds the students whom a platform's grade file excuses from the labs of a course.</summary>
/// <param name="labs">The names of the labs, and of the lines of the course file. They rule out the columns of other labs.</param>
internal sealed class Excuses(UserPath gradeFile, IReadOnlyList<string> labs)
{
    // A column's name may have the letter of a part that was not graded. But the results list only the graded parts, and the course may
    // no longer contain the lab. So any letter from A to H is taken for a part.
    private static readonly LabPart[] PossibleParts = [.. "ABCDEFGH".Select(letter => new LabPart($"{letter}", $"part {letter}"))];

    private readonly GradeSheet? _sheet = GradeSheet.Of(Table.Read(gradeFile));

    /// <summary>Excuses the students of a lab. If the file has no column for it, the lab gets a note.</summary>
    public CourseLab ApplyTo(CourseLab lab)
    {
        if (ColumnOf(lab) is not { } column)
        {
            string note = $"The column of {lab.Name} (line {lab.LineNumber}) was not found in {gradeFile}, so it was not checked for excused students.";
            if (_sheet is not MoodleSheet) note += " If the file has that column, write the assignment's name in the line's column 'name'.";
            return lab with { Notes = [.. lab.Notes, note] };
        }

        // The file is read like the grade file of that lab's batch, so that the marks in its column count as excuses.
        var options = new RosterOptions { Labs = new(lab.Name, labs), GradeColumn = column.Heading, TakesScores = true };
        var roster = RosterFile.Read(gradeFile, options);
        var excused = lab.Scores.Where(IsExcused).ToLookup(score => score.IsSet, score => NameOf(score.Member));
        string source = $"Excused from {lab.Name} by the column '{PlainText.Line(column.Heading)}'";
        return lab with
        {
            Scores = [.. lab.Scores.Select(one => IsExcused(one) && !one.IsSet ? new(one.Member, [], 0, GradeState.Excused) : one)],
            Notes =
            [
                .. lab.Notes,
                .. NameList.Note(source, excused[false]),
                .. NameList.Note($"{source}, but the score that you have set counts", excused[true]),
            ],
        };

        bool IsExcused(LabScore score) => roster.Index.Find(score.Member.Person) is { IsCertain: true, Rows: [{ IsExcused: true }] };
    }

    private static string NameOf(RosterStudent member) => member.Name.Length > 0 ? member.Name : member.Login;

    private GradeColumn? ColumnOf(CourseLab lab)
    {
        // All of Moodle's worksheets have the same heading, and this one is for the total.
        if (_sheet is null or MoodleSheet)
            return null;

        return ColumnThatBatchFilled(_sheet.Assignments, lab) ?? ColumnByName(_sheet.Assignments, lab);
    }

    private static GradeColumn? ColumnThatBatchFilled(IReadOnlyList<GradeColumn> columns, CourseLab lab)
    {
        string? heading = lab.Results is null ? null : BatchInputs.FilledColumnIn(lab.Results.Folder);
        return heading is null ? null : GradeColumn.Formerly(columns, heading);
    }

    // For example, the course file has a line named 'Election', whose results are for part A of the lab 'consensus'. Its column is
    // 'Election', or else 'Consensus part A', or else one like 'Lab 3: Election'. A rule counts only if exactly one column fits it.
    private GradeColumn? ColumnByName(IReadOnlyList<GradeColumn> columns, CourseLab lab)
    {
        string lineName = lab.Name;
        string labName = lab.Results?.Batches[0].Lab ?? lineName;
        var parts = lab.Parts is [_, ..] ? new GradedParts(PossibleParts, lab.Parts, lab.IsWhole) : GradedParts.Unknown;
        var byLineName = new LabNames(lineName, labs) { Parts = parts };
        var byLabName = new LabNames(labName, [.. labs.Except([lineName])]) { Parts = parts };
        var plain = columns.Where(column => NamesNothingElse(column, lineName, labName)).ToList();

        var exactColumn = Only(columns.Where(column => Names.Letters(column.Name) == Names.Letters(lineName)));
        var partsColumn = Only(plain.Where(column => column.IsForParts(byLabName)));
        var looseColumn = Only(plain.Where(column => byLineName.NamesOwn(column.Name) && parts.MayBeMeantBy(column.Name, labName)));

        // A line without a name is called like the lab, even if it has only some parts.
        bool partsComeFirst = lineName == labName && !lab.IsWhole;
        return partsComeFirst ? partsColumn ?? exactColumn ?? looseColumn : exactColumn ?? partsColumn ?? looseColumn;
    }

    // Any other word, such as 'quiz', may mean other work.
    private static bool NamesNothingElse(GradeColumn column, string line, string lab)
    {
        string rest = string.Join(' ', Names.Words(column.Name));
        foreach (string name in (string[])[line, lab])
        {
            string withOptionalSpaces = string.Join(" ?", Names.Letters(name).ToCharArray());
            rest = Regex.Replace(rest, withOptionalSpaces, " ", RegexOptions.None, TimeSpan.FromMinutes(1));
        }

        return Names.Words(rest).All(AssignmentWords.IsFiller);
    }

    private static GradeColumn? Only(IEnumerable<GradeColumn> columns) => columns.ToArray() is [var only] ? only : null;
}
