using System.Formats.Tar;
using System.IO.Compression;
using Labs.Grader.Files;
using SharpCompress.Archives.SevenZip;
using SharpCompress.Common.SevenZip;
using SharpCompress.Compressors.BZip2;
using SharpCompress.Compressors.Xz;
using SharpCompress.Readers;
using SharpCompress.Readers.Rar;

namespace Labs.Grader.Submissions;

/// <summary>An entry of an archive that can only be read from start to end: tar, 7z or RAR.</summary>
/// <param name="Name">The name, as the archive has it.</param>
/// <param name="Length">The size that the archive states.</param>
/// <param name="Content">The content, until the next entry is read; null for a folder.</param>
internal sealed record PackedFile(string Name, long Length, Stream? Content, bool IsLink)
{
    /// <summary>The number of bytes at the start of an archive that show its format.</summary>
    public const int StartBytes = TarMagicOffset + 5;

    private const int TarMagicOffset = 257;
    private const int TarHeaderBytes = 512;
    private const int SignatureBytesMax = 6;

    private static readonly Range TarChecksumField = 148..156;

    /// <summary>Reads the entries of an archive; returns null if it has none of these formats.</summary>
    /// <param name="start">The first bytes.</param>
    /// <param name="meter">Gets the number of all bytes that are unpacked, including those of skipped files.</param>
    /// <exception cref="SharpCompress.Common.CryptographicException">The archive has a password.</exception>
    public static IEnumerable<PackedFile>? AllOf(byte[] start, Stream archive, Action<int> meter) => start switch
    {
        _ when IsPlainTar(start) => OfTar(archive, archive, meter),
        [0x1F, 0x8B, ..] => OfTar(archive, new GZipStream(archive, CompressionMode.Decompress), meter),
        [0xFD, (byte)'7', (byte)'z', (byte)'X', (byte)'Z', ..] => OfTar(archive, new XZStream(archive), meter),
        [(byte)'B', (byte)'Z', (byte)'h', ..] => OfTar(
            archive,
            BZip2Stream.Create(archive, SharpCompress.Compressors.CompressionMode.Decompress, decompressConcatenated: true),
            meter),
        [(byte)'7', (byte)'z', 0xBC, 0xAF, ..] => Of(SevenZipArchive.OpenArchive(archive).ExtractAllEntries(), meter),
        [(byte)'R', (byte)'a', (byte)'r', (byte)'!', ..] => Of(RarReader.OpenReader(archive), meter),
        _ => null,
    };

    /// <summary>Whether the first bytes are those of a tar archive without compression.</summary>
    /// <remarks>It begins with a name, and a name such as <c>PKumar</c> begins like another format. But zip, 7z and RAR, which may
    /// hold any text without compression, have a control character among their first bytes.</remarks>
    public static bool IsPlainTar(ReadOnlySpan<byte> start) =>
        start[TarMagicOffset..].StartsWith("ustar"u8) && !start[..SignatureBytesMax].ContainsAnyInRange((byte)0x01, (byte)0x1F);

    /// <summary>Whether a file's Unix attributes, in the upper 16 bits, are those of a symbolic link.</summary>
    public static bool IsUnixLink(int attributes) => ((attributes >> 16) & 0xF000) == 0xA000;

    private static IEnumerable<PackedFile> OfTar(Stream archive, Stream unpacked, Action<int> meter)
    {
        var metered = new MeteredStream(unpacked) { Meter = meter };
        using var tar = new TarReader(metered);
        while (tar.GetNextEntry() is { } entry)
        {
            if (unpacked == archive && entry.Length > 0) CheckHeader(archive, entry);
            yield return new PackedFile(
                entry.Name,
                entry.Length,
                entry.EntryType is TarEntryType.Directory or TarEntryType.GlobalExtendedAttributes ? null : entry.DataStream ?? Stream.Null,
                entry.EntryType is TarEntryType.SymbolicLink or TarEntryType.HardLink);
        }

        // A decompressor compares its checksum at the end of the data, which comes after the last entry.
        try
        {
            metered.CopyTo(Stream.Null);
        }
        catch (SharpCompress.Common.InvalidFormatException) when (archive.ReadByte() == 0 && IsAllZeros(archive))
        {
            // Some versions of tar add zeros after the compressed data. The library has compared all checksums before it stumbles on them.
        }
    }

    // Without compression, the only checksum of a tar archive is the sum of each header's bytes, which TarReader doesn't compare. The
    // sum counts its own field as spaces, and some old programs add the bytes as signed numbers.
    private static void CheckHeader(Stream archive, TarEntry entry)
    {
        long position = archive.Position;
        byte[] header = new byte[TarHeaderBytes];
        archive.Position = entry.DataOffset - TarHeaderBytes;
        archive.ReadExactly(header);
        archive.Position = position;
        header.AsSpan(TarChecksumField).Fill((byte)' ');
        if (entry.Checksum != header.Sum(one => one) && entry.Checksum != header.Sum(one => (sbyte)one))
            throw new InvalidDataException($"the header of {entry.Name} doesn't match its checksum");
    }

    private static bool IsAllZeros(Stream rest)
    {
        int next;
        do next = rest.ReadByte();
        while (next == 0);
        return next < 0;
    }

    private static IEnumerable<PackedFile> Of(IReader reader, Action<int> meter)
    {
        using (reader)
        {
            while (reader.MoveToNextEntry())
            {
                var entry = reader.Entry;
                if (entry.IsEncrypted && entry.Size > 0) throw new SharpCompress.Common.CryptographicException("encrypted");
                if (entry.IsSplitAfter) throw new InvalidDataException("it is only one of several parts");
                bool isLink =
                    entry is RarReaderEntry { IsRedir: true } || IsUnixLink((entry.Attrib ?? 0) << (entry is RarReaderEntry ? 16 : 0));
                // The library would unpack a skipped file without counting it, and would do so too when the entry's stream is closed.
                var content = entry.IsDirectory ? null
                    : entry.Size == 0 ? Stream.Null
                    : new MeteredStream(OpenChecked(reader)) { Meter = meter };
                yield return new PackedFile(entry.Key ?? "", entry.Size, content, isLink);
                content?.CopyTo(Stream.Null);
                content?.Dispose();
            }
        }
    }

    // The library compares the checksums of RAR itself. A 7z archive may have none, which the library shows as 0.
    private static Stream OpenChecked(IReader reader) => reader.Entry is SevenZipEntry { Crc: not 0 } entry
        ? new CheckedStream(reader.OpenEntryStream(), entry.Key ?? "", entry.Size, (uint)entry.Crc)
        : reader.OpenEntryStream();
}
