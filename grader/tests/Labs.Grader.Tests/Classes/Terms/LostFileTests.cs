namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that a damaged record is noticed, and that no command overwrites a file that the instructor has given to it.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class LostFileTests
{
    private const string Gradebook = "Student,ID,SIS Login ID,Section,kv-server (7),Labs (8),Extension\n"
        + "Points Possible,,,,30,30,\n\"Roth, Ana\",11,ana,Systems,,,1 day\n";

    [Test]
    public void A_record_without_its_content_is_damaged(
        [Values("attempts", "times", "versions", "decisions", "adjustments", "options", "dropped", "outputs")] string record,
        [Values(0, 4096)] int zeros)
    {
        using var ana = Graded();
        string path = $"{ana.Folder.Path}/out/{record}.csv";
        File.WriteAllBytes(path, new byte[zeros]);

        var outcome = Run(ana, "batch", "out", "--dry-run");

        Assert.That(outcome.Error.WithSlashes(), Does.StartWith($"labs: out/{record}.csv is damaged").And.Contain("restore it"));
        Assert.That(new FileInfo(path).Length, Is.EqualTo(zeros));
    }

    [Test]
    public void A_record_with_only_blank_rows_is_damaged(
        [Values("attempts", "times")] string record, [Values("\uFEFF", ",,\n")] string text)
    {
        using var ana = Graded();
        ana.Folder.Write($"out/{record}.csv", text);

        Assert.That(Run(ana, "batch", "out", "--dry-run").Error, Does.Contain($"{record}.csv").And.Contain("damaged"));
    }

    [TestCase("--grade-file", "out/canvas.csv")]
    [TestCase("--roster", "out/gradebook.csv")]
    [TestCase("--roster", "out/matching.csv")]
    [TestCase("--roster", "out/roster.part")]
    [TestCase("--roster", "out/rothana_11/report.txt")]
    [TestCase("--deadline", "out/index.html")]
    [TestCase("--roster", "feedback/rothana_11/report.md")]
    public void A_batch_refuses_an_input_that_it_may_overwrite(string option, string path)
    {
        using var ana = Graded();
        string content = option == "--deadline" ? "2026-11-05 23:59 UTC, 1 point a day" : Gradebook;
        ana.Folder.Write(path, content);
        string[] column = option == "--grade-file" ? ["--grade-column", Term.Lab] : [];

        var outcome = Run(ana, ["batch", "out", "--dry-run", "--feedback", "feedback", option, path, .. column]);

        Assert.That(outcome.Error, Does.StartWith($"labs: {path} would be overwritten"));
        Assert.That(ana.Folder.Read(path), Is.EqualTo(content));
    }

    [Test]
    public void Another_input_may_lie_in_the_results_folder()
    {
        using var ana = Graded();
        ana.Folder.Write("out/export.csv", Gradebook);

        Assert.That(ana.Grade("--grade-file", "out/export.csv", "--grade-column", Term.Lab), Is.EqualTo("30"));
        Assert.That(ana.Folder.Read("out/export.csv"), Is.EqualTo(Gradebook));
    }

    [TestCase("canvas.csv", "export.csv")]
    [TestCase("export.csv", "canvas.csv")]
    public void The_course_overwrites_neither_its_own_grade_file_nor_that_of_a_batch(string ofCourse, string ofBatch)
    {
        using var ana = Graded();
        ana.Folder.Write(ofCourse, Gradebook);
        ana.Folder.Write(ofBatch, Gradebook);
        ana.Folder.Write("course.csv", "results\nout\n");
        ana.Grade("--grade-file", ofBatch, "--grade-column", Term.Lab);

        var outcome = Run(ana, "course", "course.csv", "--out", ".", "--grade-file", ofCourse, "--grade-column", "Labs");

        Assert.That(outcome.Error, Does.Contain("canvas.csv would be overwritten"));
        Assert.That(ana.Folder.Read("canvas.csv"), Is.EqualTo(Gradebook));
        Assert.That($"{ana.Folder.Path}/totals.csv", Does.Not.Exist);
    }

    private static OneStudent Graded()
    {
        var ana = new OneStudent();
        ana.Download(("rothana_11_501_Server.cs", 99));
        ana.Grade();
        return ana;
    }

    private static LabsProcess.Outcome Run(OneStudent ana, params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], ana.Folder.Path, arguments);
}
