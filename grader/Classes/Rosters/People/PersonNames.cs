using System.Text;

namespace Labs.Grader.Classes;

/// <summary>Compares people's names across systems that order and spell them differently, so that submissions can be matched with
/// students.</summary>
/// <remarks>For example, 'Jürgen Müller' matches 'MUELLER, Juergen', and also 'mullerjurgen', as the learning platform Canvas writes it in
/// file names. Each name is expanded into its spellings without accents. The comparison then tries to assemble one name from the whole
/// words of the other, in any order. There is no edit distance, so a word with a typo doesn't match.</remarks>
internal static class PersonNames
{
    // Only this many words of a name are tried in different orders, because the number of orders grows very quickly. Each word also needs a
    // bit in the int mask of CountWordsThatMakeUp.
    private const int WordsMax = 8;

    // The minimum lengths at which a word, or a whole name, counts as found inside a name without spaces. Anything shorter may occur by
    // chance: 'li' is the start or the end of many names.
    private const int JoinedWordLettersMin = 4;
    private const int JoinedNameLettersMin = 7;

    // The first character after Unicode's main blocks of Latin letters.
    private const char AfterLatin = '\u0250';

    // Each space-separated group is a plain letter followed by its accented forms. The table stands in for Unicode normalization, because
    // the grader runs with invariant globalization, without the ICU library.
    private const string Accented =
        "aàáâãäåāăąạảấầẩẫậắằẳẵặǎ cçćĉċč dďđð eèéêëēĕėęěẹẻẽếềểễệ gĝğġģ hĥħ iìíîïĩīĭįıİỉịǐ jĵ kķ lĺļľŀł nñńņň oòóôõöøōŏőơọỏốồổỗộớờởỡợǒ "
        + "rŕŗř sśŝşšș tţťŧț uùúûüũūŭůűųưụủứừửữựǔ wŵ yýÿŷỳỵỷỹ zźżž ий её";

    private static readonly Dictionary<char, char> PlainLetters = Accented.Split(' ')
        .SelectMany(letters => letters.Skip(1), (letters, letter) => (letter, letters[0])).ToDictionary();

    /// <summary>Joins a name's words in lowercase without spaces, starting at each word in turn: 'anarivera' and 'riveraana' for 'Ana
    /// Rivera'.</summary>
    /// <remarks>The first result keeps the written order, except that 'Rivera, Ana' is read as 'Ana Rivera'.</remarks>
    public static string[] Rotations(string name)
    {
        string[] words = NameText.Words(name.Split(',', '，') is [var family, var given] ? $"{given} {family}" : name);
        return [.. Enumerable.Range(0, Math.Min(words.Length, WordsMax))
            .Select(first => string.Concat(words[first..].Concat(words[..first]))).Distinct()];
    }

    /// <summary>Returns the ways to write a name without accents: 'muller', 'mueller' and 'mller' for 'Müller'. The last is there because
    /// some systems drop such letters from the names of files. A name in ASCII is returned as it is.</summary>
    public static string[] Spellings(string name)
    {
        if (Ascii.IsValid(name)) return [name];
        string lower = name.ToLowerInvariant().Replace("ß", "ss", StringComparison.Ordinal).Replace("æ", "ae", StringComparison.Ordinal);
        string spelledOut = string.Concat(lower.Select(SpellOutUmlaut));
        // Drop the accented letters of the main Latin blocks, but keep later characters, such as the letters of other scripts.
        string dropped = string.Concat(name.ToLowerInvariant().Where(letter => char.IsAscii(letter) || letter >= AfterLatin));
        string[] spellings = IsName(dropped) ? [lower, spelledOut, dropped] : [lower, spelledOut];
        return [.. spellings.Select(WithoutAccents).Distinct()];
    }

    /// <summary>Compares two names by whole words, in any order. Every pair of spellings is tried, and the best result is
    /// returned.</summary>
    public static NameSimilarity Compare(string name, string otherName)
    {
        if (!IsName(name) || !IsName(otherName)) return NameSimilarity.Unknown;
        if (name == otherName) return NameSimilarity.Same;
        var best = Spellings(name)
            .SelectMany(_ => Spellings(otherName), (first, second) => CompareWords(NameText.Words(first), NameText.Words(second)))
            .Max();
        return best == NameSimilarity.Different && IsLatin(name) != IsLatin(otherName) ? NameSimilarity.OtherScript : best;
    }

