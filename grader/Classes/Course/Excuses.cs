using System.Text.RegularExpressions;
using Labs.Grader.Files;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Finds the students whom a platform's grade file excuses from the labs of a course.</summary>
/// <param name="gradeFile">The file.</param>
/// <param name="labs">The names of the labs, and of the lines of the course file.</param>
internal sealed class Excuses(UserPath gradeFile, IReadOnlyList<string> labs)
{
    // The results don't list the parts that they lack, and the course may have dropped the lab.
    private static readonly LabPart[] PossibleParts = [.. "ABCDEFGH".Select(letter => new LabPart($"{letter}", $"part {letter}"))];

    private readonly GradeSheet? _sheet = GradeSheet.Of(Table.Read(gradeFile));

    /// <summary>Excuses the students of a lab. If the file has no column for it, the lab gets a note.</summary>
    public CourseLab ApplyTo(CourseLab lab)
    {
        if (ColumnOf(lab) is not { } column)
        {
            string note = $"The column of {lab.Name} (line {lab.Line}) was not found in {gradeFile}, so it was not checked for excused students.";
            if (_sheet is not MoodleSheet) note += " If the file has that column, write the assignment's name in the line's column 'name'.";
            return lab with { Notes = [.. lab.Notes, note] };
        }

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
        if (_sheet is null or MoodleSheet) return null;
        var columns = _sheet.Assignments;
        string? filled = lab.Results is null ? null : BatchInputs.ColumnIn(lab.Results.Folder);
        if (filled is not null && GradeColumn.Formerly(columns, filled) is { } same) return same;

        var parts = lab.Parts is [_, ..] ? new GradedParts(PossibleParts, lab.Parts, lab.IsWhole) : GradedParts.Unknown;
        var ofLine = new LabNames(lab.Name, labs) { Parts = parts };
        var ofLab = new LabNames(lab.Results?.Batches[0].Lab ?? lab.Name, [.. labs.Except([lab.Name])]) { Parts = parts };
        var plain = columns.Where(column => NamesNothingElse(column, lab.Name, ofLab.Own)).ToList();
        var sameName = Only(columns.Where(column => Names.Letters(column.Name) == Names.Letters(lab.Name)));
        var ofParts = Only(plain.Where(column => column.IsForParts(ofLab)));
        var withName = Only(plain.Where(column => ofLine.NamesOwn(column.Name) && !parts.AreNotMeantBy(column.Name, ofLab.Own)));

        // A line without a name is called like the lab, even if it has only some parts.
        bool partsComeFirst = lab.Name == ofLab.Own && !lab.IsWhole;
        return partsComeFirst ? ofParts ?? sameName ?? withName : sameName ?? ofParts ?? withName;
    }

    // Any other word, such as 'quiz', may mean other work.
    private static bool NamesNothingElse(GradeColumn column, string line, string lab)
    {
        string rest = string.Join(' ', Names.Words(column.Name));
        foreach (string name in (string[])[line, lab])
        {
            string spellings = string.Join(" ?", Names.Letters(name).ToCharArray());
            rest = Regex.Replace(rest, spellings, " ", RegexOptions.None, TimeSpan.FromMinutes(1));
        }

        return Names.Words(rest).All(AssignmentWords.IsFiller);
    }

    private static GradeColumn? Only(IEnumerable<GradeColumn> columns) => columns.ToArray() is [var only] ? only : null;
}
