using System.Text;
using Labs.Grader.Classes;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>A class whose results are given, with the rules that turn them into points.</summary>
internal sealed class SampleGradebook
{
    /// <summary>Applies the rules to a class in which each submission passes all of three scenarios of 10 points.</summary>
    public SampleGradebook(RosterStudent[] members, ClassSubmission[] submissions, string? deadline = null, string adjustments = "")
    {
        var file = AdjustmentFile.Read("adjustments.csv", Table.Parse("adjustments.csv", Encoding.UTF8.GetBytes("student,add,set,reason,scenario\n" + adjustments)));
        Rules = new CourseRules(
            new Authorship(new Roster(members), submissions), deadline is null ? null : Deadline.Read(deadline), file)
        {
            MaxScore = 30,
            Rubric = new Rubric([(["a"], 10), (["b", "former_b"], 10), (["c"], 10)], file),
        };
        Rows =
            [.. submissions.Select(student =>
                Rules.ComputeGrades(student, SampleResult.Of("abc", points: 10) with { Submission = student.Name }))];
    }

    public CourseRules Rules { get; }

    public IReadOnlyList<GradedSubmission> Rows { get; }

    /// <summary>The content of <c>gradebook.csv</c>.</summary>
    public string Text => Gradebook.ToCsv(Rows, Rules.GradesWithoutSubmission());

    /// <summary>Makes a student of the roster.</summary>
    public static RosterStudent Member(string login, string submitted = "", string group = "") =>
        new(login, login.ToUpperInvariant(), $"{login}@example.edu", "", group) { HandedInAt = Moment.TryParse(submitted), Place = "roster.csv" };

    /// <summary>Makes a submission that is one folder.</summary>
    public static ClassSubmission Work(string name, string path = "") => new(name, [new SubmittedVersion(name, path)]);

    /// <summary>Returns the cells of a table's column.</summary>
    public static string[] Column(string text, string name)
    {
        var table = CsvTable.Read(text);
        int column = table.Row(0).ToList().IndexOf(name);
        return [.. Enumerable.Range(1, table.Count - 1).Select(row => table.Row(row).ElementAtOrDefault(column) ?? "")];
    }

    /// <summary>Returns the cells of a column of the gradebook.</summary>
    public string[] Column(string name) => Column(Text, name);

    /// <summary>Returns the heading and the terms of a submission's report.</summary>
    public string[] Report(int row)
    {
        var terms = new ScoreExplanation(Rules, Rows[row], Rows[row].Result!);
        return [terms.Heading, .. terms.Sentences()];
    }
}
