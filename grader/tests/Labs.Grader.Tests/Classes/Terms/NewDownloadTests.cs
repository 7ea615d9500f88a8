namespace Labs.Grader.Tests.Terms;

/// <summary>Tests what becomes of graded attempts, set scores and written times after a new download.</summary>
[Parallelizable(ParallelScope.Children)]
[Category("Thorough")]
public sealed class NewDownloadTests
{
    private const string OnTime = "rothana_11_501_Server.cs";
    private const string Late = "rothana_LATE_11_502_Server.cs";
    private const string Later = "rothana_LATE_11_503_Server.cs";
    private const string InMoodle = "Ana Roth_501_assignsubmission_file/Server.cs";

    [TestCase(99)]
    [TestCase(-1)]
    public void The_best_attempt_still_counts_until_it_is_ignored(int passes)
    {
        using var ana = Graded(OnTime);
        ana.Download((Late, passes));

        Assert.That(new[] { ana.Grade(), ana.Grade("--only", "ana"), ana.Grade("--regrade", "--preview", "1") }, Is.All.EqualTo("30"));
        string name = $"{OnTime}~{ana.Cell("submission_hash")[..7]}";
        Assert.That(ana.Cell("arithmetic"), Does.Contain($"{name} from an earlier download counts"));

        ana.Decide($"{name},ignore", "rothana_11,,2026-11-07 12:00");
        Assert.That(ana.Grade(), Is.EqualTo(passes < 0 ? "0" : "28"));
        Assert.That(ana.Cell("arithmetic"), Does.Contain($"{name} (graded earlier) would get 30 points"));
        Assert.That(ana.Output, Does.Not.Contain("has no effect").And.Not.Contain("Graded work would"));
    }

    [TestCase(0, "0")]
    [TestCase(1, "30")]
    public void One_row_decides_about_a_replaced_attempt_whose_time_is_unknown(int row, string score)
    {
        using var ana = Graded(InMoodle);
        ana.Download((InMoodle, 0));
        Assert.That(ana.Grade(), Is.Empty);

        ana.Decide($"{ana.Rows[row]},counts");

        Assert.That(ana.Grade(), Is.EqualTo(score), ana.Output);
        Assert.That(ana.Output, Does.Not.Contain("resubmitted").And.Not.Contain("has no effect"));
        Assert.That(ana.Grade(), Is.EqualTo(score));
    }

    [Test]
    public void The_policy_latest_sets_a_better_attempt_aside_but_the_line_names_it()
    {
        using var ana = Graded(OnTime, "latest");
        ana.Download((Late, 0));

        Assert.That((ana.Grade(), ana.Cell("better_score")), Is.EqualTo(("0", "30")));
        Assert.That(ana.Output, Does.Contain("would get 30 points").And.Not.Contain("Graded work would"));
    }

    [Test]
    public void Work_after_a_set_score_is_listed_once_among_the_changes()
    {
        using var ana = Graded("rothana_LATE_11_501_report.pdf");
        ana.Folder.Write("out/adjustments.csv", "student,set,reason\nana,0,No sources.");
        ana.Grade();
        ana.Download((Late, 99));

        Assert.That(ana.Grade(), Is.EqualTo("0"));
        Assert.That(ana.Output, Does.Match($"ana has work that would get more points. Now: 0 .*{Late} would get up to 30 points"));
        ana.Grade();
        Assert.That(ana.Output, Does.Contain("Graded work would get more points (1)").And.Not.Contain("Now: "));
    }

    [Test]
    public void The_only_work_of_a_student_with_a_set_score_is_not_called_better_work()
    {
        using var ana = Graded(OnTime);
        ana.Folder.Write("out/adjustments.csv", "student,set,reason\nana,0,Copied.");

        Assert.That(ana.Grade(), Is.EqualTo("0"));
        Assert.That(ana.Output, Does.Contain("Adjusted (1)").And.Contain("the set score replaces 30 points").And.Not.Contain("would get"));
        Assert.That(ana.Folder.Read("out/rothana_11/report.txt"), Does.Not.Contain("would get"));
    }

