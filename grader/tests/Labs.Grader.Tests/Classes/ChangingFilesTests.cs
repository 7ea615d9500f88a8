using System.IO.Compression;
using Labs.Grader.Classes;
using Labs.Grader.Commands;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Tests batches whose files vanish, change or can't be read.</summary>
public sealed class ChangingFilesTests
{
    private const string Source = "labs/echo/src/Theirs.cs";

    [TestCase("echo", "5")]
    [TestCase("relay", "3", Category = "Thorough")]
    public void A_batch_grades_the_sources_that_it_read_at_its_start(string lab, string points)
    {
        using var echo = ClassOf("changed", "gone", "locked", "zip-changed", "zip-gone", "zip-locked");
        List<FileStream> locks = [];
        using var output = new InterruptedOutput(() =>
        {
            echo.Add("changed", "return \"no\";");
            Directory.Delete(echo.PathOf("class/gone/labs/echo"), recursive: true);
            File.WriteAllText(echo.PathOf("class/zip-changed.zip"), "damaged");
            File.Delete(echo.PathOf("class/zip-gone.zip"));
            locks.AddRange([Lock(echo, $"locked/{Source}"), Lock(echo, "zip-locked.zip")]);
        });
        var context = CommandHost.Silent() with
        {
            Output = output,
            Folder = echo.Folder,
            Variable = name => name == "LABS_ROOT" ? LabsProcess.Root : null,
        };

        int status = CommandLine.Run(["batch", lab, "class", "--out", "out", "--trials", "1", "--jobs", "1"], context);
        locks.ForEach(file => file.Dispose());

        Assert.That(status, Is.Zero, output.ToString());
        Assert.That(echo.Column("final_score"), Has.Length.EqualTo(6).And.All.EqualTo(points));
        Assert.That(output.ToString(), Does.Contain("while the batch ran: changed; gone; locked; zip-changed; zip-gone; zip-locked."));
    }

    [TestCase("echo", "5")]
    [TestCase("relay", "3", Category = "Thorough")]
    public void A_file_that_is_unreadable_from_the_start_gives_no_score_until_a_resume(string lab, string points)
    {
        using var echo = ClassOf("locked", "zip-locked");
        using (Lock(echo, $"locked/{Source}"))
        using (Lock(echo, "zip-locked.zip"))
        {
            var outcome = LabsProcess.RunIn(echo.Folder, "batch", lab, "class", "--out", "out", "--trials", "1");
            Assert.That(outcome.Output, Does.Contain("locked can't be read: "), outcome.Error);
            Assert.That(echo.Column("final_score"), Is.EqualTo(new[] { "", "" }));
        }

        LabsProcess.RunIn(echo.Folder, "batch", "out");

        Assert.That(echo.Column("final_score"), Is.EqualTo(new[] { points, points }));
    }

    [Test]
    public void A_regrade_replaces_a_wrong_refusal_and_keeps_a_right_one()
    {
        using var echo = ClassOf("ana");
        echo.Add("ben", "return");
        echo.Grade("out");
        var refusal = ResultReader.Read(File.ReadAllBytes(echo.PathOf("out/ben/result.json")));
        using (var file = File.Create(echo.PathOf("out/ana/result.json")))
            ResultFile.Write(file, refusal with { SubmissionHash = echo.Column("submission_hash")[0] });

        echo.Grade("out", "--regrade");

        Assert.That(echo.Column("final_score"), Is.EqualTo(new[] { "5", "0" }));
        Assert.That(Directory.GetFiles(echo.PathOf("out/ben"), "result*.json"), Has.Length.EqualTo(1));
    }

    [TestCase("echo // > ana/labs/echo/src/More.cs && git -C ana add . && git -C ana -c user.name=a -c user.email=a commit -qm more")]
    [TestCase("mv ana ../away")]
    [Platform(Exclude = "Win")]
    [Category("Thorough")]
    public void Sources_get_no_commit_if_their_clone_changes_before_Git_reads_it(string change)
    {
        using var echo = ClassOf("ana", "ben");
        CloneTests.Run(echo.PathOf("class/ana"), "git init -q && git add . && git -c user.name=a -c user.email=a commit -qm work");
        var catalog = new LabCatalog(LabsProcess.Root);
        var settings = new ImportSettings().WithLab(catalog, catalog.LabOf("echo"), []);
        var listing = SubmissionLister.List(echo.PathOf("class"), new ResultsLayout(echo.PathOf("out")), settings);

        CloneTests.Run(echo.PathOf("class"), change);

        Assert.That(listing.Submissions[0].DefaultVersion.Git!.Value, Is.SameAs(CloneState.Changed));
    }

    [Test]
    [Platform("Linux")]
    public void A_full_disk_is_named()
    {
        var error = Assert.Throws<GraderException>(
            () => ResultsLayout.RunFileChange("a can't be written", () => File.WriteAllText("/dev/full", "a")));

        Assert.That(error.Message, Does.StartWith("a can't be written: the disk is full ").And.EndWith("try again with --resume"));
    }

    private static FileStream Lock(EchoClass echo, string path) =>
        new(echo.PathOf($"class/{path}"), FileMode.Open, FileAccess.ReadWrite, FileShare.None);

    private static EchoClass ClassOf(params string[] names)
    {
        var echo = new EchoClass();
        foreach (string name in names)
        {
            const string Relay = "labs/relay/src/RelayServer.cs";
            string folder = echo.PathOf($"class/{name}");
            echo.Add(name, "return text;");
            OutputFile.WriteAll(folder, [SourceFile.OfText(Relay, File.ReadAllText(Path.Combine(LabsProcess.Root, Relay)) + "// work")]);
            if (!name.StartsWith("zip", StringComparison.Ordinal)) continue;
            ZipFile.CreateFromDirectory(folder, $"{folder}.zip");
            Directory.Delete(folder, recursive: true);
        }

        return echo;
    }

    // Does something after the batch has read the class, and before it grades the first student.
    private sealed class InterruptedOutput(Action interrupt) : StringWriter(System.Globalization.CultureInfo.InvariantCulture)
    {
        public override void Write(string? value)
        {
            base.Write(value);
            if (value?.StartsWith("Grading", StringComparison.Ordinal) == true) interrupt();
        }
    }
}
