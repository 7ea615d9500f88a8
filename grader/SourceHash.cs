using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Labs.Grader;

/// <summary>Calculates a hash of a set of files from their paths and contents.</summary>
/// <remarks>Neither their order nor their line ends matter, so a clone on Windows has the same hash.</remarks>
internal static class SourceHash
{
    /// <summary>Returns the SHA-256 hash in hexadecimal.</summary>
    public static string Of(IEnumerable<SourceFile> files) => Of(files, WithUnixLineEnds);

    /// <summary>Returns a file's content as it is hashed.</summary>
    public static byte[] WithUnixLineEnds(byte[] content) => content.AsSpan().Contains((byte)'\r') ? WithLineEnds(content, "\n") : content;

    /// <summary>Returns the other hashes that a release before 1.2.0, which hashed line ends, may have stored for these files.</summary>
    /// <remarks>It saw the files as they are, or as Git checks them out on Windows.</remarks>
    public static IReadOnlyList<string> Former(IReadOnlyCollection<SourceFile> files) =>
        [Of(files, content => content), Of(files, content => WithLineEnds(content, "\r\n"))];

    private static string Of(IEnumerable<SourceFile> files, Func<byte[], byte[]> convert)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var file in files.OrderBy(file => file.Path, StringComparer.Ordinal))
        {
            Append(hash, Encoding.UTF8.GetBytes(file.Path));
            Append(hash, convert(file.Content));
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private static byte[] WithLineEnds(byte[] content, string end)
    {
        // Latin-1 keeps each byte, and no code page uses the bytes of CR and LF within other characters.
        var encoding = content switch
        {
            [0xFF, 0xFE, ..] => Encoding.Unicode,
            [0xFE, 0xFF, ..] => Encoding.BigEndianUnicode,
            _ => Encoding.Latin1,
        };
        string text = encoding.GetString(content);
        string converted = text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n')
            .Replace("\n", end, StringComparison.Ordinal);
        return converted == text ? content : encoding.GetBytes(converted);
    }

    // The length makes sure that different files can't be combined into the same bytes.
    private static void Append(IncrementalHash hash, byte[] bytes)
    {
        Span<byte> length = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(length, bytes.Length);
        hash.AppendData(length);
        hash.AppendData(bytes);
    }
}
