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

/// <summary>An entry of an archive that is read from start to end: tar (plain, gzip, bzip2 or xz), 7z or RAR.</summary>
/// <remarks><see cref="AllOf"/> hides the differences between .NET's tar reader and the SharpCompress library, and adds two guarantees.
/// Every unpacked byte is counted, so that the caller can stop an archive bomb. And checksums that the libraries skip are verified, so that
/// damage isn't mistaken for an error in the student's code. Both rely on the caller enumerating all entries.</remarks>
/// <param name="Name">The name as the archive states it, which is not safe to use as a path.</param>
/// <param name="Length">The unpacked size that the archive states.</param>
/// <param name="Content">The content, which is valid only until the next entry is requested; null for a folder or for metadata.</param>
internal sealed record PackedFile(string Name, long Length, Stream? Content, bool IsLink)
{
    /// <summary>The number of bytes needed to detect an archive's format. They reach to the end of tar's magic string,
    /// <c>ustar</c>.</summary>
    public const int StartBytes = TarMagicOffset + 5;

    private const int TarMagicOffset = 257;
    private const int TarHeaderBytes = 512;

    // The signatures of zip, 7z and RAR each have a control character within this many bytes.
    private const int SignatureBytesMax = 6;

    private static readonly Range TarChecksumField = 148..156;

    /// <summary>Detects an archive's format by its signature, and reads its entries lazily; returns null if the format is
    /// unknown.</summary>
    /// <param name="start">The archive's first <see cref="StartBytes"/> bytes, padded with zeros if the archive is shorter.</param>
    /// <param name="archive">A seekable stream, positioned at its start.</param>
    /// <param name="meter">Called with the size of each chunk that is unpacked, including the chunks of files that the caller
    /// skips.</param>
    /// <exception cref="SharpCompress.Common.CryptographicException">The archive has a password.</exception>
    public static IEnumerable<PackedFile>? AllOf(byte[] start, Stream archive, Action<int> meter) => start switch
    {
        _ when IsPlainTar(start) => TarEntries(archive, archive, meter),
        // The signatures of gzip, xz and bzip2. Each of these compresses a single stream, which is taken to be a tar archive.
        [0x1F, 0x8B, ..] => TarEntries(archive, new GZipStream(archive, CompressionMode.Decompress), meter),
        [0xFD, (byte)'7', (byte)'z', (byte)'X', (byte)'Z', ..] => TarEntries(archive, new XZStream(archive), meter),
        [(byte)'B', (byte)'Z', (byte)'h', ..] => TarEntries(
            archive,
            BZip2Stream.Create(archive, SharpCompress.Compressors.CompressionMode.Decompress, decompressConcatenated: true),
            meter),
        [(byte)'7', (byte)'z', 0xBC, 0xAF, ..] => SevenZipOrRarEntries(SevenZipArchive.OpenArchive(archive).ExtractAllEntries(), meter),
        [(byte)'R', (byte)'a', (byte)'r', (byte)'!', ..] => SevenZipOrRarEntries(RarReader.OpenReader(archive), meter),
        _ => null,
    };

    /// <summary>Whether the first bytes are those of a tar archive without compression.</summary>
    /// <remarks>A tar archive begins with a file name, and a name such as <c>PKumar</c> looks like the signature of another format. So tar
    /// must be tested first. Its magic string alone is not enough, because zip, 7z and RAR can store any text uncompressed at that offset.
    /// But their signatures contain a control character, which a file name normally doesn't.</remarks>
    public static bool IsPlainTar(ReadOnlySpan<byte> start) =>
        start[TarMagicOffset..].StartsWith("ustar"u8) && !start[..SignatureBytesMax].ContainsAnyInRange((byte)0x01, (byte)0x1F);

    /// <summary>Whether an entry's attributes, which have the Unix file mode in their upper 16 bits, mark a symbolic link.</summary>
    /// <remarks>The constants are <c>S_IFMT</c> and <c>S_IFLNK</c>.</remarks>
    public static bool IsUnixLink(int attributes) => ((attributes >> 16) & 0xF000) == 0xA000;

