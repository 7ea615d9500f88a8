namespace Labs.Grader.Files;

/// <summary>A language whose code page has one byte for each character.</summary>
/// <remarks>A character costs more bits the less likely it is in its place, and the cheapest reading of some bytes wins. In German, the ü
/// of "Müller" costs 4; read as Russian, the same byte is ь between Latin letters, and costs 17. The costs are rough, and matter only in
/// comparison with each other and with those of the other languages. After changing one, run <c>TextDecoderTests</c>.</remarks>
/// <param name="rarityBits">The cost of choosing this language and code page at all.</param>
/// <param name="frequent">The language's most frequent letters outside ASCII, in lower case.</param>
internal sealed class AlphabeticLanguage(int codePage, int rarityBits, string frequent) : Language(codePage, rarityBits)
{
    private const string Punctuation = "\u00A0’‘“”„–—…€£°§«»·©×µ";

    // These letters are common enough to occur in the names of any language with the Latin alphabet.
    private const string Familiar = "áàâäãåçéèêëíîïñóôöõøúüß";
    private const string Russian = "оеаинтсрвлкмдпуяй";
    private const char LatinLast = '\u024F';

    // German, French, Spanish, Portuguese, Swedish, Danish and Italian.
    private static readonly string[] Western = ["äöüßé", "éèêàçëîôï", "áéíóúñ", "ãçáéíóõêâú", "åäöé", "æøåé", "àèéìòù"];

    // Polish, Czech, Hungarian, Croatian and Romanian.
    private static readonly string[] Central = ["ąćęłńóśż", "áčďéěíňřšťúůýž", "áéíóöőúüű", "čćđšž", "ăâîşţ"];

    private readonly bool _isLatin = frequent[0] <= LatinLast;

    /// <summary>The languages in the code pages of Windows, of DOS, which zip archives use, and of old Macs.</summary>
    /// <remarks>Pages 1250 to 1257 are those of Windows, 850 to 866 those of DOS, and 10000 is that of the Mac.</remarks>
    public static IEnumerable<Language> Known =>
    [
        .. Western.Select(letters => new AlphabeticLanguage(1252, 0, letters)),
        .. Western.Select(letters => new AlphabeticLanguage(850, 4, letters)),
        .. Western.Select(letters => new AlphabeticLanguage(10000, 4, letters)),
        .. Central.Select(letters => new AlphabeticLanguage(1250, 3, letters)),
        .. Central.Select(letters => new AlphabeticLanguage(852, 7, letters)),
        new AlphabeticLanguage(1254, 4, "çğıİöşü"), // Turkish
        new AlphabeticLanguage(1257, 8, "ąčęėįšųūžāēīļņ"), // Lithuanian and Latvian
        new AlphabeticLanguage(1251, 4, Russian),
        new AlphabeticLanguage(866, 6, Russian),
        new AlphabeticLanguage(1253, 8, "αοιετνηυρσςκπμλάίόέ"), // Greek
        new AlphabeticLanguage(1255, 10, "יוהלרמאבנתשדן"), // Hebrew
        new AlphabeticLanguage(1256, 10, "اليمونرحدعبسة"), // Arabic
    ];

    protected override int Bits(char before, char c, char after) => IsSymbol(c)
        ? SymbolBits(before, c, after)
        : FrequencyBits(c) + CaseBits(before, c, after) + NeighborBits(before, c, after);

    // Unicode counts these signs as letters.
    private static bool IsSymbol(char c) => !char.IsLetter(c) || c is 'ª' or 'º' or 'µ' or 'ƒ' or 'ˆ' or 'ˇ';

    // Only an apostrophe or a no-break space is usual between two letters.
    private static int SymbolBits(char before, char c, char after)
    {
        bool breaksWord = char.IsLetter(before) && char.IsLetter(after) && c is not ('’' or '\u00A0');
        return (Punctuation.Contains(c) ? 9 : 15) + (breaksWord ? 6 : 0);
    }

    private int FrequencyBits(char letter)
    {
        char lower = char.ToLowerInvariant(letter);
        if (frequent.Contains(letter) || frequent.Contains(lower)) return 4;
        if (!_isLatin) return 7;
        return Familiar.Contains(lower) ? 9 : 12;
    }

    private int CaseBits(char before, char letter, char after)
    {
        if (char.IsUpper(letter))
        {
            // As in "mÜller" or "MÜller".
            bool isMisplacedCapital = char.IsLower(before) || (char.IsUpper(before) && char.IsLower(after));
            return isMisplacedCapital ? 10 : 2;
        }

        if (char.IsUpper(after)) return 4;
        // Names begin with a capital.
        return _isLatin && !char.IsLetter(before) ? 3 : 0;
    }

    // Accented letters stand among plain ones. The letters of other alphabets stand among their own kind.
    private int NeighborBits(char before, char letter, char after)
    {
        bool hasAsciiNeighbor = char.IsAsciiLetter(before) || char.IsAsciiLetter(after);
        if (_isLatin) return hasAsciiNeighbor ? 0 : 6;
        return hasAsciiNeighbor || letter <= LatinLast ? 10 : 0;
    }
}
