using System.Text;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests what the totals make of the learning platform's own entries.</summary>
/// <remarks>Bo's work gets 30 points, and loses 6 for being two days late. His late days give them back in the total.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class LmsCorrectionTests
{
    [TestCase("22", "-2", "out/adjustments.csv", "student,add,reason\nbo,-2,Regraded.", "28")]
    [TestCase("30", "6", "roster.csv", "login,name,submitted,extension\nbo,Bö,2026-10-17 10:00,2", "30")]
    public void The_advice_for_each_reason_gives_the_right_total(string entry, string difference, string file, string text, string total)
    {
        using var folder = Graded("--grade-file", "export.csv", "--grade-column", "Lab 1");
        Export(folder, reading: "", lab: entry);

        string advice = Course(folder).Output;
        folder.Write(file, text);
        TermRun.Run(folder, ["batch", "out"], graded: []);
        Course(folder);

        Assert.That(advice, Does.Contain($"but Labs has 24 for late work; the difference is {difference})"));
        Assert.That(advice, Does.Contain("waived, give the student an extension").And.Contain("regraded, write the difference under 'add'"));
        Assert.That(Total(folder), Is.EqualTo(total));
    }

    [Test]
    public void A_column_with_the_labs_name_excuses_nobody_until_the_course_file_names_it()
    {
        using var folder = Graded();
        Export(folder, reading: "EX", lab: "");

        var refused = Course(folder);
        folder.Write("course.csv", "results,weight,name\nout,30,Lab 1\n");
        Course(folder);

        Assert.That(refused.Error, Does.Contain("it is not stated which column belongs to kv-server"));
        Assert.That(Total(folder), Is.EqualTo("30"));
    }

    [Test]
    public void The_totals_go_only_into_a_named_column()
    {
        using var folder = Graded();

        var refused = Run(folder, "course", "course.csv", "--out", "totals", "--grade-file", "export.csv");

        Assert.That(refused.Error, Does.Contain("Add --grade-column with one of these: KV-Server, "));
        Assert.That(Directory.Exists($"{folder.Path}/totals"), Is.False);
    }

    [Test]
    public void Totals_that_were_saved_in_a_code_page_are_kept_like_any_other_edit()
    {
        using var folder = Graded();
        Course(folder);
        byte[] saved = Encoding.Latin1.GetBytes(folder.Read("totals/totals.csv"));
        File.WriteAllBytes($"{folder.Path}/totals/totals.csv", saved);

        Assert.That(Course(folder).Error, Does.Contain("totals.csv would be overwritten, but you have added or edited it"));
        Assert.That(File.ReadAllBytes($"{folder.Path}/totals/totals.csv"), Is.EqualTo(saved));
    }

    private static ScratchFolder Graded(params string[] options)
    {
        var folder = new ScratchFolder();
        folder.Write("class/bo/Server.cs", MadeUpGrader.SourceOf(new Work(99, Id: 1)));
        folder.Write("roster.csv", "login,name,submitted\nbo,Bö,2026-10-17 10:00");
        folder.Write("course.csv", "results,weight\nout,30\n");
        Export(folder, reading: "", lab: "");
        List<string> arguments =
        [
            "batch", Term.Lab, "class", "--out", "out", "--part", "A", "--trials", "1", "--roster", "roster.csv",
            "--deadline", "2026-10-15 23:59 UTC, 10% a day, 3 days", .. options,
        ];
        TermRun.Run(folder, arguments, graded: []);
        return folder;
    }

    private static void Export(ScratchFolder folder, string reading, string lab) => folder.Write(
        "export.csv", $"Student,ID,SIS Login ID,KV-Server (1),Lab 1 (2),Labs (3)\nPoints Possible,,,5,30,30\nBö,12,bo,{reading},{lab},\n");

    private static LabsProcess.Outcome Course(ScratchFolder folder) =>
        Run(folder, "course", "course.csv", "--out", "totals", "--late-days", "5", "--grade-file", "export.csv", "--grade-column", "Labs");

    private static LabsProcess.Outcome Run(ScratchFolder folder, params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], folder.Path, arguments);

    private static string Total(ScratchFolder folder) => SampleGradebook.Column(folder.Read("totals/totals.csv"), "total").Single();
}
