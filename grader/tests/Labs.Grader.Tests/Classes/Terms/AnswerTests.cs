namespace Labs.Grader.Tests.Terms;

/// <summary>Tests what the instructor is asked about a student's versions, and how long an answer holds.</summary>
[Parallelizable(ParallelScope.Children)]
[Platform(Exclude = "Win")]
[Category("Thorough")]
public sealed class AnswerTests
{
    private static readonly DateTimeOffset Due = new(2026, 10, 1, 23, 59, 0, TimeSpan.FromHours(2));
    private static readonly Week Week = new(0, Due, Weight: 30) { Cost = 1, Period = "day" };
    private static readonly Student Ana = StudentOf(0);
    private static readonly Step Begun = new(new Work(Passes: 2, Id: 1), Due.AddHours(-5));
    private static readonly Step Broken = new(new Work(Passes: null, Id: 2), Due.AddHours(-4), 0);
    private static readonly Step Better = new(new Work(Passes: 6, Id: 3), Due.AddHours(4), 1);
    private static readonly Step Finished = new(new Work(Passes: 99, Id: 4), Due.AddHours(30), 2);

    [TestCase("brightspace")]
    [TestCase("blackboard")]
    public void A_new_answer_replaces_the_old_one_and_the_old_one_can_come_back(string platform)
    {
        using var run = new TermRun(TermOf(platform, Begun, Broken));
        string begun = Instructor.RowsOf(run, Ana, Week)[1];
        Instructor.Write(run, Week, begun);

        Resume(run, TermOf(platform, Begun, Broken, Better));
        string[] rows = Instructor.RowsOf(run, Ana, Week);
        Assert.That(rows, Has.Length.EqualTo(2).And.ItemAt(0).EqualTo(begun));
        Assert.That(run.Cell(Ana, Week, "note"), Does.Contain($"you chose {begun}, which gets {ScoreOf(Begun)} points, but {rows[1]} ("));
        Assert.That(Answer(run, rows[1]), Is.EqualTo(ScoreOf(Better) - 1));

        Resume(run, TermOf(platform, Begun, Broken, Better, Finished));
        Assert.That(Instructor.RowsOf(run, Ana, Week), Has.Length.EqualTo(2).And.ItemAt(0).EqualTo(rows[1]));
        Assert.That(Answer(run, begun), Is.EqualTo(ScoreOf(Begun)));
        Assert.That(run.Cell(Ana, Week, "arithmetic"), Does.Contain("decisions.csv leaves out the later work in "));
    }

    [TestCase(0)]
    [TestCase(1)]
    public void A_choice_among_a_teams_submissions_does_not_hide_a_teammates_newer_work(int row)
    {
        var ben = StudentOf(1);
        var term = TermOf("git", Begun) with { Teams = [new Team([Ana, ben], [new History([Begun])], HasCopy: false)] };
        using var run = new TermRun(term);
        HandIn(Begun, Broken);
        Assert.That(Answer(run, Ana.Login), Is.EqualTo(ScoreOf(Begun)));

        HandIn(Begun, Broken, Better);

        Assert.That(Instructor.RowsOf(run, Ana, Week), Is.EqualTo([Ana.Login, ben.Login]));
        Assert.That(Answer(run, new[] { Ana, ben }[row].Login), Is.EqualTo(row == 0 ? ScoreOf(Begun) : ScoreOf(Better) - 1));
        Assert.That(run.Score(ben, Week), Is.EqualTo(run.Score(Ana, Week)));

        void HandIn(params Step[] steps)
        {
            string clone = Path.Combine(run.Folder.Path, "class-A", ben.Login);
            if (Directory.Exists(clone)) Folders.Delete(clone);
            new TermFiles(term, Week, run.Folder).HandIn(ben, steps);
            run.Batch(Week);
        }
    }

