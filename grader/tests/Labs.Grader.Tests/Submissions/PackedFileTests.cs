using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using CsCheck;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Tests the formats of archives. Each has a file <c>src/A.cs</c>.</summary>
public sealed class PackedFileTests
{
    // 7-Zip and tar wrote these. The first also has 2,000,000 zeros, and the last two have a password.
    private const string SevenZip =
        "N3q8ryccAASht62G4wEAAAAAAAAiAAAAAAAAADNgWi/+hIwBbV0AAG/9//+jt/9HPkgVcjlhUbiSKOajhgf57uQegtMvxTo8AUuxfsmKik0vow3Zf6bjjCMRU+BZ"
        + "GMV1iuJ3+LaUfwxqwN50SWTi6VxTsgTY90QMq18NbUbp5cN2iLeWV6y2TeFpHW/7S4gQbELLiD9cAI/QTq8mKJRxHz2PJOFwnqcjX+woy4XRlZiKfiqR8id19xnA"
        + "BphNmP3Yr9WQD8QlU/j1kTYxBaWw7m/BcE1HDNGREaqtYB26zrEnGFxZhulmUli+6XasWeTlWwUI+cfarfz7Uit0zR5bIEL53VM9+ClkCTuAyyps37U78MS9Ll+q"
        + "Dz5LZkKQEw7/EJP4cXhZ+AvN/5UoRg+p/Hze+5owLlbAj4Xzg4HAZcQlU/j1kTYxBaWw7m/BcE1HDNGREaqtYB26zrEnGFxZhulmUli+6XasWeTlWwUI+cfarfz7"
        + "Uit0zR5bIEL53VM9+AV3Isgf2Cw3tc3c/ex7Su7EUwAAAACBMweuD9U6aYpXJNP+s3AWsXgOGkHQb75rQ5nNopfPA1ju8BVCn3S6P6pj0VuRFcfAE/KarPPYIYFk"
        + "KV9Vc34MuBOyM/FmeB/U9xlt4lDqXpzAc3W9UNk5LtpGCPcGICYSogj91IaWz/9eQAAXBoF1AQluAAcLAQABIwMBAQVdABAAAAyAggoBFyA9egAA";

    private const string Xz =
        "/Td6WFoAAATm1rRGAgAhARYAAAB0L+Wj4Cf/AGZdADmciIYTFVdEp7KgoFr2OK9BFUMuF8ZBsMEinEilOWb70HUAoCE7TUXSGyqr0p0rMw04jyR7gCpoO3WpgpsU"
        + "+CLZWUIjwsOW73HQmPVafLf1Dj7rJaXcZ/dqYpULgpSVQuTujlqRAAAAAKQ1p7xaMLX6AAGCAYBQAAA10KgsscRn+wIAAAAABFla";

    private const string Bzip2 =
        "QlpoOTFBWSZTWQnEYK8AAHd/gMqAAgBAAeeIIAAEQGpkHgAECCAAVEKYnqA9T1B6gH6p6gkpDJk00aADQfUufWhBNqEIng8xjByBDAZClUc+GuSWzkSZVd0ok8Hv"
        + "QgGjkdjYL9OVwrikMZmRfi7kinChIBOIwV4=";

    private const string Encrypted =
        "N3q8ryccAAQHydZ4IAAAAAAAAABeAAAAAAAAADLodiTkbq7Z2hIlRkJ9fYBJFkGhiC6gPgafB0X9003ontlGsAEEBgABCSAABwsBAAIkBvEHARJTDyxMBlFj+GSt"
        + "WyyYDU673BIhIQEAAQAMEQ0ACAoBtkTE6wAABQEZAQAREwBzAHIAYwAvAEEALgBjAHMAAAAZABUGAQAggKSBAAA=";

