using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using static Labs.Grader.Tests.UpdateCourse;

namespace Labs.Grader.Tests;

/// <summary>Tests the places from which <c>labs update</c> takes a handout.</summary>
[TestFixture]
internal sealed class UpdateSourceTests
{
    private const string Suite = "labs/a/tests/Suite.cs";

    private UpdateCourse _course = null!;
    private string _handout = null!;

    [SetUp]
    public void HandOutTwoReleases()
    {
        _course = new UpdateCourse();
        _handout = _course.Release(2, (Suite, "fixed\n"), ("labs/a/tests/实验.md", "text\n"));
    }

    [TearDown]
    public void DeleteFolder() => _course.Dispose();

    [Test]
    public void An_archive_may_have_a_top_folder([Values("zip", "tar.gz")] string format, [Values] bool hasTop)
    {
        string archive = _course.At($"course.{format}");
        if (format == "zip")
        {
            ZipFile.CreateFromDirectory(_handout, archive, CompressionLevel.Fastest, hasTop);
        }
        else
        {
            using var tar = new TarWriter(new GZipStream(File.Create(archive), CompressionLevel.Fastest));
            foreach (string path in Snapshot(_handout).Keys)
                tar.WriteEntry(Path.Combine(_handout, path), (hasTop ? "course-main/" : "./") + path);
        }

        _course.Update(archive);

        Assert.That(Snapshot(_course.Repository), Is.EqualTo(Snapshot(_handout)));
    }

    [Test]
    [Category("Thorough")]
    public void A_Git_repository_gives_a_commit_and_a_course_can_name_it()
    {
        var expected = Snapshot(_handout);
        string url = new Uri(_handout).AbsoluteUri;
        _course.Update(_course.Release(1, ("labs/RELEASES.md", $"# Systems\nSource: {url}\n## 1")));
        Git("init", "--quiet", "--initial-branch=main");
        Git("add", "--all");
        Git("-c", "user.name=any", "-c", "user.email=any@example.org", "-c", "commit.gpgsign=false", "commit", "--quiet", "-m", "any");
        File.WriteAllText(Path.Combine(_handout, Suite), "not committed");

        Assert.That(_course.Refuse(url, "--branch", "none"), Does.Contain("can't be cloned"));
        _course.Update();

        Assert.That(Snapshot(_course.Repository), Is.EqualTo(expected));
        Assert.That(_course.Update(Path.Combine(_handout, ".git")), Does.StartWith("You already have"));
        Assert.That(_course.Refuse(), Does.Contain("names no place to update from"));
    }

    [TestCase("-uoops", "does not exist")]
    [TestCase("--upload-pack=oops", "unknown option")]
    [TestCase("ext::oops", "does not exist")]
    [TestCase("missing.zip", "does not exist")]
    [TestCase("file:///course.zip", "download it")]
    [TestCase("README.md", "not an archive")]
    [TestCase("labs", "has no handout.json")]
    public void Anything_else_is_refused(string source, string message) => Assert.That(_course.Refuse(source), Does.Contain(message));

    [Test]
    public void A_folder_may_begin_with_a_dash()
    {
        Directory.Move(_handout, _course.In("-new"));

        Assert.That(_course.Update("-new"), Does.Contain("News 2."));
    }

    [TestCase(Suite, null, "lacks labs/a/tests/Suite.cs")]
    [TestCase("labs/a/src/Server.cs", "a classmate's solution", "was changed or damaged")]
    [TestCase("handout.json", "{ \"format\": \"labs-handout/1\",", "line 1 is not valid JSON")]
    [TestCase("handout.json", "{ \"format\": \"labs-handout/2\" }", "needs a later release")]
    public void A_damaged_handout_changes_nothing(string path, string? text, string message)
    {
        File.Delete(Path.Combine(_handout, path));
        if (text is not null) File.WriteAllText(Path.Combine(_handout, path), text);

        Assert.That(_course.Refuse(_handout, "--force"), Does.Contain(message));
    }

    [Test]
    public void A_path_outside_the_repository_is_refused_in_an_archive_and_in_either_manifest()
    {
        string archive = _course.At("course.zip");
        ZipFile.CreateFromDirectory(_handout, archive);
        using (var zip = ZipFile.Open(archive, ZipArchiveMode.Update)) zip.CreateEntry("../outside");
        Assert.That(_course.Refuse(archive), Does.Contain("'../outside', which leads outside"));

        foreach (string folder in (string[])[_handout, _course.Repository])
        {
            string manifest = Path.Combine(folder, "handout.json");
            File.WriteAllText(manifest, File.ReadAllText(manifest).Replace("README.md", "../outside", StringComparison.Ordinal));
            Assert.That(_course.Refuse(_handout), Does.Contain(folder).And.Contain("'../outside' leads outside"));
        }
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "Links need special rights there.")]
    public void A_link_in_the_source_is_refused()
    {
        Directory.Move(Path.Combine(_handout, "labs/a/tests"), _course.At("tests"));
        Links.Create(Path.Combine(_handout, "labs/a/tests"), _course.At("tests"));

        Assert.That(_course.Refuse(_handout), Does.Contain("labs/a/tests in").And.Contain("is a link"));
    }

    private void Git(params string[] arguments)
    {
        using var git = Process.Start("git", ["-C", _handout, .. arguments]);
        git.WaitForExit();
        Assert.That(git.ExitCode, Is.Zero);
    }
}
