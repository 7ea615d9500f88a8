using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Files;

namespace Labs.Grader.Updating;

/// <summary>Compares the contents of files, without the changes that editors and Git make by themselves.</summary>
internal static class FileContent
{
    /// <summary>Returns the SHA-256 hash in hexadecimal: of a text as UTF-8 with line feeds, and of any other file as it is.</summary>
    public static string Hash(byte[] content) =>
        Convert.ToHexStringLower(SHA256.HashData(Text(content) is { } text ? Encoding.UTF8.GetBytes(text) : content));

    /// <summary>Returns a text without its byte order mark, and with line feeds; null if the file is not a text in Unicode.</summary>
    public static string? Text(byte[] content)
    {
        bool isUnicode = content is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] || TextDecoder.IsUtf8(content);
        return isUnicode && TextDecoder.Decode(content) is { InvalidLine: null } decoded
            ? decoded.Text.Replace("\r\n", "\n", StringComparison.Ordinal)
            : null;
    }
}
