using System.Globalization;
using System.Text;

namespace Labs.Grader.Files;

/// <summary>Finds encodings by their names and numbers. Their tables come with .NET, so they are the same on every machine.</summary>
internal static class Encodings
{
    /// <summary>The number of GB18030, which includes GBK and GB2312.</summary>
    public const int Gb18030 = 54936;

    /// <summary>The character that stands for a byte which is invalid in its encoding.</summary>
    public const char Invalid = '\uFFFD';

    public static Encoding Of(int codePage)
    {
        var decoding = new DecoderReplacementFallback(Invalid.ToString());
        return CodePagesEncodingProvider.Instance.GetEncoding(codePage, EncoderFallback.ReplacementFallback, decoding)
            ?? Encoding.GetEncoding(codePage, EncoderFallback.ReplacementFallback, decoding);
    }

    /// <summary>Returns the encoding that a user names, such as 'gbk', 'Shift-JIS', 'cp850' or '1252'.</summary>
    /// <exception cref="InputException">There is no such encoding.</exception>
    public static Encoding Named(string name)
    {
        string plain = name.Trim().ToLowerInvariant() switch
        {
            "utf8" or "utf-8-sig" => "utf-8",
            "utf16" => "utf-16",
            "macroman" or "mac-roman" => "macintosh",
            var other => other,
        };
        try
        {
            string digits = plain.StartsWith("cp", StringComparison.Ordinal) ? plain[2..] : plain;
            int codePage = int.TryParse(digits, CultureInfo.InvariantCulture, out int number) && number > 0
                ? number
                : (CodePagesEncodingProvider.Instance.GetEncoding(plain) ?? Encoding.GetEncoding(plain)).CodePage;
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