    private const string EncryptedNames =
        "N3q8ryccAASGiflKgAAAAAAAAAAuAAAAAAAAAIXiql89i3NgMKJp3XliG8q2g2V40r5I9SfsWSlWHL+4zakVyzlBuY5JfXv/K5+Kl6N8OEjmxWU2/2NphqNYEg8A"
        + "/lqNEWADRHBT9EfLHyD/MXodL77j4iZkCNf3bJ7fhcOFZMLk8bOazsdSKSUSjorbmaW8TBnZSjpk7+DyjHQxd/R0/xcGIAEJYAAHCwEAASQG8QcBElMPUnWZ95IQ"
        + "IcudFdCU/PsqNQxeCgHy8zGnAAA=";

    // This one has no compression, so only its checksum can reveal a changed letter.
    private const string StoredSevenZip =
        "N3q8ryccAAS5S1sKDQAAAAAAAAA0AAAAAAAAAG5wIeRjbGFzcyBUaGVpcnM7AQQGAAEJDQAHCwEAAQEADA0ACAoBtkTE6wAABQER"
        + "EwBzAHIAYwAvAEEALgBjAHMAAAAAAA==";

    private static readonly byte[][] Readable = [.. new[] { SevenZip, Xz, Bzip2 }.Select(Convert.FromBase64String), Rar()];

    [Test]
    public void Each_format_is_read([Range(0, 3)] int format) => Assert.That(Read(Readable[format]), Is.EqualTo("class Theirs;"));

