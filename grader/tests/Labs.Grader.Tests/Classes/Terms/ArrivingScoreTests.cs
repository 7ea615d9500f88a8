using Labs.Grader.Classes;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests the ways in which a right score could fail to reach its student, and the messages on the way.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class ArrivingScoreTests
{
    private const string Worksheet = "Identifier,Full name,Email address,Status,Grade,Maximum grade,Grade can be changed,"
        + "Last modified (submission),Last modified (grade)\n";

    [TestCase("80.00", "100.00", "0.00001", "Ana Roth 80.00 -> 0.")]
    [TestCase("\"80,00\"", "\"100,00\"", "\"0,00001\"", "Ana Roth 80,00 -> 0.")]
    [TestCase("0.00", "100.00", "0.00001", null)]
    [TestCase("0.00001", "100.00000", "0.00001", null)]
    [TestCase("\"0,00001\"", "\"100,00000\"", "\"0,00001\"", null)]
    public void Moodle_gets_its_smallest_grade_for_0(string exported, string maximum, string cell, string? change)
    {
        using var course = InMoodle($"{exported},{maximum}", passes: -1);

        Assert.That(course.Folder.Read("out/moodle.csv"), Does.Contain($"Submitted,{cell},"));
        Assert.That(course.Cell("final_score"), Is.EqualTo("0"));
        Assert.That(course.Output, change is null ? Does.Not.Contain("were replaced") : Does.Contain(change));
    }

    [Test]
    public void Moodles_smallest_grade_is_replaced_as_0()
    {
        using var course = InMoodle("0.00001,30.00000", passes: 99);

        Assert.That(course.Output, Does.Contain("Ana Roth 0 -> 30."));
    }

    [TestCase("Lock - Submission Time", "28")]
    [TestCase("KV server - Submission Time", "30")]
    public void The_instructor_chooses_among_the_times_of_Gradescopes_assignments(string heading, string score)
    {
        using var course = new OneStudent();
        course.Download(("ana/Server.cs", 99));
        string[] headings = ["", " - Max Points", " - Submission Time", " - Lateness (H:M:S)"];
        string[] assignments = ["KV server", "Lock"];
        course.Folder.Write("roster.csv", $"Email,{string.Join(',', assignments.SelectMany(_ => headings, string.Concat))}\n"
            + "ana@uni.example,30,30,2026-10-29 10:00:00 +0000,00:00:00,,70,2026-11-07 10:00:00 +0000,34:01:00");

        var refusal = RefusedBatch.Of(() => course.Run("--dry-run"));

        Assert.That(refusal?.Problems.Single(),
            Does.Contain("'submitted=KV server - Submission Time', 'submitted=Lock - Submission Time'"));
        Assert.That(course.Grade("--roster-column", $"submitted={heading}"), Is.EqualTo(score));
    }

    [TestCase("rothana_11_501_Server.cs")]
    [TestCase("pair1_11_501_Server.cs")]
    public void The_guides_steps_for_a_student_who_drops_keep_her_partners_score(string upload)
    {
        const string Header = "login,name,canvas id,team,extension,submitted\n";
        string guide = File.ReadAllText($"{Releases.Root}/grader/recipes/class.md").Split("### If a student drops")[1].Split("###")[0];
        using var course = new OneStudent();
        course.Download((upload.Replace("_11_", "_LATE_11_", StringComparison.Ordinal), 99));
        course.Folder.Write("roster.csv", $"{Header}ana,Ana Roth,11,Pair 1,2,2026-11-07 10:00\nben,Ben Ito,12,Pair 1,,\n");
        Assert.That(course.Grade("--teams", "yes"), Is.EqualTo("30"));
        string submission = course.Cell("student");

        Assert.That(guide, Does.Contain("copy the student's extension and submission time to a teammate's row"));
        course.Folder.Write("roster.csv", $"{Header}ben,Ben Ito,12,Pair 1,2,2026-11-07 10:00\n");
        Assert.That(guide, Does.Contain("the logins of the remaining members"));
        course.Decide($"{submission},ben");

        Assert.That((course.Grade(), course.Cell("login")), Is.EqualTo(("30", "ben")), course.Output);
    }

    [Test]
    public void The_gradebook_has_its_columns_in_the_order_of_the_manual()
    {
        string manual = File.ReadAllText($"{Releases.Root}/grader/reference/classes.md").Split("\n## The gradebook")[1].Split("\n## ")[0];
        var described = manual.Split('\n').Where(line => line.StartsWith("| `", StringComparison.Ordinal))
            .SelectMany(line => line.Split('|')[1].Split('`').Where((_, index) => index % 2 == 1));

        var headings = Reporting.CsvTable.Read(new SampleGradebook([], [SampleGradebook.Work("ana")]).Text).Row(0);

        Assert.That(headings, Is.EqualTo(described.Except(["part_B"])));
    }

    [Test]
    public void A_dry_run_leaves_the_best_attempt_to_the_trials([Values] bool isFirstGraded)
    {
        using var course = new OneStudent();
        course.Download(("rothana_11_501_Server.cs", 2));
        course.Run(isFirstGraded ? [] : ["--dry-run"]);
        course.Download(("rothana_LATE_11_502_Server.cs", 99));

        course.Run("--dry-run");

        Assert.That(course.Output, Does.Contain("Ana Roth: the trials will decide which version counts\n"));
        Assert.That(new[] { course.Output, course.Folder.Read("out/matching.csv") }, Has.None.Match(@"(\.cs|~\w{7}|download) counts"));
    }

    [Test]
    public void A_dry_run_leaves_the_best_of_two_downloaded_attempts_to_the_trials()
    {
        using var course = new OneStudent();
        course.Download(("rothana_11_501_Server.cs", 2), ("rothana_LATE_11_502_Server.cs", 99));

        course.Run("--dry-run");

        Assert.That(new[] { course.Output, course.Folder.Read("out/matching.csv") }, Has.None.Match(@"\.cs counts"));
    }

    [TestCase("Student Name,Student ID,Student SIS ID\nAna Roth,5101,20418801\nBen Ito,5103,20418803")]
    [TestCase("Last name,First name,Student ID\nRoth,Ana,5101\nIto,Ben,5103")]
    public void A_download_from_Canvas_is_recognized_if_its_ids_are_student_numbers_of_the_roster(string roster)
    {
        using var course = new OneStudent();
        course.Folder.Write("roster.csv", roster);
        course.Download(("rothana_5101_77000_lab.zip/Server.cs", 99), ("itoben_5103_77002_lab.zip/Server.cs", 99));

        course.Run();

        Assert.That(course.Output, Does.Contain("a download from Canvas"));
        Assert.That(SampleGradebook.Column(course.Folder.Read("out/gradebook.csv"), "final_score"), Is.EqualTo(["30", "30"]));
    }

    [TestCase("2,1,3,2", "Column 'Bonus': 4 entries.")]
    [TestCase("2,1,EX,2", "Column 'Bonus': 'EX' (cy); 4 entries in all.")]
    public void The_checklist_names_a_full_column_with_its_number_of_entries(string entries, string line)
    {
        string[] logins = ["ana", "bo", "cy", "di"];
        using var course = new OneStudent { HasPenalty = false };
        var rows = logins.Zip(entries.Split(','), (login, entry) => $"{login},{entry}");
        course.Folder.Write("roster.csv", string.Join('\n', rows.Prepend("login,Bonus")));
        course.Download([.. logins.Select(login => ($"{login}/Server.cs", 99))]);

        course.Run("--dry-run");

        Assert.That(course.Output, Does.Contain(line));
    }

    [TestCase("Oct 17 at 9:30am LATE (grade: 24)")]
    [TestCase("Submitted: Oct 17 at 9:30am (grade: 8,5)")]
    [TestCase("Oct 17, 2026 at 9:30am LATE (grade: A-)")]
    public void A_time_may_end_with_the_grade_that_SpeedGrader_shows(string text) =>
        Assert.That(Moment.Parse(text, deadline: Moment.Parse("2026-10-15")), Is.EqualTo(Moment.Parse("2026-10-17 09:30")));

    private static OneStudent InMoodle(string gradeAndMaximum, int passes)
    {
        var course = new OneStudent { HasPenalty = false };
        course.Folder.Write("export.csv", $"{Worksheet}Participant 70,Ana Roth,ana@uni.example,Submitted,{gradeAndMaximum},Yes,-,-\n");
        course.Download(("Ana Roth_70_assignsubmission_file/Server.cs", passes));
        course.Run("--grade-file", "export.csv");
        return course;
    }
}
