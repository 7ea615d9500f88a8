using System.IO.Compression;
using Labs.Grader.Updating;

namespace Labs.Grader.Tests;

/// <summary>Checks that the folders of students and instructors that release 1.2.0 wrote can still be used.</summary>
/// <remarks>In <c>term.zip</c>, a decision gives the folder <c>laptop</c> to Bob, and another makes Dave two days late. Alice and Carol
/// have adjustments.</remarks>
public sealed class StoredFolderTests
{
    private const string Release = "1.2.0";

    private ScratchFolder _folder = null!;

    [SetUp]
    public void MakeFolder() => _folder = new ScratchFolder();

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    public void A_manifest_is_written_again_with_the_same_bytes()
    {
        byte[] stored = File.ReadAllBytes(Releases.PathOf(Release, "handout.json"));

        var manifest = ManifestFile.Read(stored);

        Assert.That((manifest.Name, manifest.Labs.Single()), Is.EqualTo(("1 (997ddeac)", "kv-server")));
        Assert.That(ManifestFile.Write(manifest), Is.EqualTo(stored));
    }

    [Test]
    public void A_manifest_gives_the_settings_to_the_student([Values(".runsettings", ".vscode/settings.json")] string path)
    {
        var manifest = ManifestFile.Read(File.ReadAllBytes(Releases.PathOf("1.6.0", "handout.json")));

        Assert.That(manifest.Files.Single(file => file.Path == path).Owner, Is.EqualTo(Owner.Student));
    }

    [Test]
    public void The_status_shows_a_grade_of_an_earlier_release()
    {
        foreach (string path in (string[])["labs/echo", ".labs/echo"]) Directory.CreateDirectory($"{_folder.Path}/{path}");
        File.Copy(Releases.PathOf(Release, "echo.lab.json"), $"{_folder.Path}/labs/echo/lab.json");
        File.Copy(Releases.PathOf(Release, "part-A.json"), $"{_folder.Path}/.labs/echo/part-A.json");

        var outcome = LabsProcess.RunWith([("LABS_ROOT", _folder.Path)], _folder.Path, "status", "echo");

        Assert.That(outcome.Output, Does.StartWith("echo: 3 of 3 points in part A;"), outcome.Error);
    }

    [Test]
    public void Decisions_and_adjustments_give_the_same_points()
    {
        Unpack("term.zip");
        string before = _folder.Read("results/gradebook.csv");
        File.Delete($"{_folder.Path}/results/gradebook.csv");

        var outcome = Run(
            "batch", "echo", "class", "--out", "results", "--trials", "12", "--roster", "roster.csv", "--resume",
            "--deadline", "2026-10-15 23:59 UTC, 20% a day");

        Assert.That(outcome.Error, Is.Empty);
        Assert.That(SampleGradebook.Column(before, "final_score"), Is.EqualTo(["6.5", "2", "3", "0"]));
        AssertSame(before, "results/gradebook.csv", "student", "login", "score", "final_score", "days_late", "framework");
    }

    [Test]
    public void A_course_file_gives_the_same_totals_from_an_earlier_gradebook()
    {
        Unpack("term.zip");

        var outcome = Run("course", "course.csv", "--out", "again", "--late-days", "1");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(SampleGradebook.Column(_folder.Read("again/totals.csv"), "total"), Is.EqualTo(["13", "0", "4", "8"]));
        AssertSame(_folder.Read("course/totals.csv"), "again/totals.csv", "login", "total", "late_days_left", "echo", "echo_late_days");
    }

    [Test]
    public void A_quiz_folder_keeps_its_sheets()
    {
        Unpack("quiz.zip");
        string sheet = _folder.Read("sheets/sheets/ana.html");

        var outcome = Run("quiz", "keeper", "class", "--out", "sheets", "--seed-secret", "secret", "--resume");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, Does.Contain("kept 1"));
        Assert.That(_folder.Read("sheets/sheets/ana.html"), Is.EqualTo(sheet));
        Assert.That(_folder.Read("sheets/print.html"), Does.Contain("With what state does server 0 restart"));
    }

    [Test]
    [Category("Thorough")]
    public void The_command_in_the_key_of_a_quiz_still_replays_its_answer()
    {
        Unpack("quiz.zip");

        var replay = Run("replay", "keeper", "--plan", "sheets/keys/ana/1.plan", "--submission", "sheets/keys/ana/code");

        Assert.That((replay.Status, replay.Error), Is.EqualTo((0, "")));
        string beforeCrash = replay.Output[..replay.Output.LastIndexOf(" crash", StringComparison.Ordinal)];
        Assert.That(beforeCrash.Split("  save  ")[^1].TrimStart(), Does.StartWith("Saved { Value = \"b\" }"));
    }

    private void Unpack(string archive) => ZipFile.ExtractToDirectory(Releases.PathOf(Release, archive), _folder.Path);

    private LabsProcess.Outcome Run(params string[] arguments) => LabsProcess.RunIn(_folder.Path, arguments);

    private void AssertSame(string stored, string file, params string[] columns)
    {
        foreach (string column in columns)
            Assert.That(SampleGradebook.Column(_folder.Read(file), column), Is.EqualTo(SampleGradebook.Column(stored, column)), column);
    }
}
