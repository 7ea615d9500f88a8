using System.Text;

namespace Labs.Grader.Classes;

/// <summary>Compares the names of people, which each system orders and spells in its own way.</summary>
/// <remarks>For example, 'Jürgen Müller' matches 'MUELLER, Juergen', and also Canvas's 'mullerjurgen'.</remarks>
internal static class PersonNames
{
    // Only so many words of a name are tried in different orders, which limits the search.
    private const int WordsMax = 8;

    // Inside a name without spaces, anything shorter than these may occur by chance: 'li' is the start or the end of many names.
    private const int JoinedWordLettersMin = 4;
    private const int JoinedNameLettersMin = 7;

    // The first character after Unicode's main blocks of Latin letters.
    private const char AfterLatin = '\u0250';

    // Each group is a plain letter, followed by its forms with accents. Without ICU, .NET can't take them apart.
    private const string Accented =
        "aàáâãäåāăąạảấầẩẫậắằẳẵặǎ cçćĉċč dďđð eèéêëēĕėęěẹẻẽếềểễệ gĝğġģ hĥħ iìíîïĩīĭįıİỉịǐ jĵ kķ lĺļľŀł nñńņň oòóôõöøōŏőơọỏốồổỗộớờởỡợǒ "
        + "rŕŗř sśŝşšș tţťŧț uùúûüũūŭůűųưụủứừửữựǔ wŵ yýÿŷỳỵỷỹ zźżž ий её";

    private static readonly Dictionary<char, char> PlainLetters = Accented.Split(' ')
        .SelectMany(letters => letters.Skip(1), (letters, letter) => (letter, letters[0])).ToDictionary();

    /// <summary>Returns the letters of a name once for each word that it may begin with: 'anarivera' and 'riveraana' for 'Ana Rivera'. The
    /// first is the name as it is written, except that 'Rivera, Ana' is read as 'Ana Rivera'.</summary>
    public static string[] Rotations(string name)
    {
        string[] words = Names.Words(name.Split(',', '，') is [var family, var given] ? $"{given} {family}" : name);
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
        string dropped = string.Concat(name.ToLowerInvariant().Where(letter => char.IsAscii(letter) || letter >= AfterLatin));
        string[] spellings = IsName(dropped) ? [lower, spelledOut, dropped] : [lower, spelledOut];
        return [.. spellings.Select(WithoutAccents).Distinct()];
    }

    /// <summary>Compares two names by whole words, in any order, and in the spellings that agree best.</summary>
    public static Likeness Compare(string name, string otherName)
    {
        if (!IsName(name) || !IsName(otherName)) return Likeness.Unknown;
        if (name == otherName) return Likeness.Same;
        var best = Spellings(name)
            .SelectMany(_ => Spellings(otherName), (first, second) => CompareWords(Names.Words(first), Names.Words(second)))
            .Max();
        return best == Likeness.Different && IsLatin(name) != IsLatin(otherName) ? Likeness.OtherScript : best;
    }

    // U+0308 is the two dots, if they are stored after their letter.
    private static string SpellOutUmlaut(char letter) =>
        letter switch { 'ä' => "ae", 'ö' or 'ø' => "oe", 'ü' => "ue", 'å' => "aa", '\u0308' => "e", _ => $"{letter}" };

    private static string WithoutAccents(string text) =>
        string.Concat(text.Where(letter => !IsSeparateAccent(letter)).Select(letter => PlainLetters.GetValueOrDefault(letter, letter)));

    private static bool IsSeparateAccent(char letter) => letter is >= '\u0300' and <= '\u036F';

    // A number or an initial says nothing about a name. But a single letter outside ASCII, such as '王', may be one.
    private static bool IsName(string text) =>
        text.Count(char.IsLetter) > 1 || text.Any(letter => char.IsLetter(letter) && !char.IsAscii(letter));

    private static bool IsLatin(string name) => name.Any(letter => char.IsLetter(letter) && letter < AfterLatin);

    // One name may join words that the other separates, as 'Wang Xiaoming' does for 'Xiao Ming Wang'. The name with fewer words is taken to
    // be the joined one. If both have equally many, it is the one with the longer first word.
    private static Likeness CompareWords(string[] first, string[] second)
    {
        bool isSecondJoined = first.Length == second.Length ? first[0].Length < second[0].Length : second.Length < first.Length;
        var (joined, separate) = isSecondJoined ? (second, first) : (first, second);
        string[] words = [.. separate.Take(WordsMax)];

        int usedWords = CountWordsThatMakeUp(string.Join(' ', joined), words, usedMask: 0);
        if (usedWords == words.Length) return Likeness.Same;
        if (usedWords > 1) return Likeness.Within;

        bool shareWord = joined is [var withoutSpaces]
            ? HasAnyWord(withoutSpaces, words)
            : joined.Intersect(words).Any(word => word.Length > 1);
        return shareWord ? Likeness.Partly : Likeness.Different;
    }

    // Whether a name without spaces shares a word with another name.
    private static bool HasAnyWord(string joined, string[] words)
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

    // The most words that make up a text exactly, each used once; 0 if none do. No word spans a space: 'Li Nan' is not 'Lin An'.
    // Bit i of the mask is set if words[i] is used already.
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

/// <summary>The degrees to which two names agree, the worst first.</summary>
internal enum Likeness
{
    /// <summary>They share no word.</summary>
    Different,

    /// <summary>They can't be compared, like a Chinese name and its Latin form.</summary>
    OtherScript,

    /// <summary>One of them is missing.</summary>
    Unknown,

    /// <summary>They share a word, as the names of relatives do, or a name and its short form.</summary>
    Partly,

    /// <summary>One has all words of the other, and more, such as a middle name.</summary>
    Within,

    /// <summary>They have the same words.</summary>
    Same,
}
