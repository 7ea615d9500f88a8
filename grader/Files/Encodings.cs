using System.Globalization;
using System.Text;

namespace Labs.Grader.Files;

/// <summary>Translates between text encodings and the names that users know them by, for <c>--encoding</c> and for messages.</summary>
/// <remarks>The conversion tables come with .NET and not from the operating system, so a file is decoded in the same way on every
/// machine.</remarks>
internal static class Encodings
{
    /// <summary>The code page of the Chinese encoding GB18030, which is a superset of GBK and GB2312.</summary>
    public const int Gb18030 = 54936;

    /// <summary>Unicode's replacement character, which decoding puts in place of invalid bytes.</summary>
    public const char ReplacementChar = '\uFFFD';

    /// <summary>Returns the encoding of a code page, set up to decode invalid bytes as <see cref="ReplacementChar"/>.</summary>
    public static Encoding Of(int codePage)
    {
        var decoderFallback = new DecoderReplacementFallback(ReplacementChar.ToString());
        // The provider has the legacy code pages, and returns null for those that are built into .NET, such as UTF-8.
        return CodePagesEncodingProvider.Instance.GetEncoding(codePage, EncoderFallback.ReplacementFallback, decoderFallback)
            ?? Encoding.GetEncoding(codePage, EncoderFallback.ReplacementFallback, decoderFallback);
    }

    /// <summary>Returns the encoding that a user names, such as 'gbk', 'Shift-JIS', 'cp850' or '1252'.</summary>
    /// <exception cref="InputException">There is no such encoding.</exception>
    public static Encoding Named(string name)
    {
        // Accept common spellings that .NET doesn't know.
        string normalized = name.Trim().ToLowerInvariant() switch
        {
            "utf8" or "utf-8-sig" => "utf-8",
            "utf16" => "utf-16",
            "macroman" or "mac-roman" => "macintosh",
            var other => other,
        };
        try
        {
            string digits = normalized.StartsWith("cp", StringComparison.Ordinal) ? normalized[2..] : normalized;
            int codePage = int.TryParse(digits, CultureInfo.InvariantCulture, out int number) && number > 0
                ? number
                : (CodePagesEncodingProvider.Instance.GetEncoding(normalized) ?? Encoding.GetEncoding(normalized)).CodePage;
            // Code page 936 is GBK and GB2312. Their superset decodes these files too, as well as those with rarer characters.
            return Of(codePage == 936 ? Gb18030 : codePage);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new InputException($"'{name}' is not a known encoding; use a name such as utf-8, gbk, big5, shift-jis or windows-1252");
        }
    }

    /// <summary>Returns the name that people know an encoding by.</summary>
    public static string NameOf(Encoding encoding) => encoding.CodePage switch
    {
        Gb18030 => "GBK",
        932 => "Shift-JIS",
        949 => "EUC-KR",
        950 => "Big5",
        10000 => "MacRoman",
        437 or 850 or 852 or 866 => $"CP{encoding.CodePage}",
        874 or (>= 1250 and <= 1258) => $"Windows-{encoding.CodePage}",
        _ => encoding.WebName.ToUpperInvariant(),
    };
}