    // U+0308 is the combining diaeresis: decomposed text stores 'ü' as 'u' followed by this character.
    private static string SpellOutUmlaut(char letter) =>
        letter switch { 'ä' => "ae", 'ö' or 'ø' => "oe", 'ü' => "ue", 'å' => "aa", '\u0308' => "e", _ => $"{letter}" };

    private static string WithoutAccents(string text) =>
        string.Concat(text.Where(letter => !IsCombiningAccent(letter)).Select(letter => PlainLetters.GetValueOrDefault(letter, letter)));

    private static bool IsCombiningAccent(char letter) => letter is >= '\u0300' and <= '\u036F';

    // A number or an initial says nothing about a name. But a single letter outside ASCII, such as '王', may be one.
    private static bool IsName(string text) =>
        text.Count(char.IsLetter) > 1 || text.Any(letter => char.IsLetter(letter) && !char.IsAscii(letter));

    private static bool IsLatin(string name) => name.Any(letter => char.IsLetter(letter) && letter < AfterLatin);

    // One name may join words that the other separates, as 'Wang Xiaoming' does for 'Xiao Ming Wang'. So this tries to assemble the
    // 'joined' name from the words of the 'separate' name. The joined name is taken to be the one with fewer words or, if both have equally
    // many, the one with the longer first word.
    private static NameSimilarity CompareWords(string[] first, string[] second)
    {
        bool isSecondJoined = first.Length == second.Length ? first[0].Length < second[0].Length : second.Length < first.Length;
        var (joined, separate) = isSecondJoined ? (second, first) : (first, second);
        string[] words = [.. separate.Take(WordsMax)];

        // If the joined name needs all the words, the names are the same. If words are left over, such as a middle name, at least two must
        // have been used, because one shared word proves little.
        int usedWords = CountWordsThatMakeUp(string.Join(' ', joined), words, usedMask: 0);
        if (usedWords == words.Length) return NameSimilarity.Same;
        if (usedWords > 1) return NameSimilarity.Within;

        bool shareWord = joined is [var withoutSpaces]
            ? JoinedNameSharesWord(withoutSpaces, words)
            : joined.Intersect(words).Any(word => word.Length > 1);
        return shareWord ? NameSimilarity.Partly : NameSimilarity.Different;
    }

    // Whether a name that is written as a single word has something in common with the words of another name.
    private static bool JoinedNameSharesWord(string joined, string[] words)
    {
        if (words.Contains(joined)) return true;
        if (words.Length < 2) return false;

        // 'riveracarlos' begins with a word of 'Ana Rivera'.
        bool hasWordAtEdge = words.Any(word => word.Length >= JoinedWordLettersMin
            && (joined.StartsWith(word, StringComparison.Ordinal) || joined.EndsWith(word, StringComparison.Ordinal)));

        // 'kimminjunpaul' begins with all of 'Min Jun Kim', whose words are too short for the rule above.
        return hasWordAtEdge || Rotations(string.Join(' ', words))
            .Any(name => name.Length >= JoinedNameLettersMin && joined.StartsWith(name, StringComparison.Ordinal));
    }

    // Backtracks to assemble the whole text from the given words, in any order and using each at most once. Returns the largest number of
    // words that do so, or 0 if it is impossible. A word can't span a space in the text, so 'Li Nan' is not 'Lin An'. Bit i of usedMask is
    // set if words[i] has been used.
    private static int CountWordsThatMakeUp(ReadOnlySpan<char> text, string[] words, int usedMask)
    {
        if (text.IsEmpty) return int.PopCount(usedMask);
        int most = 0;
        for (int i = 0; i < words.Length && most < words.Length; i++)
        {
            if ((usedMask & (1 << i)) == 0 && text.StartsWith(words[i]))
                most = Math.Max(most, CountWordsThatMakeUp(text[words[i].Length..].TrimStart(' '), words, usedMask | (1 << i)));
        }

        return most;
    }
}

/// <summary>How well two names agree, from worst to best. The order matters, because values are compared and their maximum is
/// taken.</summary>
internal enum NameSimilarity
{
    /// <summary>They share no word.</summary>
    Different,

    /// <summary>They share no word, but only one of them is in Latin letters. They could be a Chinese name and its romanization.</summary>
    OtherScript,

    /// <summary>At least one of them is missing, or is only a number or an initial.</summary>
    Unknown,

    /// <summary>They share a word, as the names of relatives do, or a name and its short form.</summary>
    Partly,

    /// <summary>One name has all words of the other (at least two), and more, such as a middle name.</summary>
    Within,

    /// <summary>They have the same words.</summary>
    Same,
}
