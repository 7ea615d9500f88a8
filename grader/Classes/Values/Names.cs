using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Compares the names of students, groups and folders without case, spaces and punctuation.</summary>
internal static partial class Names
{
    private const int WordsMax = 24;
    private const int PartWordsMax = 8;
    private const int NumberDigitsMin = 5;
    private const string Ideographs = @"\u3040-\u30FF\u3400-\u9FFF\uAC00-\uD7AF\uD800-\uDFFF\uF900-\uFAFF";

    // Each letter with an accent, and the letter without it. Without ICU, .NET can't take them apart.
    private const string Accented =
        "aàáâãäåāăąạảấầẩẫậắằẳẵặǎ cçćĉċč dďđð eèéêëēĕėęěẹẻẽếềểễệ gĝğġģ hĥħ iìíîïĩīĭįıİỉịǐ jĵ kķ lĺļľŀł nñńņň oòóôõöøōŏőơọỏốồổỗộớờởỡợǒ "
        + "rŕŗř sśŝşšș tţťŧț uùúûüũūŭůűųưụủứừửữựǔ wŵ yýÿŷỳỵỷỹ zźżž ий её";

    private static readonly Dictionary<char, char> Bases = Accented.Split(' ')
        .SelectMany(letters => letters.Skip(1), (letters, letter) => (letter, letters[0])).ToDictionary();

    /// <summary>Returns the letters and digits of a text, in lowercase.</summary>
    public static string Letters(string text)
    {
        var letters = new StringBuilder(text.Length);
        foreach (char letter in Narrow(text))
            if (char.IsLetterOrDigit(letter) || char.IsSurrogate(letter) || IsMark(letter)) letters.Append(letter);
        return letters.ToString().ToLowerInvariant();
    }

    /// <summary>Replaces the wide forms of ASCII characters, which Chinese and Japanese keyboards can type.</summary>
    public static string Narrow(string text) => !text.AsSpan().ContainsAnyInRange('！', '～')
        ? text
        : string.Concat(text.Select(letter => letter is >= '！' and <= '～' ? (char)(letter - '！' + '!') : letter));

    /// <summary>Returns the words of a text in lowercase, with hyphens between them, as in the name of a repository.</summary>
    public static string Slug(string text) => string.Join('-', Words(text));

    /// <summary>Returns the letters of a name in each order that begins with another word. The first has the given name first, if a
    /// comma shows which that is.</summary>
    public static string[] Orders(string name)
    {
        string[] words = Words(name.Split(',', '，') is [var family, var given] ? $"{given} {family}" : name);
        return [.. Enumerable.Range(0, Math.Min(words.Length, PartWordsMax))
            .Select(first => string.Concat(words[first..].Concat(words[..first]))).Distinct()];
    }

    /// <summary>Compares two names by whole words, in any order and without accents.</summary>
    /// <remarks>A name without spaces, as Canvas writes it, has a word if it begins or ends with it and the rest fits, too.</remarks>
    public static Likeness Compare(string one, string other)
    {
        if (!IsName(one) || !IsName(other)) return Likeness.Unknown;
        if (one == other) return Likeness.Same;
        var best = Spellings(one).SelectMany(_ => Spellings(other), (first, second) => Compare(Words(first), Words(second))).Max();
        return best == Likeness.Different && IsLatin(one) != IsLatin(other) ? Likeness.OtherScript : best;
    }

    /// <summary>Returns a name without accents, and with its umlauts also as 'ae', 'oe' and 'ue'.</summary>
    /// <remarks>Some systems drop letters with accents from the names of files, so that is a spelling, too.</remarks>
    public static string[] Spellings(string name)
    {
        if (Ascii.IsValid(name)) return [name];
        string lower = name.ToLowerInvariant().Replace("ß", "ss", StringComparison.Ordinal).Replace("æ", "ae", StringComparison.Ordinal);
        string spelled = string.Concat(lower.Select(letter =>
            letter switch { 'ä' => "ae", 'ö' or 'ø' => "oe", 'ü' => "ue", 'å' => "aa", '\u0308' => "e", _ => $"{letter}" }));
        string dropped = string.Concat(name.ToLowerInvariant().Where(letter => letter is < '\u0080' or >= '\u0250'));
        return [.. new[] { lower, spelled, IsName(dropped) ? dropped : lower }
            .Select(text => string.Concat(text.Where(letter => letter is not (>= '\u0300' and <= '\u036F'))
            .Select(letter => Bases.GetValueOrDefault(letter, letter)))).Distinct()];
    }

