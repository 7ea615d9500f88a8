using System.Text;
using System.Text.Unicode;

namespace Labs.Grader.Files;

/// <summary>Finds the encoding of a text. The result depends only on the bytes, never on the machine's language.</summary>
internal static class TextDecoder
{
    // A reading that costs this many bits more than the best one is not plausible.
    private const int DoubtBits = 24;
    private const int SampleBytesMax = 16 * 1024;

    // The mark of UTF-32 begins with that of UTF-16, so it comes first.
    private static readonly Encoding[] Wide =
        [Encoding.UTF32, new UTF32Encoding(bigEndian: true, byteOrderMark: true), Encoding.Unicode, Encoding.BigEndianUnicode];

    /// <summary>Decodes a text. Put short texts from one source together first, one on each line.</summary>
    /// <param name="named">The encoding to use if the bytes are not Unicode; null to guess it.</param>
    public static DecodedText Decode(byte[] content, Encoding? named = null)
    {
        if (AsUnicode(content) is { } unicode) return unicode;
        if (named is not null) return Read(content, named, isCertain: true);
        var ranked = Rank(content);
        return Read(content, ranked[0].Encoding, isCertain: ranked.Count(guess => guess.Bits < ranked[0].Bits + DoubtBits) == 1);
    }

    /// <summary>Returns the text that <see cref="Decode"/> returns, and then the other possible ones, the more likely first.</summary>
    public static IReadOnlyList<DecodedText> Readings(byte[] content) => AsUnicode(content) is { } unicode
        ? [unicode]
        : [Decode(content), .. Rank(content).Skip(1).Select(guess => Read(content, guess.Encoding, isCertain: false)).Where(IsValid)];

    private static bool IsValid(DecodedText text) => !text.Text.Contains(Encodings.Invalid);

    private static DecodedText Read(ReadOnlySpan<byte> content, Encoding encoding, bool isCertain)
    {
        string text = encoding.GetString(content);
        return new DecodedText(text, encoding, HasMark: false, isCertain && !text.Contains(Encodings.Invalid));
    }

    /// <summary>Decodes a text in UTF-8, UTF-16 or UTF-32; returns null for any other.</summary>
    public static DecodedText? AsUnicode(byte[] content)
    {
        var wide = WideEncodingOf(content);
        var encoding = wide ?? Encoding.UTF8;
        bool hasMark = content.AsSpan().StartsWith(encoding.Preamble);
        var rest = content.AsSpan(hasMark ? encoding.Preamble.Length : 0);
        if (wide is null && Utf8.IsValid(rest)) return new DecodedText(encoding.GetString(rest), encoding, hasMark, IsCertain: true);
        return wide is null && !hasMark ? null : Read(rest, encoding, isCertain: true) with { HasMark = hasMark };
    }

    /// <summary>Finds the form of UTF-16 or UTF-32 that a text has; null if it has none.</summary>
    public static Encoding? WideEncodingOf(byte[] content)
    {
        if (Wide.FirstOrDefault(encoding => content.AsSpan().StartsWith(encoding.Preamble)) is { } marked) return marked;
        int length = Math.Min(content.Length, SampleBytesMax);
        if (!content.AsSpan(0, length).Contains((byte)0)) return null;
        return Wide.Where(encoding => AsciiBytes(content, encoding) > length / 16).MaxBy(encoding => AsciiBytes(content, encoding));
    }

    // Text in any language has spaces, digits or line ends, and these are ASCII only in the right width and byte order.
    private static int AsciiBytes(byte[] content, Encoding encoding)
    {
        string text = encoding.GetString(content, 0, Math.Min(content.Length, SampleBytesMax));
        return text.Count(c => c is (>= ' ' and <= '~') or '\t' or '\r' or '\n') * encoding.GetByteCount(" ");
    }

    // Code pages that give the same text count once. The order of Language.All breaks ties.
    private static List<(Encoding Encoding, int Bits)> Rank(byte[] content)
    {
        byte[] sample = Sample(content);
        return
        [
            .. Language.All
                .Select(language => (language.Encoding, Text: language.Encoding.GetString(sample), Language: language))
                .Select(guess => (guess.Encoding, guess.Text, Bits: guess.Language.Bits(guess.Text)))
                .OrderBy(guess => guess.Bits)
                .DistinctBy(guess => guess.Text)
                .Select(guess => (guess.Encoding, guess.Bits)),
        ];
    }

    // The words that are not ASCII. In all code pages that are tried, a byte below '0' is a whole character.
    private static byte[] Sample(ReadOnlySpan<byte> content)
    {
        var sample = new List<byte>();
        while (sample.Count < SampleBytesMax && content.IndexOfAnyInRange((byte)0x80, (byte)0xFF) is >= 0 and var at)
        {
            content = content[Math.Max(at - 2, 0)..];
            int first = Math.Min(at, 2);
            int length = content[first..].IndexOfAnyInRange((byte)0, (byte)'/') is >= 0 and var end ? first + end : content.Length;
            sample.AddRange(content[..Math.Min(length, SampleBytesMax)]);
            sample.Add((byte)'\n');
            content = content[length..];
        }

        return [.. sample];
    }
}

/// <summary>A text, and the encoding that it was read with.</summary>
/// <param name="Text">The text, without a byte order mark.</param>
/// <param name="HasMark">Whether the bytes began with a byte order mark.</param>
/// <param name="IsCertain">Whether the encoding was marked or named, or no other one gives a plausible text.</param>
internal sealed record DecodedText(string Text, Encoding Encoding, bool HasMark, bool IsCertain)
{
    public string EncodingName => Encodings.NameOf(Encoding);

    /// <summary>The encoding's name, and whether it is a guess.</summary>
    public string Description => IsCertain ? EncodingName : $"{EncodingName} (a guess)";
}
