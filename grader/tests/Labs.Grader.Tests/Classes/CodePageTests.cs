using System.IO.Compression;
using System.Text;
using Labs.Grader.Files;

namespace Labs.Grader.Tests;

/// <summary>Tests batches and courses whose tables or archives are not Unicode, or are damaged.</summary>
public sealed class CodePageTests
{
    private const string Solution = "public class Theirs : Labs.Vault.IVault { public int Twice(int n) => Factor.Two * n; }";
    private const string Factor = "static class Factor { public const int Two = 2; }";

    private static readonly string[] Batch = ["batch", "vault", "class", "--out", "out", "--trials", "1", "--jobs", "1"];
    private static readonly string[] Course = ["course", "course.csv", "--out", "sum"];

    private VaultCourse _course = null!;

    [SetUp]
    public void MakeCourse()
    {
        _course = new VaultCourse();
        _course.Add("ada", "2 * n");
        Write("course.csv", "results\nout\n", "utf-8");
    }

    [TearDown]
    public void RemoveCourse() => _course.Dispose();

    [Test]
    public void The_option_reaches_the_tables_in_the_results_and_is_remembered()
    {
        _course.Add("final", "2 * n");
        Write("roster.csv", "login,name\nada,Ada Müller\njosé,José\n", "utf-8");
        Run([.. Batch, "--roster", "roster.csv"]);
        Write("out/decisions.csv", "submission,student\nfinal,josé\n", "1252");
        Write("out/adjustments.csv", "student,set,reason\njosé,7,très bien\n", "1252");
        byte[] decisions = File.ReadAllBytes(_course.PathOf("out/decisions.csv"));

        var refused = _course.Run("batch", "out");

        Assert.That(refused.Error, Does.Contain(".csv, line 2: ").And.Contain("CSV UTF-8").And.Contain("--encoding"));
        Assert.That(File.ReadAllBytes(_course.PathOf("out/decisions.csv")), Is.EqualTo(decisions));

        Run("batch", "out", "--encoding", "windows-1252");
        Run("batch", "out");

        Assert.That(_course.Read("out/gradebook.csv"), Does.Contain("Ada Müller").And.Contain("très bien"));
        Assert.That(Column("out/gradebook.csv", "final_score")[1], Is.EqualTo("7"));

        // The course's own file has another encoding than the tables of its lab.
        Write("course.csv", "results,name\nout,实验\n", "gbk");
        Assert.That(_course.Run(Course).Error, Does.Contain("course.csv, line 2: ").And.Contain("--encoding"));
        Run([.. Course, "--encoding", "gbk"]);
        Run(Course);

        Assert.That(_course.Read("sum/totals.csv"), Does.Contain("实验").And.Contain("josé"));
    }

    [Test]
    public void The_option_reaches_a_grade_file_and_a_deadlines_file()
    {
        Write("export.csv", "Student,ID,SIS Login ID,vault (7)\nAda Müller,1,ada,\n", "1252");
        Write("roster.csv", "login,submitted\nada,2026-10-01 12:00\n", "utf-8");
        Write("due.txt", "# für alle\n2026-10-15 23:59 Europe/Berlin, 10% a day\n", "1252");
        string[] batch =
            [.. Batch, "--roster", "roster.csv", "--grade-file", "export.csv", "--grade-column", "vault", "--deadline", "due.txt"];

        Assert.That(_course.Run(batch).Error, Does.Contain("due.txt, line 1: ").And.Contain("--encoding"));
        Run([.. batch, "--encoding", "1252"]);

        Assert.That(_course.Read("out/canvas.csv"), Does.Contain("Ada Müller"));
    }

    [Test]
    public void A_name_or_a_comment_in_a_code_page_costs_no_point([Values("shift-jis", "big5")] string encoding)
    {
        Zip("bob", Encodings.Named(encoding), ("表.cs", $"// 表功\n{Solution}"), ("功.cs", Factor));

        Run(Batch);

        Assert.That(Column("out/gradebook.csv", "final_score"), Has.Length.EqualTo(2).And.All.EqualTo("100"));
    }

    // An archive with names in UTF-8 gives the hash that the earlier releases stored after a right guess.
    [Test]
    public void A_result_stays_valid_if_it_was_stored_with_decoded_names()
    {
        (string, string)[] files = [("服务+器.cs", Solution), ("因子.cs", Factor)];
        Zip("bob", Encoding.UTF8, files);
        Run(Batch);
        string[] before = [_course.Read("out/gradebook.csv"), _course.Read("out/attempts.csv")];
        Zip("bob", Encodings.Named("gbk"), files);

        Run("batch", "out");

        Assert.That(new[] { _course.Read("out/gradebook.csv"), _course.Read("out/attempts.csv") }, Is.EqualTo(before));
    }

    [Test]
    public void A_damaged_archive_gets_a_question_and_no_score()
    {
        Zip("bob", Encoding.UTF8, ("A.cs", Solution), ("B.cs", Factor));
        byte[] zip = File.ReadAllBytes(_course.PathOf("class/bob.zip"));
        zip[zip.AsSpan().IndexOf("Twice"u8)] ^= 1;
        File.WriteAllBytes(_course.PathOf("class/bob.zip"), zip);

        string output = Run(Batch);

        Assert.That(output, Does.Contain("bob.zip is damaged").And.Contain("checksum"));
        Assert.That(Column("out/gradebook.csv", "final_score"), Is.EqualTo(["100", ""]));
    }

    [TestCase(@"cp Theirs.cs $(printf 'B\344r.cs')")]
    [TestCase(@"mkdir $(printf 'B\344r')")]
    [Platform("Linux")]
    [Category("Thorough")]
    public void A_name_that_the_disk_has_in_a_code_page_gets_a_question_and_no_score(string command)
    {
        try
        {
            InSources(command);

            Assert.That(Run(Batch), Does.Contain("its name is not UTF-8; rename it"));
            Assert.That(Column("out/gradebook.csv", "final_score"), Is.EqualTo([""]));
        }
        finally
        {
            InSources("rm -r B*");
        }

        void InSources(string script)
        {
            using var shell = System.Diagnostics.Process.Start(
                "sh", ["-c", $"cd \"$0\" && {script}", _course.PathOf("class/ada/labs/vault/src")]);
            shell.WaitForExit();
        }
    }

    private void Zip(string student, Encoding encoding, params (string Name, string Text)[] files)
    {
        using var zip = new ZipArchive(File.Create(_course.PathOf($"class/{student}.zip")), ZipArchiveMode.Create, false, encoding);
        foreach (var (name, text) in files)
        {
            using var file = zip.CreateEntry($"vault/src/{name}", CompressionLevel.NoCompression).Open();
            file.Write(encoding.GetBytes(text));
        }
    }

    private string Run(params string[] arguments)
    {
        var outcome = _course.Run(arguments);
        Assert.That(outcome.Error, Is.Empty);
        return outcome.Output;
    }

    private void Write(string path, string text, string encoding) =>
        File.WriteAllBytes(_course.PathOf(path), Encodings.Named(encoding).GetBytes(text));

    private string[] Column(string path, string name) => SampleGradebook.Column(_course.Read(path), name);
}
