using System.Formats.Tar;
using System.IO.Compression;
using CsCheck;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Tests the process that unpacks students' archives.</summary>
public sealed class SandboxedArchivesTests
{
    [Test]
    public void Files_of_any_size_can_be_read_in_turns() => Seeded.Check(
        Gen.Select(Gen.Int[0, 700_000].Array[2], Gen.Int[1, 100_000]),
        given =>
        {
            byte[][] contents = [.. given.Item1.Select(Bytes)];
            using var archives = new SandboxedArchives(ArchiveLimits.Submission);
            Stream[] streams = [.. archives.Open(Zip(contents)).Select(file => file.Open())];
            MemoryStream[] read = [new(), new()];
            byte[] buffer = new byte[given.Item2];

            while (streams.Any(stream => stream.Position < stream.Length))
            {
                for (int i = 0; i < streams.Length; i++) read[i].Write(buffer, 0, streams[i].Read(buffer));
            }

            Assert.That(read.Zip(contents).All(pair => pair.First.ToArray().AsSpan().SequenceEqual(pair.Second)), Is.True);
        },
        count: 10);

    [Test]
    public void An_archive_that_fills_the_memory_is_refused_and_the_next_one_is_read()
    {
        var bomb = new MemoryStream();
        using (var tar = new TarWriter(new GZipStream(bomb, CompressionLevel.Fastest, leaveOpen: true)))
        {
            byte[] content = new byte[250_000];
            for (int i = 0; i < 400; i++)
                tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, $"src/F{i}.cs") { DataStream = new MemoryStream(content) });
        }

        var limits = ProcessLimits.Default with { Memory = 64 * ArchiveLimits.Megabyte };
        using var small = new SandboxedArchives(ArchiveLimits.Submission) { ProcessLimits = limits };
        using var next = new SandboxedArchives(ArchiveLimits.Submission);

        Assert.That(
            () => small.Open(Entry(bomb.ToArray())),
            Throws.TypeOf<InputException>().With.Message.Contains("unpacking it needs more than 64 MB of memory"));
        Assert.That(next.Open(Zip([[1, 2]])).Single().Read(10), Is.EqualTo(new byte[] { 1, 2 }));
    }

    [Test]
    public void The_archives_of_one_submission_share_their_limits_and_the_next_submission_has_its_own()
    {
        var limits = new ArchiveLimits(3, ArchiveLimits.Megabyte, "pack less");
        for (int submission = 0; submission < 2; submission++)
        {
            using var archives = new SandboxedArchives(limits);

            Assert.That(archives.Open(Zip([[1], [2]])), Has.Count.EqualTo(2));
            Assert.That(() => archives.Open(Zip([[1], [2]])), Throws.TypeOf<InputException>().With.Message.EndsWith("pack less"));
        }
    }

    [Test]
    public void A_method_of_packing_that_is_not_supported_gets_the_advice_to_use_a_plain_zip()
    {
        const byte Lzma = 14;
        byte[] zip = Zip([[1, 2, 3]]).Read(1000)!;
        zip[8] = zip[zip.AsSpan().IndexOf("PK\u0001\u0002"u8) + 10] = Lzma;
        using var archives = new SandboxedArchives(ArchiveLimits.Submission);

        Assert.That(
            () => archives.Open(Entry(zip)).Single().Read(10),
            Throws.TypeOf<InputException>().With.Message.Match("^a.zip is damaged, or packed in a way that is not supported .* plain zip"));
    }

    private static byte[] Bytes(int count)
    {
        byte[] bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }

    private static SourceEntry Entry(byte[] content) => new("a.zip", content.Length, IsLink: false, () => new MemoryStream(content));

    private static SourceEntry Zip(byte[][] contents)
    {
        var packed = new MemoryStream();
        using (var zip = new ZipArchive(packed, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach (var (index, content) in contents.Index())
            {
                using var file = zip.CreateEntry($"{index}.cs", CompressionLevel.Fastest).Open();
                file.Write(content);
            }
        }

        return Entry(packed.ToArray());
    }
}