    [Test]
    public void The_graded_work_of_a_student_who_is_missing_from_the_download_is_named()
    {
        using var ana = Graded(OnTime);
        ana.Folder.Write("roster.csv", "login,name,canvas id\nana,Ana Roth,11\nben,Ben Ito,12\n");
        ana.Download(("itoben_12_600_Server.cs", 99));
        ana.Decide($"{OnTime},ignore");

        ana.Grade();

        Assert.That(ana.Output, Does.Match("Ana Roth: no submission; .* would get 30 points"));
    }

    [TestCase(true)]
    [TestCase(false)]
    public void The_time_of_a_late_attempt_does_not_move_to_the_chosen_one(bool isReadFirst)
    {
        using var ana = new OneStudent();
        ana.Download((OnTime, 99), (Late, 98));
        ana.Decide("rothana_11,,2026-11-08 12:00");
        if (isReadFirst) ana.Grade();

        ana.Decide("rothana_11,,2026-11-08 12:00", $"{OnTime},counts");

        Assert.That(ana.Grade(), Is.EqualTo("30"), ana.Output);
    }

    [Test]
    public void A_time_does_not_move_to_an_upload_that_arrives_before_the_resume()
    {
        using var ana = Graded(Late, "latest");
        ana.Decide("rothana_11,,2026-11-06 12:00");
        ana.Download((Later, 98));

        Assert.That(new[] { ana.Grade(), ana.Grade() }, Is.All.Empty);
        ana.Decide("rothana_11,,2026-11-08 12:00");
        Assert.That(ana.Grade(), Is.EqualTo("27"));
    }

    [Test]
    public void A_teammates_late_upload_is_newer_work_and_not_a_second_time()
    {
        const string OfBen = "Ben Ito_502_assignsubmission_file/Server.cs";
        const string Roster = "login,name,team,submitted\nana,Ana Roth,Red,2026-11-05 10:00\nben,Ben Ito,Red,";
        using var ana = new OneStudent();
        ana.Folder.Write("roster.csv", $"{Roster}2026-11-05 11:00");
        ana.Download((InMoodle, 2), (OfBen, 1));
        ana.Decide("Ana Roth_501_assignsubmission_file,counts");
        Assert.That(ana.Grade("--teams", "yes"), Is.Not.Empty);

        ana.Folder.Write("roster.csv", $"{Roster}2026-11-06 11:00");
        ana.Download((InMoodle, 2), (OfBen, 99));

        Assert.That(ana.Grade(), Is.Empty);
        Assert.That(ana.Cell("note"), Does.Match(@"has newer work than your answer: .*\(1 day late\) gets 29 points"));
    }

    [TestCase("11/6/2026 9:30")]
    [TestCase("06/11/26 09:30")]
    public void A_time_that_Excel_has_rewritten_is_the_one_near_the_deadline(string time)
    {
        using var ana = Graded(Late);
        ana.Decide($"rothana_11,,{time}");

        Assert.That(ana.Grade(), Is.EqualTo("29"));
        Assert.That(ana.Output, Does.Contain($"'{time}' as 2026-11-06 09:30"));
        Assert.That(Classes.BatchInputs.FindChange(Path.Combine(ana.Folder.Path, "out")), Is.Null);

        ana.Folder.Write("roster.csv", $"login,name,canvas id,extension\nana,Ana Roth,11,{time}\n");
        Assert.That(ana.Grade(), Is.EqualTo("30"));

        ana.Decide("rothana_11,,3/4/2027 9:30");
        Assert.That(() => Classes.Decisions.Read(Path.Combine(ana.Folder.Path, "out")), Throws.Exception.Message.Contains("spreadsheet"));
    }

    [Test]
    public void A_damaged_record_of_the_attempts_is_refused_but_a_damaged_gradebook_is_not()
    {
        using var folder = new ScratchFolder();
        folder.Write("gradebook.csv", "\"student\0");
        Assert.That(Classes.AttemptLog.Read(folder.Path).BySubmission, Is.Empty);

        folder.Write("attempts.csv", "ana,ana\n");
        Assert.That(() => Classes.AttemptLog.Read(folder.Path), Throws.TypeOf<InputException>().With.Message.Contains("line 1"));
    }

    private static OneStudent Graded(string file, string attempts = "best")
    {
        var ana = new OneStudent { Attempts = attempts, HasPenalty = file != InMoodle };
        ana.Download((file, 99));
        ana.Grade();
        return ana;
    }
}