    [Test]
    public void A_dry_run_does_not_pass_newer_work_off_as_answered()
    {
        using var run = new TermRun(TermOf("blackboard", Begun, Broken));
        Instructor.Write(run, Week, Instructor.RowsOf(run, Ana, Week)[1]);
        run.Write(TermOf("blackboard", Begun, Broken, Better));

        run.Batch(Week, "--dry-run");
        run.Batch(Week);

        Assert.That(run.Cell(Ana, Week, "note"), Does.Contain("has newer work than your answer"));
    }

    [Test]
    public void Corrected_times_do_not_hide_the_question_of_which_commit_counts()
    {
        using var ana = new OneStudent { Attempts = null };
        ana.Git("work 99 05T10:00; work 0 05T12:00");
        ana.Grade();
        string[] commits = ana.Rows;
        ana.Decide([.. commits.Select(commit => $"{commit},,2026-11-06 10:00")]);

        Assert.That(new[] { ana.Grade(), ana.Grade() }, Is.All.Empty);
        Assert.That(ana.Rows, Has.Length.EqualTo(2).And.EqualTo(commits));

        FillIn(ana, commits[1], "counts,");
        Assert.That(ana.Grade(), Is.EqualTo("29"), ana.Output);
    }

    [Test]
    public void A_named_author_does_not_hide_the_question_about_the_time()
    {
        using var ana = new OneStudent();
        ana.Download(("rothana_LATE_11_502_Server.cs", 99));
        ana.Decide("rothana_11,ana");

        Assert.That(new[] { ana.Grade(), ana.Grade() }, Is.All.Empty);
        Assert.That(ana.Rows, Is.EqualTo(["rothana_11"]));

        FillIn(ana, "rothana_11", ",2026-11-06 10:00");
        Assert.That(ana.Grade(), Is.EqualTo("29"), ana.Output);
    }

    [Test]
    public void An_option_that_settles_several_questions_is_named_once()
    {
        Team[] teams = [.. Enumerable.Range(0, 3).Select(id => new Team([StudentOf(2 * id)], [new History([Begun, Broken])], false))];
        using var run = new TermRun(TermOf("blackboard") with { Teams = teams });

        foreach (string text in (string[])[run.Batch(Week), run.Batch(Week, "--dry-run"), run.Folder.Read("A/index.html")])
            Assert.That(text.Split("--attempts"), Has.Length.EqualTo(2).And.ItemAt(1).StartWith(" best, which should settle 3 cases"));

        run.Batch(Week, "--attempts", "best");
        Assert.That(run.Term.Students.Select(one => run.Score(one, Week)), Is.All.EqualTo(ScoreOf(Begun)));
    }

    [Test]
    public void A_damaged_record_of_the_versions_is_refused()
    {
        using var folder = new ScratchFolder();
        folder.Write("versions.csv", "round,submission,versions,answer,rows\n1,ana,0123456789ab,,\n1,,,ana~3f2a91c,\n");

        Assert.That(
            () => Classes.VersionRounds.Read(folder.Path),
            Throws.TypeOf<InputException>().With.Message.Contains("versions.csv, line 3: the file is damaged; restore it"));
    }

    private static Student StudentOf(int id) => new(id, [new StudentWeek(null, null, null, IsExcused: false, IsExcusedOnPlatform: false)]);

    private static int ScoreOf(Step step) => MadeUpGrader.ScenariosOf(Week).Take(step.Work.Passes ?? 0).Sum(scenario => scenario.Points);

    private static Term TermOf(string platform, params Step[] steps) =>
        new(Seed: 1, platform, Attempts: null, LateDays: 0, [Week], [new Team([Ana], [new History(steps)], HasCopy: false)]);

    private static void Resume(TermRun run, Term term)
    {
        run.Write(term);
        run.Batch(Week);
    }

    private static void FillIn(OneStudent student, string row, string cells)
    {
        string decisions = student.Folder.Read("out/decisions.csv");
        student.Folder.Write("out/decisions.csv", decisions.Replace($"\"{row}\",\"\",\"\"", $"{row},{cells}", StringComparison.Ordinal));
    }

    private static decimal? Answer(TermRun run, string row)
    {
        Instructor.Write(run, Week, row);
        run.Batch(Week);
        return run.Score(Ana, Week);
    }
}
