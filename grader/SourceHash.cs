using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Labs.Grader;

/// <summary>Hashes the paths and contents of a set of files, to tell whether a stored result or build belongs to the same
/// sources.</summary>
/// <remarks>The files are sorted and their line endings normalized, so a Git checkout on Windows has the same hash as one on Linux. Hashes
/// are stored with results, so any change to the calculation makes the stored hashes stop matching.</remarks>
internal static class SourceHash
{
    /// <summary>Returns the SHA-256 hash in hexadecimal.</summary>
    public static string Of(IEnumerable<SourceFile> files) => Of(files, WithUnixLineEnds);

    /// <summary>Returns a file's content as it is hashed, with each CRLF or lone CR replaced by LF.</summary>
    public static byte[] WithUnixLineEnds(byte[] content) => content.AsSpan().Contains((byte)'\r') ? WithLineEnds(content, "\n") : content;

    /// <summary>Returns the hashes that a release before 1.2.0 may have stored for these files, so that its results are still
    /// recognized.</summary>
    /// <remarks>Those releases did not normalize line endings. They hashed the files either as they are here, or with the CRLF endings of a
    /// checkout on Windows.</remarks>
    public static IReadOnlyList<string> FormerHashesOf(IReadOnlyCollection<SourceFile> files) =>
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

    private static byte[] WithLineEnds(byte[] content, string lineEnd)
    {
        // UTF-16 is recognized by its byte order mark. Everything else can be treated as Latin-1, which maps each byte to one character and
        // back. That is safe because neither UTF-8 nor a code page uses the bytes of CR and LF inside other characters.
        var encoding = content switch
        {
            [0xFF, 0xFE, ..] => Encoding.Unicode,
            [0xFE, 0xFF, ..] => Encoding.BigEndianUnicode,
            _ => Encoding.Latin1,
        };
        string text = encoding.GetString(content);
        string converted = text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n')
            .Replace("\n", lineEnd, StringComparison.Ordinal);
        return converted == text ? content : encoding.GetBytes(converted);
    }

    // The length prefix keeps the boundaries unambiguous. Without it, "ab" followed by "c" would hash like "a" followed by "bc".
    private static void Append(IncrementalHash hash, byte[] bytes)
    {
        Span<byte> length = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(length, bytes.Length);
        hash.AppendData(length);
        hash.AppendData(bytes);
    }
}
