using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Finds the students whom a platform's grade file excuses from the labs of a course.</summary>
/// <param name="labs">The names of the labs, and of the lines of the course file.</param>
internal sealed class Excuses(UserPath gradeFile, IReadOnlyList<string> labs)
{
    private readonly GradeSheet? _sheet = GradeSheet.Of(Table.Read(gradeFile));

    /// <summary>Excuses the students of a lab. If the file has no column for it, the lab gets a note.</summary>
    public CourseLab ApplyTo(CourseLab lab)
    {
        if (new LabColumnFinder(lab, labs).FindIn(_sheet) is not { } column)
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
            Scores = [.. lab.Scores.Select(score => IsExcused(score) && !score.IsSet ? Excuse(score) : score)],
            Notes =
            [
                .. lab.Notes,
                .. NameList.Note(source, excused[false]),
                .. NameList.Note($"{source}, but the score that you have set counts", excused[true]),
            ],
        };

        bool IsExcused(LabScore score) => roster.Index.Find(score.Member.Person) is { IsCertain: true, Rows: [{ IsExcused: true }] };
    }

    private static LabScore Excuse(LabScore score) => new(score.Member, Scores: [], MaxScore: 0, GradeState.Excused);

    private static string NameOf(RosterStudent member) => member.Name.Length > 0 ? member.Name : member.Login;
}