    /// <summary>Whether a name is that of a group rather than of a person, such as 'team_2'.</summary>
    public static bool IsOfGroup(string name) => GroupName().IsMatch(Slug(name));

    /// <summary>Lists the places of all sequences of words in a name.</summary>
    public static IEnumerable<Range> PartsOf(string name)
    {
        Match[] words = [.. Word().Matches(name).Take(WordsMax)];
        return words.Index().SelectMany(
            first => words.Skip(first.Index).Take(PartWordsMax), (first, last) => first.Item.Index..(last.Index + last.Length));
    }

    /// <summary>Whether a part of a name can identify a student. A short number may be anything, such as the lab's.</summary>
    public static bool IsTelling(string part) => part.Length >= NumberDigitsMin || !part.All(char.IsAsciiDigit);

    /// <summary>Returns the words of a text, in lowercase.</summary>
    public static string[] Words(string text)
    {
        string narrow = Narrow(text).ToLowerInvariant();
        var words = new List<string>();
        foreach (var word in Word().EnumerateMatches(narrow)) words.Add(narrow.Substring(word.Index, word.Length));
        return [.. words];
    }

    // A number or an initial says nothing about a name.
    private static bool IsName(string text) => text.Sum(letter => char.IsAsciiLetter(letter) ? 1 : char.IsLetter(letter) ? 2 : 0) > 1;

    private static bool IsLatin(string name) => name.Any(letter => char.IsLetter(letter) && letter < '\u0250');

    private static Likeness Compare(string[] one, string[] other)
    {
        if (one.Length > other.Length || (one.Length == other.Length && one[0].Length < other[0].Length)) (one, other) = (other, one);
        other = [.. other.Take(PartWordsMax)];
        int used = WordsIn(string.Join(' ', one), other, used: 0);
        if (used == other.Length) return Likeness.Same;
        if (used > 1) return Likeness.Within;
        if (one is not [var joined]) return one.Intersect(other).Any(word => word.Length > 1) ? Likeness.Partly : Likeness.Different;
        // 'riveraanamaria' has a middle name that 'Ana Rivera' lacks. But 'li' is the start or the end of many names.
        if (other.Length > 1
            && Orders(string.Join(' ', other)).Any(order => order.Length > 6 && joined.StartsWith(order, StringComparison.Ordinal)))
            return Likeness.Partly;
        return other.Any(word => word == joined || (other.Length > 1 && word.Length > 3
            && (joined.StartsWith(word, StringComparison.Ordinal) || joined.EndsWith(word, StringComparison.Ordinal))))
            ? Likeness.Partly
            : Likeness.Different;
    }

    // The most words that make up a text exactly, each used once; 0 if none do. No word spans a space: 'Li Nan' is not 'Lin An'.
    private static int WordsIn(ReadOnlySpan<char> text, string[] words, int used)
    {
        if (text.IsEmpty) return int.PopCount(used);
        int most = 0;
        for (int i = 0; i < words.Length && most < words.Length; i++)
        {
            if ((used & (1 << i)) == 0 && text.StartsWith(words[i]))
                most = Math.Max(most, WordsIn(text[words[i].Length..].TrimStart(' '), words, used | (1 << i)));
        }

        return most;
    }

    private static bool IsMark(char letter) =>
        char.GetUnicodeCategory(letter) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    // Chinese names and student numbers often have nothing between them.
    [GeneratedRegex(
        "[0-9]{5,}|[" + Ideographs + @"]+|((?![0-9]{5})[\p{L}\p{M}\p{Nd}-[" + Ideographs + "]])+",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Word();

    [GeneratedRegex("(^|-)(team|group|gruppe|groupe|grupo|groep|pair|equipo|équipe)s?([0-9]+|-|$)|组|組", RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex GroupName();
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
