namespace Labs.Grader.Tests.Terms;

/// <summary>Tests the question about a student whose submission only an earlier download had, and each answer to it.</summary>
[Parallelizable(ParallelScope.Children)]
[Category("Thorough")]
public sealed class MissingWorkTests
{
    private const string InCanvas = "rothana_11_501_Server.cs";
    private const string Added = "ana/Server.cs";
    private const string InMoodle = "Ana Roth_501_assignsubmission_file/Server.cs";
    private const string Question = "Ana Roth (ana) has no submission, but an earlier download had ";

    [TestCase(InCanvas, false)]
    [TestCase(InMoodle, true)]
    [TestCase(Added, true)]
    [TestCase(Added, false)]
    public void The_student_has_no_total_until_the_copy_is_back_in_the_download(string file, bool isDry)
    {
        using var ana = WithoutHerWork(file, isDry);
        Assert.That((Cell(ana, "state"), Total(ana)), Is.EqualTo(("unresolved", "")));
        Assert.That(Cell(ana, "note"), Does.StartWith($"unresolved: {Question}"));
        var hers = new DirectoryInfo($"{ana.Folder.Path}/out/submissions").GetDirectories("*na*~*").Single();
        string copy = Path.Combine("out", "submissions", hers.Name);
        Assert.That(ana.Output, Does.Contain($"copy {copy} into the download as the folder ana"));

        hers.MoveTo($"{ana.Folder.Path}/class/ana");

        AssertSettled(ana, total: "30");
    }

    [TestCase(null, false)]
    [TestCase(null, true)]
    [TestCase(InCanvas, false)]
    [TestCase("rothana_11", true)]
    public void Ignoring_the_work_by_any_of_its_names_gives_a_total_of_0(string? name, bool isDry)
    {
        using var ana = WithoutHerWork(InCanvas, isDry);

        ana.Decide($"{name ?? ana.Rows.Single()},ignore");

        AssertSettled(ana, total: "0");
    }

    [TestCase("25", "25")]
    [TestCase("excused", "")]
    public void A_set_score_answers_the_question(string score, string total)
    {
        using var ana = WithoutHerWork(InCanvas, isDry: false);

        ana.Folder.Write("out/adjustments.csv", $"student,set,reason\nana,{score},Handed in by mail.");

        AssertSettled(ana, total);
    }

    [Test]
    public void Each_attempt_needs_an_answer_and_a_wrong_answer_is_named()
    {
        using var ana = WithoutHerWork(InCanvas, isDry: false);
        ana.Download(("rothana_LATE_11_502_Server.cs", 98));
        ana.Decide("rothana_11,,2026-11-06 09:30");
        ana.Grade();
        ana.Download(OfBen(InCanvas));
        ana.Decide();
        ana.Grade();
        Assert.That(ana.Rows, Has.Length.EqualTo(2));
        Assert.That(ana.Output, Does.Contain("1 day late").And.Contain("write its time beside ana"));

        ana.Decide($"{ana.Rows[0]},ignore", $"{ana.Rows[1]},counts");
        ana.Grade();

        Assert.That(Total(ana), Is.Empty);
        Assert.That(ana.Output, Does.Contain("line 3 doesn't answer the question").And.Not.Contain("line 2 "));
    }

    [Test]
    public void A_missing_skeleton_raises_no_question()
    {
        using var ana = Class();
        ana.Folder.Write($"class/ana/{MadeUpGrader.SourcePath}", MadeUpGrader.SourceOf(Work.Skeleton));
        ana.Grade();

        ana.Download(OfBen(Added));

        AssertSettled(ana, total: "0");
    }

    private static (string File, int Passes) OfBen(string hers) =>
        (hers == InMoodle ? "Ben Ito_502_assignsubmission_file/Server.cs" : "itoben_12_600_Server.cs", 1);

    private static OneStudent Class()
    {
        var ana = new OneStudent { HasPenalty = false };
        ana.Folder.Write("roster.csv", "login,name,canvas id\nana,Ana Roth,11\nben,Ben Ito,12\n");
        ana.Folder.Write("course.csv", "results\nout\n");
        return ana;
    }

    private static OneStudent WithoutHerWork(string file, bool isDry)
    {
        var ana = Class();
        ana.Download((file, 99), OfBen(file));
        ana.Run(isDry ? ["--dry-run"] : []);
        ana.Download(OfBen(file));
        ana.Grade();
        return ana;
    }

    private static void AssertSettled(OneStudent ana, string total)
    {
        ana.Grade();
        Assert.That(Total(ana), Is.EqualTo(total), ana.Output);
        Assert.That(ana.Output, Does.Not.Contain("unresolved").And.Not.Contain("has no effect").And.Not.Contain("doesn't answer"));
    }

    private static string Total(OneStudent ana)
    {
        var outcome = LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], ana.Folder.Path, "course", "course.csv", "--out", "course");
        Assert.That(outcome.Error, Is.Empty);
        return Cell(ana, "total", "course/totals.csv");
    }

    private static string Cell(OneStudent ana, string column, string file = "out/gradebook.csv")
    {
        string table = ana.Folder.Read(file);
        return SampleGradebook.Column(table, column)[Array.IndexOf(SampleGradebook.Column(table, "login"), "ana")];
    }
}
