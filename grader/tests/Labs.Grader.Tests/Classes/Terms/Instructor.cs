namespace Labs.Grader.Tests.Terms;

/// <summary>Answers the grader's questions about a term.</summary>
internal static class Instructor
{
    /// <summary>Reads the advice in the overview, follows it, and resumes the batch.</summary>
    public static void FollowAdvice(TermRun run, Student student, Week week, Random random)
    {
        string note = run.Cell(student, week, "note");
        string[] rows = RowsOf(run, student, week);
        Assert.That(rows, Is.Not.Empty, note);
        bool isAboutTime = note.Contains("'s submission time", StringComparison.Ordinal);
        Write(run, week, random.OneOf(rows), isAboutTime ? $",{week.Due.AddHours(5):yyyy-MM-dd HH:mm}" : "counts,");
        run.Batch(week);
    }

    /// <summary>Lists the names in the rows of the decisions that have a student's open question.</summary>
    public static string[] RowsOf(TermRun run, Student student, Week week)
    {
        string note = run.Cell(student, week, "note");
        string decisions = run.Folder.Read($"{week.Part}/decisions.csv");
        return [.. SampleGradebook.Column(decisions, "submission").Zip(SampleGradebook.Column(decisions, "question"))
            .Where(row => row.Second != "" && note.Contains(row.Second, StringComparison.Ordinal)).Select(row => row.First)];
    }

    /// <summary>Adds a row to the decisions, with the cells of the columns 'student' and 'submitted'.</summary>
    public static void Write(TermRun run, Week week, string name, string cells = "counts,") =>
        File.AppendAllText(Path.Combine(run.Folder.Path, week.Part, "decisions.csv"), $"\"{name}\",{cells},\n");
}
