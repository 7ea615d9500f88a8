using Labs.Grader.Tests.Terms;

namespace Labs.Grader.Tests;

/// <summary>Tests that the commands that choose their files' names replace only files that they have written.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class UsersFileTests
{
    private const string Mine = "My own.";
    private const string MutantsSource = "out/says-no/echo/src/EchoServer.cs";

    [Test]
    public void The_course_keeps_a_table_of_the_user([Values("totals.csv", "canvas.csv")] string name, [Values] bool isEdit)
    {
        using var ana = Graded();
        ana.Folder.Write("export.csv", "Student,ID,SIS Login ID,Labs (8)\nPoints Possible,,,30\nAna Roth,11,ana,\n");
        string[] options = ["--grade-file", "export.csv", "--grade-column", "Labs"];
        if (isEdit) Assert.That(Course(ana, options).Error, Is.Empty);
        ana.Folder.Write($"sum/{name}", Mine);

        var outcome = Course(ana, options);

        Assert.That(outcome.Error.WithSlashes(), Does.StartWith($"labs: sum/{name} would be overwritten"));
        Assert.That((outcome.Status, ana.Folder.Read($"sum/{name}")), Is.EqualTo((2, Mine)));
    }

    [Test]
    public void Copies_and_totals_may_share_a_folder()
    {
        using var ana = Graded();
        string[] copies = ["copies", "out", "--out", "sum"];

        int[] statuses = [Run(ana, copies).Status, Course(ana).Status, Run(ana, copies).Status, Course(ana, "--late-days", "1").Status];

        Assert.That(statuses, Is.All.Zero);
        Assert.That($"{ana.Folder.Path}/sum/index.html", Does.Exist);
    }

    [Test]
    public void An_edited_mutant_is_kept_and_no_other_is_written()
    {
        using var folder = new ScratchFolder();
        WriteMutants(folder, "--mutant", "says-no");
        string edited = folder.Read(MutantsSource).Replace("\"no\"", "$\"no\"", StringComparison.Ordinal);
        folder.Write(MutantsSource, edited);

        var outcome = WriteMutants(folder);

        Assert.That(outcome.Error.WithSlashes(), Does.StartWith($"labs: {MutantsSource} would be overwritten, but you have"));
        Assert.That(folder.Read(MutantsSource), Is.EqualTo(edited));
        Assert.That(Directory.GetDirectories($"{folder.Path}/out"), Has.Length.EqualTo(1));
    }

    [Test]
    public void A_mutant_replaces_only_its_own_earlier_sources()
    {
        using var folder = new ScratchFolder();
        WriteMutants(folder, "--mutant", "says-no");
        foreach (string added in (string[])["First", "Second"])
        {
            folder.Write("bad.attack", $"title: t\nmust: refused: CS0001 no\nnew: src/{added}.cs\n<<<<<<<\n// extra\n>>>>>>>\n");
            Assert.That(WriteMutants(folder, "--mutant", "bad.attack").Error, Is.Empty);
        }

        string[] sources = Directory.GetFiles($"{folder.Path}/out/bad/echo/src");
        Assert.That(sources.Select(Path.GetFileName), Is.EquivalentTo(["EchoServer.cs", "Second.cs"]));
        Assert.That($"{folder.Path}/{MutantsSource}", Does.Exist);
    }

    [Test]
    public void Mutants_of_two_labs_may_have_one_name()
    {
        using var folder = new ScratchFolder();
        folder.Write("bad.attack", "title: t\nmust: refused: CS0001 no\nnew: src/Extra.cs\n<<<<<<<\n// extra\n>>>>>>>\n");
        string[] labs = ["echo", "keeper"];

        foreach (string lab in labs) LabsProcess.RunIn(folder.Path, "mutants", lab, "--mutant", "bad.attack", "--write", "out");

        Assert.That(labs.Select(lab => $"{folder.Path}/out/bad/{lab}/src/Extra.cs"), Has.All.Exist);
    }

    [Test]
    public void A_job_does_not_start_if_its_output_would_replace_a_file_of_the_user()
    {
        using var folder = new ScratchFolder();
        folder.Write("texts/1.txt", "text");
        folder.Write("out/said 1.txt", Mine);

        var outcome = LabsProcess.RunIn(folder.Path, "run", "echo", "--input", "texts", "--output", "out");

        Assert.That((outcome.Status, outcome.Output, folder.Read("out/said 1.txt")), Is.EqualTo((2, "", Mine)));
        Assert.That(outcome.Error.WithSlashes(), Does.StartWith("labs: out/said 1.txt would be overwritten"));
    }

    private static OneStudent Graded()
    {
        var ana = new OneStudent { HasPenalty = false };
        ana.Download(("rothana_11_501_Server.cs", 99));
        ana.Run();
        ana.Folder.Write("course.csv", "results\nout\n");
        return ana;
    }

    private static LabsProcess.Outcome Course(OneStudent ana, params string[] options) =>
        Run(ana, ["course", "course.csv", "--out", "sum", .. options]);

    private static LabsProcess.Outcome Run(OneStudent ana, string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], ana.Folder.Path, arguments);

    private static LabsProcess.Outcome WriteMutants(ScratchFolder folder, params string[] options) =>
        LabsProcess.RunIn(folder.Path, ["mutants", "echo", "--write", "out", .. options]);
}
