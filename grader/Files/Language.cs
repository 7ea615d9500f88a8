using System.Text;

namespace Labs.Grader.Files;

/// <summary>A language in a code page, with a rough model of its texts.</summary>
/// <remarks>
/// The model gives each character a cost in bits: a likely character costs few. Of all readings of the same bytes, the cheapest is the
/// best guess. The lists of frequent characters favor names, because a list of names may have only a few characters to go by.
/// </remarks>
/// <param name="rarityBits">The cost of choosing this language and code page at all.</param>
internal abstract class Language(int codePage, int rarityBits)
{
    private const int AsciiBits = 5;
    private const int InvalidBits = 48;

    /// <summary>The languages that are tried.</summary>
    public static IReadOnlyList<Language> All { get; } = [.. AlphabeticLanguage.Known, .. EastAsianLanguage.Known, new DamagedUtf8()];

    public Encoding Encoding { get; } = Encodings.Of(codePage);

    /// <summary>Returns the cost of a text.</summary>
    public int Bits(string text)
    {
        int bits = rarityBits;
        for (int i = 0; i < text.Length; i++)
        {
            char c = text[i];
            bits += char.IsAscii(c) ? AsciiBits
                : c is Encodings.Invalid or (>= '\uE000' and <= '\uF8FF') || char.IsControl(c) ? InvalidBits
                : Bits(i > 0 ? text[i - 1] : ' ', c, i + 1 < text.Length ? text[i + 1] : ' ');
        }

        return bits;
    }

    /// <summary>Returns the cost of a valid character that is not ASCII, between its neighbors.</summary>
    protected abstract int Bits(char before, char c, char after);

    // A file in UTF-8 into which a few bytes of a code page were pasted.
    private sealed class DamagedUtf8() : Language(65001, 8)
    {
        protected override int Bits(char before, char c, char after) => c is < '\u0180' or >= '\u0800' ? 6 : 10;
    }
}
