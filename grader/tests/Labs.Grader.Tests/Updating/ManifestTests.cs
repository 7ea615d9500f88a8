using System.Text;
using CsCheck;
using Labs.Grader.Submissions;
using Labs.Grader.Updating;

namespace Labs.Grader.Tests;

/// <summary>Tests the manifest of a handout, and the instructor's release notes.</summary>
[TestFixture]
internal sealed class ManifestTests
{
    private const string Notes = "# Systems 101\nSource: <https://example.org/c.git>\n\n## Release 2: a fix\nOne.\n```\n## no\n```\n\n## 1\nWelcome.\n";

    private static readonly SourceFile[] Files =
    [
        File("labs/a/lab.json", UpdateCourse.LabFile("a")),
        File("labs/a/src/deep/Server.cs", "class Server \"ü\"\r\n"),
        File("labs/a/src/A.csproj", "<Project/>"),
        File("labs/a/my-tests/Mine.cs", "class Mine"),
        File("labs/a/tests/Suite.cs", "class Suite"),
        File(ReleaseNotes.FilePath, Notes),
    ];

    [Test]
    public void A_manifest_has_the_release_the_notes_and_the_owners()
    {
        var added = Manifest.FilesFor(Files);
        var manifest = ManifestFile.Read(added[1].Content);

        Assert.That(
            (manifest.Notes.Course, manifest.Notes.Source, manifest.Number),
            Is.EqualTo(("Systems 101", "https://example.org/c.git", 2)));
        Assert.That(manifest.Notes.Notes[2], Is.EqualTo("a fix\nOne.\n```\n## no\n```"));
        Assert.That(
            manifest.Files.Where(file => file.Owner == Owner.Student).Select(file => file.Skeleton),
            Is.EqualTo((string[])["class Mine", "class Server \"ü\"\n"]));
        Assert.That(manifest.Labs, Is.EqualTo((string[])["a"]));
        Assert.That(Encoding.UTF8.GetString(added[0].Content), Is.EqualTo($"2 ({manifest.Id})\n"));
        Assert.That(ManifestFile.Write(manifest), Is.EqualTo(added[1].Content));
    }

    [Test]
    public void A_repository_names_its_release_unless_the_manifest_is_damaged()
    {
        using var folder = new ScratchFolder();
        Directory.CreateDirectory(Path.Combine(folder.Path, "labs"));
        Assert.That(CourseRelease.Of(folder.Path), Is.Null);
        folder.Write(ReleaseNotes.FilePath, Notes);
        Assert.That(CourseRelease.Of(folder.Path), Is.EqualTo("2"));
        folder.Write(CourseRelease.ManifestName, Encoding.UTF8.GetString(Manifest.FilesFor(Files)[1].Content));
        Assert.That(CourseRelease.Of(folder.Path), Is.EqualTo(Manifest.Of(Files).Name));
        folder.Write(CourseRelease.ManifestName, "<<<<<<< HEAD");
        Assert.That(CourseRelease.Of(folder.Path), Is.Null);
    }

    [Test]
    public void Line_ends_and_byte_order_marks_change_no_hash_of_a_text()
    {
        byte[][] same =
            ["ä\nb\n"u8.ToArray(), "\uFEFFä\r\nb\r\n"u8.ToArray(), Encoding.Unicode.GetBytes("\uFEFFä\r\nb\n")];

        Assert.That(same.Select(FileContent.Hash).Distinct(), Has.Exactly(1).Items);
        Assert.That(FileContent.Hash("\0\r\n"u8.ToArray()), Is.Not.EqualTo(FileContent.Hash("\0\n"u8.ToArray())));
    }

    [TestCase("## Week 2", "line 1: '## Week 2' doesn't number a release")]
    [TestCase("## 1.2", "doesn't number")]
    [TestCase("## 2026-10-15", "doesn't number")]
    [TestCase("## 0", "doesn't number")]
    [TestCase("## 2\r\n## Release 2", "line 2: there is already a release 2")]
    public void A_heading_needs_a_new_number(string notes, string message) => Assert.That(
        () => ReleaseNotes.Parse(notes),
        Throws.TypeOf<InputException>().With.Message.Contains(message));

    [TestCase("../x", "outside")]
    [TestCase(@"a\..\..\x", "outside")]
    [TestCase("/x", "outside")]
    [TestCase("C:x", "outside")]
    [TestCase("labs/.GIT/config", "Git")]
    [TestCase(".labs/failures", "reserved")]
    [TestCase("GIT~1/config", "all systems")]
    [TestCase(".git./config", "all systems")]
    [TestCase("a/./b", "all systems")]
    [TestCase("a/Aux.cs", "all systems")]
    [TestCase("labs/a/tests/suite.cs", "same file")]
    [TestCase("labs/a/TESTS", "both a file and a folder")]
    public void A_wrong_path_is_neither_written_nor_read(string path, string message)
    {
        var manifest = Manifest.Of(Files);
        byte[] forged = ManifestFile.Write(manifest with { Files = [.. manifest.Files, manifest.Files[0] with { Path = path }] });

        Assert.That(() => Manifest.Of([.. Files, File(path, "")]), Throws.TypeOf<InputException>().With.Message.Contains(message));
        Assert.That(() => ManifestFile.Read(forged), Throws.TypeOf<FormatException>().With.Message.Contains(message));
    }

    [Test]
    public void A_damaged_manifest_is_read_or_refused_with_a_reason()
    {
        byte[] whole = Manifest.FilesFor(Files)[1].Content;
        string[] insertions = ["", "null", "[", "}", "\"", "-1", "1e99", @"\ud800", ",", "\0", "/../"];

        Seeded.Check(Gen.Select(Gen.Int[0, whole.Length - 9], Gen.Int[0, 8],
            Gen.Int[0, insertions.Length - 1].Select(index => insertions[index])), damage =>
        {
            var (at, removed, inserted) = damage;
            try
            {
                var read = ManifestFile.Read([.. whole[..at], .. Encoding.UTF8.GetBytes(inserted), .. whole[(at + removed)..]]);
                Assert.That(HandoutPath.FindError(read.Files.Select(file => file.Path)), Is.Null);
            }
            catch (Exception error) when (error is FormatException or NotSupportedException)
            {
                Assert.That(error.Message, Does.Not.Contain("System."));
            }
        });
    }

    private static SourceFile File(string path, string text) => new(path, Encoding.UTF8.GetBytes(text));
}