    [Test]
    public void A_tar_archive_is_read_even_if_its_first_name_begins_like_another_format([Values("PKumar", "BZhang", "Rar!")] string first)
    {
        using var bytes = new MemoryStream();
        using (var tar = new TarWriter(bytes, TarEntryFormat.Ustar, leaveOpen: true))
        {
            tar.WriteEntry(new UstarTarEntry(TarEntryType.Directory, first));
            using var source = new MemoryStream([.. "class Theirs;"u8]);
            tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, "src/A.cs") { DataStream = source });
        }

        Assert.That(Read(bytes.ToArray()), Is.EqualTo("class Theirs;"));
    }

    [Test]
    public void A_zip_archive_is_read_even_if_it_has_the_word_that_marks_a_tar_archive([Range(0, 4)] int shift)
    {
        byte[] text = Encoding.UTF8.GetBytes(new string(' ', shift) + string.Concat(Enumerable.Repeat("ustar", 100)));
        using var bytes = new MemoryStream();
        using (var zip = new ZipArchive(bytes, ZipArchiveMode.Create, leaveOpen: true))
        {
            using (var notes = zip.CreateEntry("notes.txt", CompressionLevel.NoCompression).Open()) notes.Write(text);
            using var file = zip.CreateEntry("src/A.cs").Open();
            file.Write("class Theirs;"u8);
        }

        Assert.That(Read(bytes.ToArray()), Is.EqualTo("class Theirs;"));
    }

    [TestCase(Encrypted, TestName = "Encrypted_files_are_named")]
    [TestCase(EncryptedNames, TestName = "Encrypted_names_are_named")]
    public void A_password_is_named(string archive) => Assert.That(
        () => Read(Convert.FromBase64String(archive)),
        Throws.TypeOf<InputException>().With.Message.EqualTo("a.7z is encrypted; create the archive without a password"));

    [Test]
    public void Files_that_are_skipped_count_for_the_limit() => Assert.That(
        () => Read(Readable[0], new ArchiveLimits(10, ArchiveLimits.Megabyte, "pack less")),
        Throws.TypeOf<InputException>().With.Message.EqualTo("a.7z unpacks to more than the limit of 1 MB; pack less"));

    [Test]
    public void A_damaged_archive_is_read_or_refused() => Seeded.Check(
        Gen.Select(Gen.Int[0, 3], Gen.Select(Gen.Int[6, 600], Gen.Byte).Array[0, 3], Gen.Int[8, 900]),
        given =>
        {
            byte[] content = [.. Readable[given.Item1].Take(given.Item3)];
            foreach (var (at, value) in given.Item2) content[at % content.Length] = value;
            try
            {
                Assert.That(Read(content), Is.Null.Or.Length.AtMost(100));
            }
            catch (InputException error)
            {
                Assert.That(error.Message, Does.StartWith("a.7z ").Or.StartWith("A.cs "));
            }
        },
        count: 200);

    [Test]
    public void No_changed_bit_gives_another_text([Values("7z", "xz", "bzip2", "rar", "zip", "gzip", "stored 7z")] string format)
    {
        byte[] whole = Packed(format);
        Assert.That(Read(whole), Is.EqualTo("class Theirs;"));
        for (int at = 0; at < whole.Length; at += 1 + (whole.Length / 200))
        {
            byte[] content = [.. whole];
            content[at] ^= 1;
            try
            {
                // No checksum covers the names in a zip archive, so the file may be missing.
                Assert.That(Read(content), Is.EqualTo("class Theirs;").Or.Null, $"byte {at}");
            }
            catch (Exception error) when (error is InputException or InvalidDataException)
            {
                // Refusing is right.
            }
        }
    }

    [Test]
    public void A_changed_name_in_a_tar_archive_is_noticed()
    {
        using var bytes = new MemoryStream();
        using (var tar = new TarWriter(bytes, leaveOpen: true))
        {
            using var source = new MemoryStream([.. "class Theirs;"u8]);
            tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, "src/A.cs") { DataStream = source });
        }

        byte[] content = bytes.ToArray();
        content["src/A.c".Length] ^= 1;

        Assert.That(() => Read(content), Throws.TypeOf<InputException>().With.Message.Contains("checksum"));
    }

    // Some versions of tar fill their output up to a whole block.
    [Test]
    public void Zeros_after_the_compressed_data_are_no_damage([Values("xz", "bzip2", "gzip")] string format) =>
        Assert.That(Read([.. Packed(format), .. new byte[1024]]), Is.EqualTo("class Theirs;"));

    private static byte[] Packed(string format)
    {
        if (Array.IndexOf(["7z", "xz", "bzip2", "rar"], format) is >= 0 and var index) return Readable[index];
        if (format == "stored 7z") return Convert.FromBase64String(StoredSevenZip);
        var bytes = new MemoryStream();
        using var source = new MemoryStream([.. "class Theirs;"u8]);
        if (format == "zip")
        {
            using var zip = new ZipArchive(bytes, ZipArchiveMode.Create);
            using var file = zip.CreateEntry("src/A.cs", CompressionLevel.NoCompression).Open();
            source.CopyTo(file);
        }
        else
        {
            using var tar = new TarWriter(new GZipStream(bytes, CompressionLevel.NoCompression));
            tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, "src/A.cs") { DataStream = source });
        }

        return bytes.ToArray();
    }

    private static string? Read(byte[] content, ArchiveLimits? limits = null)
    {
        using var archive = Archive.Open(new SourceEntry("a.7z", content.Length, IsLink: false, () => new MemoryStream(content)), limits);
        return archive.Files.FirstOrDefault(file => file is { Path: "src/A.cs", IsLink: false })?.Read(100) is { } source
            ? Encoding.UTF8.GetString(source)
            : null;
    }

    // No free program writes RAR, so this is an archive of version 4 whose file is stored without compression.
    private static byte[] Rar()
    {
        byte[] name = [.. "src\\A.cs"u8], source = [.. "class Theirs;"u8], size = BitConverter.GetBytes(source.Length);
        byte[] file =
            [0x74, 0, 0x80, (byte)(32 + name.Length), 0, .. size, .. size, 2, .. Crc(source), 0, 0, 0x21, 0x28, 20, 0x30, (byte)name.Length,
                0, 0x20, 0, 0, 0, .. name];
        return [.. "Rar!"u8, 0x1A, 7, 0, .. Header([0x73, 0, 0, 13, 0, 0, 0, 0, 0, 0, 0]), .. Header(file), .. source,
            .. Header([0x7B, 0, 0x40, 7, 0])];

        static byte[] Header(byte[] fields) => [.. Crc(fields)[..2], .. fields];

        static byte[] Crc(byte[] bytes) => BitConverter.GetBytes(~bytes.Aggregate(uint.MaxValue, (crc, next) =>
            Enumerable.Range(0, 8).Aggregate(crc ^ next, (rest, _) => (rest >> 1) ^ ((rest & 1) * 0xEDB88320))));
    }
}
