using Labs.Grader.Classes;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests which changes of a grade file make the results of a batch out of date.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class ChangedGradeFileTests
{
    private const string Canvas = "Student,ID,SIS Login ID,kv-server (7)";
    private const string Submitted = "Submitted for grading";
    private const string Late = $"{Submitted} - 1 day 10 hours late";
    private const string Until = "Extension granted until: 10 November 2026 11:59 PM";
    private const string Overrides = "Allow submissions from,Due date,Cut-off date";

    [TestCase(Late, $"{Submitted} - {Until}", ExpectedResult = true)]
    [TestCase($"{Submitted} - {Until}", $"{Submitted} - Extension granted until: 11 November 2026 11:59 PM", ExpectedResult = true)]
    [TestCase($"{Submitted} - {Until}", Submitted, ExpectedResult = true)]
    [TestCase(Late, $"{Submitted} - 10 hours late", ExpectedResult = true)]
    [TestCase(Late, $"{Late} - Graded", ExpectedResult = false)]
    [TestCase("Draft (not submitted) - Overdue by: 2 days", "Draft (not submitted) - Overdue by: 9 days", ExpectedResult = false)]
    public bool A_status_in_Moodle_counts_except_for_what_changes_by_itself(string before, string after) =>
        IsOutdated(Worksheet("Status", before), Worksheet("Status", after));

    [TestCase("-,5 November 2026 11:59 PM,-", ExpectedResult = false)]
    [TestCase("-,9 November 2026 11:59 PM,-", ExpectedResult = true)]
    public bool An_override_in_Moodle_counts(string dates) => IsOutdated(
        Worksheet($"Status,{Overrides}", $"{Late},-,5 November 2026 11:59 PM,-"), Worksheet($"Status,{Overrides}", $"{Late},{dates}"));

    [Test]
    public void The_first_override_in_Moodle_counts_although_its_columns_are_new() =>
        Assert.That(IsOutdated(Worksheet("Status", Late), Worksheet($"Status,{Overrides}", $"{Late},-,9 November 2026 11:59 PM,-")));

    [Test]
    public void A_worksheet_that_is_also_the_roster_counts() => Assert.That(
        IsOutdated(Worksheet("Status", Late), Worksheet("Status", $"{Submitted} - {Until}"), "--roster", "export.csv"));

    [TestCase("extra days", "Bonus", "", "2")]
    [TestCase("extra days", "Bonus (9)", "1", "2")]
    [TestCase("submitted", "Seen", "2026-11-07 10:00", "2026-11-05 10:00")]
    [TestCase("group", "Table", "Red", "Blue")]
    [TestCase("login", "Account", "ana", "ben")]
    public void A_column_that_an_option_names_counts(string field, string heading, string before, string after)
    {
        string[] named = ["--roster-column", $"{field}={heading}"];
        var (old, now) = (Gradebook(heading, before), Gradebook(heading, after));

        Assert.That(IsOutdated(old, now, named), Is.True);
        Assert.That(IsOutdated(old, now, [.. named, "--roster", "export.csv"]), Is.True);
        Assert.That(IsOutdated(old, now, "--roster-column", $"ignore={heading}"), Is.False);
    }

    [TestCase("submitted", "2026-11-07 10:00", "2026-11-05 10:00", ExpectedResult = true)]
    [TestCase("team", "Red", "Blue", ExpectedResult = true)]
    [TestCase("extension,unit", "2,hours", "2,days", ExpectedResult = true)]
    [TestCase("Agreed", "", "2 days more", ExpectedResult = true)]
    [TestCase("Extension (kv-server)", "", "2", ExpectedResult = true)]
    [TestCase("Extension (raft)", "", "2", ExpectedResult = false)]
    [TestCase("Current Score", "50", "75", ExpectedResult = false)]
    public bool Another_column_counts_if_the_batch_reads_it(string headings, string before, string after) =>
        IsOutdated(Gradebook(headings, before), Gradebook(headings, after));

    [TestCase("extension", "2", ExpectedResult = true)]
    [TestCase("submitted", "2026-11-05 10:00", ExpectedResult = true)]
    [TestCase("Late days", "2", ExpectedResult = true)]
    [TestCase("Slip days (9)", "2", ExpectedResult = true)]
    [TestCase("extension", "", ExpectedResult = false)]
    [TestCase("Quiz (8),Quizzes Current Score", "3,75", ExpectedResult = false)]
    public bool A_new_column_counts_if_a_batch_would_read_it(string headings, string cells) =>
        IsOutdated($"{Canvas}\nAna Roth,11,ana,\n", Gradebook(headings, cells));

    [TestCase("Ben Ito,12,ben,,,\nAna Roth,11,ana,30,,1", ExpectedResult = false)]
    [TestCase("Ana Roth,11,ana,30,EX,1", ExpectedResult = false)]
    [TestCase("Ana Roth,11,ana,EX,,1", ExpectedResult = true)]
    [TestCase("Ana Roth,11,ana,30,,2", ExpectedResult = true)]
    [TestCase("Ana Roth,11,ana,,,\nBen Ito,12,ben,,,1", ExpectedResult = true)]
    public bool Extensions_and_excuses_count_but_scores_and_new_students_do_not(string rows) =>
        IsOutdated(Gradebook("Quiz (8),extension", ",1"), $"{Canvas},Quiz (8),extension\n{rows}\n");

    [TestCase("N/A", "EX", ExpectedResult = true)]
    [TestCase("EX", "N/A", ExpectedResult = true)]
    [TestCase("EX", "Excused", ExpectedResult = false)]
    public bool Not_assigned_is_not_the_same_as_excused(string before, string after) =>
        IsOutdated($"{Canvas}\nAna Roth,11,ana,{before}\n", $"{Canvas}\nAna Roth,11,ana,{after}\n");

    [Test]
    public void The_record_of_an_older_release_covers_a_heading_with_due_inside_a_word()
    {
        var table = Files.Table.Parse("export.csv", System.Text.Encoding.UTF8.GetBytes(Gradebook("Purdue ID", "17")));

        Assert.That(FormerGradeFileCells.In(GradeSheet.Recognize(table)!, "Lab"), Is.EqualTo(new[] { "Ana Roth|11|Purdue ID|17" }));
    }

    private static string Gradebook(string headings, string cells) => $"{Canvas},{headings}\nAna Roth,11,ana,,{cells}\n";

    private static string Worksheet(string headings, string cells) =>
        $"Identifier,Full name,Email address,{headings},Grade,Maximum Grade,Grade can be changed,"
        + "Last modified (submission),Last modified (grade)\n"
        + $"Participant 501,Ana Roth,ana@uni.example,{cells},,30.00,Yes,7 November 2026 10:00 AM,-\n";

    private static bool IsOutdated(string before, string after, params string[] options)
    {
        using var ana = new OneStudent();
        string results = Path.Combine(ana.Folder.Path, "out");
        ana.Download(("ana/Server.cs", 99));
        ana.Folder.Write("export.csv", before);
        if (before.StartsWith(Canvas, StringComparison.Ordinal)) options = [.. options, "--grade-column", Term.Lab];
        TermRun.Run(
            ana.Folder,
            ["batch", Term.Lab, "class", "--out", "out", "--part", "A", "--trials", "1", "--grade-file", "export.csv", .. options],
            graded: []);
        Assert.That(BatchInputs.FindChange(results), Is.Null);

        ana.Folder.Write("export.csv", after);
        return BatchInputs.FindChange(results) is not null;
    }
}
