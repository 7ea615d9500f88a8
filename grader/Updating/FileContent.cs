using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Files;

namespace Labs.Grader.Updating;

/// <summary>Normalizes and hashes file contents, so that the changes that editors and Git make on their own don't count as edits.</summary>
/// <remarks>CRLF line endings, a byte order mark and the choice of Unicode encoding are ignored. The hashes are stored in the manifests of
/// students' repositories, so changing the normalization would make untouched files look edited. Two scripts repeat most of the
/// normalization: the handout's <c>.github/begun</c>, and the Classroom 50 recipe's <c>autograder.py</c>.</remarks>
internal static class FileContent
{
    /// <summary>Returns a SHA-256 hash in hexadecimal. A text file is hashed as its normalized <see cref="Text"/> in UTF-8, and any other
    /// file byte for byte.</summary>
    public static string Hash(byte[] content) =>
        Convert.ToHexStringLower(SHA256.HashData(Text(content) is { } text ? Encoding.UTF8.GetBytes(text) : content));

    /// <summary>Decodes a file, drops its byte order mark and converts CRLF to LF. Returns null if it is not valid Unicode text.</summary>
    public static string? Text(byte[] content)
    {
        // The two byte patterns are the byte order marks of UTF-16.
        bool isUnicode = content is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] || TextDecoder.IsUtf8(content);
        return isUnicode && TextDecoder.Decode(content) is { InvalidLine: null } decoded
            ? decoded.Text.Replace("\r\n", "\n", StringComparison.Ordinal)
            : null;
    }
}
