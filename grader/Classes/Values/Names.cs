using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Splits the names of students, groups and folders into words, to compare them without case, spaces and punctuation.</summary>
/// <remarks><see cref="PersonNames"/> builds on this to compare the names of people.</remarks>
internal static partial class Names
{
    // These two limit the number of parts of a very long name.
    private const int WordsMax = 24;
    private const int PartWordsMax = 8;

    // A number with so many digits may be a student's. The pattern of Word() has the same limit.
    private const int LongNumberDigitsMin = 5;

    // Japanese, Chinese and Korean characters, and the surrogates that encode the rare ones.
    private const string Ideographs = @"\u3040-\u30FF\u3400-\u9FFF\uAC00-\uD7AF\uD800-\uDFFF\uF900-\uFAFF";

    /// <summary>Returns the letters and digits of a text, in lowercase: 'team7' for 'Team 7'.</summary>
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

    /// <summary>Returns the words of a text as in the name of a repository: 'null-void' for 'Null &amp; Void!'.</summary>
    public static string Slug(string text) => string.Join('-', Words(text));

    /// <summary>Whether a name is that of a group rather than of a person, such as 'team_2'.</summary>
    public static bool IsOfGroup(string name) => GroupName().IsMatch(Slug(name));

    /// <summary>Lists the places of all sequences of words in a name: those of 'raft', 'raft-ana' and 'ana' in 'raft-ana'.</summary>
    public static IEnumerable<Range> PartsOf(string name)
    {
        Match[] words = [.. Word().Matches(name).Take(WordsMax)];
        return words.Index().SelectMany(
            first => words.Skip(first.Index).Take(PartWordsMax), (first, last) => first.Item.Index..(last.Index + last.Length));
    }

    /// <summary>Whether a text is a number that is too short to identify a student. It may be anything, such as the lab's.</summary>
    public static bool IsShortNumber(string text) => text.Length < LongNumberDigitsMin && text.All(char.IsAsciiDigit);

    /// <summary>Whether one name begins with all words of the other, as that of a second upload does. GitHub names a second repository
    /// 'raft-alice-1', and a browser a second download 'alice (1).zip'.</summary>
    public static bool OneExtendsOther(string name, string otherName)
    {
        string first = $"{Slug(name)}-", second = $"{Slug(otherName)}-";
        return first.StartsWith(second, StringComparison.Ordinal) || second.StartsWith(first, StringComparison.Ordinal);
    }

    /// <summary>Returns the words of a text, in lowercase.</summary>
    public static string[] Words(string text)
    {
        string narrow = Narrow(text).ToLowerInvariant();
        var words = new List<string>();
        foreach (var word in Word().EnumerateMatches(narrow)) words.Add(narrow.Substring(word.Index, word.Length));
        return [.. words];
    }

    // An accent or a vowel sign that is stored apart from its letter.
    private static bool IsMark(char letter) =>
        char.GetUnicodeCategory(letter) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    // A word is a long number, a run of ideographs, or a run of other letters and digits that ends before a long number. Names and student
    // numbers often have nothing between them: '4006835王伟-lab2' has the words '4006835', '王伟' and 'lab2'.
    [GeneratedRegex(
        "[0-9]{5,}|[" + Ideographs + @"]+|((?![0-9]{5})[\p{L}\p{M}\p{Nd}-[" + Ideographs + "]])+",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Word();

    // Finds a word for a group in a slug, as in 'raft-team-7' or 'gruppe2', but not in 'teamwork'.
    [GeneratedRegex("(^|-)(team|group|gruppe|groupe|grupo|groep|pair|equipo|équipe)s?([0-9]+|-|$)|组|組", RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex GroupName();
}
