using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Normalizes names and splits them into words, so that different spellings such as 'Team 7' and 'team_7' can be
/// matched.</summary>
/// <remarks>The same student, group or heading is spelled differently in a roster, a file name and the name of a repository. These helpers
/// ignore case, spaces and punctuation, but keep accents. <see cref="PersonNames"/> builds on them to compare the names of
/// people.</remarks>
internal static partial class NameText
{
    // The number of word sequences in a name grows quadratically. So WordRanges looks only at the first WordsMax words, and lists only
    // sequences of up to WordsPerRangeMax words.
    private const int WordsMax = 24;
    private const int WordsPerRangeMax = 8;

    // A number with at least this many digits may be a student number. The pattern of Word() repeats this limit, so change both together.
    private const int LongNumberDigitsMin = 5;

    // Japanese, Chinese and Korean characters, and the surrogates that encode the rare ones.
    private const string Ideographs = @"\u3040-\u30FF\u3400-\u9FFF\uAC00-\uD7AF\uD800-\uDFFF\uF900-\uFAFF";

    /// <summary>Returns the letters and digits of a text, in lowercase: 'team7' for 'Team 7'.</summary>
    public static string LettersAndDigits(string text)
    {
        var letters = new StringBuilder(text.Length);
        foreach (char letter in ToHalfWidth(text))
            if (char.IsLetterOrDigit(letter) || char.IsSurrogate(letter) || IsCombiningMark(letter)) letters.Append(letter);
        return letters.ToString().ToLowerInvariant();
    }

    /// <summary>Replaces the full-width forms of ASCII characters, which Chinese and Japanese keyboards can type: 'Ａ１' becomes
    /// 'A1'.</summary>
    public static string ToHalfWidth(string text) => !text.AsSpan().ContainsAnyInRange('！', '～')
        ? text
        : string.Concat(text.Select(letter => letter is >= '！' and <= '～' ? (char)(letter - '！' + '!') : letter));

    /// <summary>Joins the lowercase words of a text with hyphens, as in a repository's name: 'null-void' for 'Null &amp; Void!'.</summary>
    public static string Slug(string text) => string.Join('-', Words(text));

    /// <summary>Whether a name is that of a group rather than of a person, such as 'team_2'.</summary>
    public static bool IsGroupName(string name) => GroupName().IsMatch(Slug(name));

    /// <summary>Lists the ranges of the sequences of consecutive words in a name: 'raft', 'raft-ana' and 'ana' in 'raft-ana'.</summary>
    public static IEnumerable<Range> WordRanges(string name)
    {
        Match[] words = [.. Word().Matches(name).Take(WordsMax)];
        return words.Index().SelectMany(
            first => words.Skip(first.Index).Take(WordsPerRangeMax), (first, last) => first.Item.Index..(last.Index + last.Length));
    }

    /// <summary>Whether a text is a number that is too short to identify a student, and may be anything, such as a lab's number. An empty
    /// text counts, too.</summary>
    public static bool IsShortNumber(string text) => text.Length < LongNumberDigitsMin && text.All(char.IsAsciiDigit);

    /// <summary>Whether one of two names begins with all words of the other, which suggests a second upload of the same work.</summary>
    /// <remarks>GitHub names a second repository 'raft-alice-1', and a browser names a second download 'alice (1).zip'.</remarks>
    public static bool OneExtendsOther(string name, string otherName)
    {
        // The trailing hyphen makes only whole words match, so that 'anabel' doesn't extend 'ana'.
        string first = $"{Slug(name)}-", second = $"{Slug(otherName)}-";
        return first.StartsWith(second, StringComparison.Ordinal) || second.StartsWith(first, StringComparison.Ordinal);
    }

    /// <summary>Returns the words of a text, in lowercase.</summary>
    public static string[] Words(string text)
    {
        string narrow = ToHalfWidth(text).ToLowerInvariant();
        var words = new List<string>();
        foreach (var word in Word().EnumerateMatches(narrow)) words.Add(narrow.Substring(word.Index, word.Length));
        return [.. words];
    }

    // A combining character: an accent or a vowel sign that is stored separately from its letter.
    private static bool IsCombiningMark(char letter) =>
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