    // "unpacked" is the decompressor that reads from "archive". For a plain tar archive, both are the same stream.
    private static IEnumerable<PackedFile> TarEntries(Stream archive, Stream unpacked, Action<int> meter)
    {
        var metered = new MeteredStream(unpacked) { Meter = meter };
        using var tar = new TarReader(metered);
        while (tar.GetNextEntry() is { } entry)
        {
            // Only a plain tar archive needs this check, because a compressed one is covered by the checksums of its compression.
            if (unpacked == archive && entry.Length > 0) VerifyTarHeader(archive, entry);
            yield return new PackedFile(
                entry.Name,
                entry.Length,
                entry.EntryType is TarEntryType.Directory or TarEntryType.GlobalExtendedAttributes ? null : entry.DataStream ?? Stream.Null,
                entry.EntryType is TarEntryType.SymbolicLink or TarEntryType.HardLink);
        }

        // A decompressor verifies its checksum only at the end of the data, which comes after the last entry. So read to the end.
        try
        {
            metered.CopyTo(Stream.Null);
        }
        catch (SharpCompress.Common.InvalidFormatException) when (archive.ReadByte() == 0 && IsAllZeros(archive))
        {
            // Some versions of tar pad the compressed data with zeros, which the library rejects. That is harmless, because the library has
            // verified all checksums by then.
        }
    }

    // The only checksum in a plain tar archive is the sum of each header's bytes, and TarReader doesn't verify it. So reread the header,
    // which directly precedes the entry's data. The sum counts its own field as spaces, and some old programs add the bytes as signed
    // numbers.
    private static void VerifyTarHeader(Stream archive, TarEntry entry)
    {
        long position = archive.Position;
        byte[] header = new byte[TarHeaderBytes];
        archive.Position = entry.DataOffset - TarHeaderBytes;
        archive.ReadExactly(header);
        archive.Position = position;
        header.AsSpan(TarChecksumField).Fill((byte)' ');
        if (entry.Checksum != header.Sum(value => value) && entry.Checksum != header.Sum(value => (sbyte)value))
            throw new InvalidDataException($"the header of {entry.Name} doesn't match its checksum");
    }

    private static bool IsAllZeros(Stream rest)
    {
        int next;
        do next = rest.ReadByte();
        while (next == 0);
        return next < 0;
    }

    private static IEnumerable<PackedFile> SevenZipOrRarEntries(IReader reader, Action<int> meter)
    {
        using (reader)
        {
            while (reader.MoveToNextEntry())
            {
                var entry = reader.Entry;
                if (entry.IsEncrypted && entry.Size > 0) throw new SharpCompress.Common.CryptographicException("encrypted");
                if (entry.IsSplitAfter) throw new InvalidDataException("it is only one of several parts");
                // RAR marks a link either as a redirection (IsRedir) or by its Unix file mode. That mode is in the lower 16 bits of the
                // attributes, so shift it up to where 7z has it.
                bool isLink =
                    entry is RarReaderEntry { IsRedir: true } || IsUnixLink((entry.Attrib ?? 0) << (entry is RarReaderEntry ? 16 : 0));
                // When an entry's stream is closed or the reader moves on, the library unpacks the rest of the entry without calling the
                // meter. So always open the entry, and drain it through the meter once the caller is done with it.
                var content = entry.IsDirectory ? null
                    : entry.Size == 0 ? Stream.Null
                    : new MeteredStream(OpenChecked(reader)) { Meter = meter };
                yield return new PackedFile(entry.Key ?? "", entry.Size, content, isLink);
                content?.CopyTo(Stream.Null);
                content?.Dispose();
            }
        }
    }

    // The library verifies the checksums of RAR itself, but not those of 7z. CheckedStream does that, once the whole entry has been read. A
    // 7z entry may have no checksum, which the library reports as 0.
    private static Stream OpenChecked(IReader reader) => reader.Entry is SevenZipEntry { Crc: not 0 } entry
        ? new CheckedStream(reader.OpenEntryStream(), entry.Key ?? "", entry.Size, (uint)entry.Crc)
        : reader.OpenEntryStream();
}
