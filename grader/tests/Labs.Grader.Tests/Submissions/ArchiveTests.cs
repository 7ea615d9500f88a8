using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using CsCheck;
using Labs.Grader.Files;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

public sealed class ArchiveTests
{
    private static readonly ArchiveLimits Small = new(10, ArchiveLimits.Megabyte, "pack less");

    // In Big5 and Shift-JIS, the second byte of 功 and 表 is that of a backslash.
    [TestCase("gbk", "GBK", "张三.zip", "李四/作业.zip", "谢伟.zip")]
    [TestCase("big5", "Big5", "許功蓋/作業.zip", "陳大文.zip")]
    [TestCase("shift-jis", "Shift-JIS", "山田太郎/表.zip", "佐藤花子.zip")]
    [TestCase("cp850", "CP850", "Jürgen Müller.zip", "René.zip")]
    [TestCase("utf-8", "UTF-8", "张三.zip", "Müller.zip")]
    public void The_names_in_a_zip_are_read_in_the_named_code_page(string encoding, string found, params string[] names)
    {
        using var archive = Archive.Open(Entry(Zip(names, Encodings.Named(encoding))), names: Encodings.Named(encoding));

        Assert.That(archive.Files.Select(file => file.Path), Is.EqualTo(names));
        Assert.That(archive.Names?.EncodingName, Is.EqualTo(found));
    }

    [Test]
    public void Names_that_are_invalid_in_the_named_encoding_stay_different()
    {
        using var archive = Archive.Open(Entry(Zip(["é.zip", "è.zip"], Encoding.Latin1)), names: Encodings.Named("utf-8"));

        Assert.That(archive.Files.Select(file => file.Path).ToList(), Is.Unique.And.Count.EqualTo(2));
    }

    [TestCase("gbk", "服务.cs", "日志.cs")]
    [TestCase("big5", "功.cs", "許.cs")]
    [TestCase("shift-jis", "表.cs", "ア.cs", "チ.cs")]
    [TestCase("cp850", "Bär.cs", "Bör.cs")]
    public void No_source_is_lost_because_its_name_is_in_a_code_page(string encoding, params string[] names)
    {
        using var archive = Archive.Open(Entry(Zip([.. names.Select(name => $"src/{name}")], Encodings.Named(encoding))));

        string[] paths = [.. archive.Files.Select(file => file.Path.ToLowerInvariant())];

        Assert.That(paths, Is.Unique.And.Length.EqualTo(names.Length).And.All.Match(@"^src/[%\w]+\.cs$"));
    }

    [Test]
    public void Two_names_in_a_tar_archive_stay_different_although_their_letters_are_lost()
    {
        using var archive = Archive.Open(Entry(Tar(["B\uFFFDr.cs", "B\uFFFDr.cs"], bytes: 1)));

        Assert.That(archive.Files.Select(file => file.Path).ToList(), Is.Unique.And.Count.EqualTo(2).And.All.EndsWith("r.cs"));
    }

    [Test]
    public void An_archive_past_a_limit_is_refused()
    {
        string[] names = [.. Enumerable.Range(0, 11).Select(number => $"{number}.txt")];

        AssertRefused(Zip(names), "a.zip has more than the limit of 10 files and folders; pack less");
        AssertRefused(Tar(names, bytes: 0), "a.zip has more than the limit of 10 files and folders; pack less");
        AssertRefused(Tar(names[..2], bytes: 600_000), "a.zip unpacks to more than the limit of 1 MB; pack less");
        AssertRefused(Zip([new string('x', 3000)]), "a.zip has too many files");

        static void AssertRefused(byte[] archive, string message) =>
            Assert.That(() => Archive.Open(Entry(archive), Small), Throws.TypeOf<InputException>().With.Message.StartsWith(message));
    }

    [Test]
    public void Archives_inside_each_other_share_their_limits()
    {
        var budget = new ArchiveBudget(Small);
        var archive = Entry(Zip(["1", "2", "3", "4", "5", "6"]));
        using var first = Archive.Open(archive, budget);

        Assert.That(() => Archive.Open(archive, budget), Throws.TypeOf<InputException>());
    }

    [Test]
    public void All_files_in_the_tar_archive_of_a_class_can_be_read_in_any_order()
    {
        using var archive = Archive.Open(Entry(Tar(["a/notes.txt", "b/Large.cs"], bytes: 300_000)), ArchiveLimits.Class);

        Assert.That(
            archive.Files.Reverse().Select(file => (file.Path, file.Read(ArchiveLimits.Megabyte)?.Length)),
            Is.EqualTo([("b/Large.cs", 300_000), ("a/notes.txt", 300_000)]));
    }

    [Test]
    public void A_damaged_submission_is_read_or_refused()
    {
        using var folder = new ScratchFolder();
        string path = Path.Combine(folder.Path, "a.zip");
        var catalog = new LabCatalog(LabsProcess.Root);
        var lab = catalog.LabOf("echo");
        string[] names = ["src/A.cs", "src/B.cs"];
        byte[][] archives = [Zip(names), Tar(names, bytes: 10), Tar(names, bytes: 10, isCompressed: false)];
        Seeded.Check(Gen.Select(Gen.Int[0, 2], Gen.Select(Gen.Int[0, 1500], Gen.Byte).Array[1, 4]), given =>
        {
            byte[] content = [.. archives[given.Item1]];
            foreach (var (at, value) in given.Item2) content[at % content.Length] = value;
            File.WriteAllBytes(path, content);
            try
            {
                Assert.That(new SubmissionLocator(catalog, lab).Read(path).Files, Is.Not.Empty);
            }
            catch (InputException error)
            {
                Assert.That(error.Message, Does.Contain(".zip").Or.Contain(".cs"));
            }
        });
    }

    private static SourceEntry Entry(byte[] content) => new("a.zip", content.Length, IsLink: false, () => new MemoryStream(content));

    private static byte[] Zip(string[] names, Encoding? encoding = null)
    {
        var content = new MemoryStream();
        using (var zip = new ZipArchive(content, ZipArchiveMode.Create, leaveOpen: true, encoding))
        {
            foreach (var entry in names.Select(name => zip.CreateEntry(name)))
            {
                entry.LastWriteTime = new DateTimeOffset(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);
                using var file = entry.Open();
                file.Write("class Theirs;"u8);
            }
        }

        return content.ToArray();
    }

    private static byte[] Tar(string[] names, int bytes, bool isCompressed = true)
    {
        var content = new MemoryStream();
        using (var tar = new TarWriter(isCompressed ? new GZipStream(content, CompressionMode.Compress) : content))
        {
            foreach (string name in names)
            {
                tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, name)
                {
                    DataStream = new MemoryStream(new byte[bytes]),
                    ModificationTime = DateTimeOffset.UnixEpoch,
                });
            }
        }

        return content.ToArray();
    }
}
