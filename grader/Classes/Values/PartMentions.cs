using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The parts of a lab that a column's name mentions: by letter, by title, or by number.</summary>
/// <remarks>For example, 'Raft A', 'Raft: Leader election' and 'Raft part 1' all mention part A of the lab 'raft'.
/// <see cref="GradedParts"/> decides which mentions to believe.</remarks>
internal sealed partial class PartMentions
{
    // An assignment's number has at most this many digits. A longer one is a course's code, as in 'CS101A'.
    private const int AssignmentDigitsMax = 2;

    // A word begins where no Latin letter precedes it, or at a capital as in 'MyLock' and 'KVLock'. So 'clock' doesn't contain 'lock'.
    private const string WordStart = "(?:(?<![A-Za-z])|(?<=[a-z])(?=[A-Z])|(?=[A-Z][a-z]))";

    private static readonly string[] PartWords = ["part", "parts", "pt", "teil", "partie", "parte", "deel"];
    private static readonly string[] WeekWords = ["week", "wk", "woche", "semaine", "semana"];
    private static readonly string[] GroupWords = ["section", "sec", "group", "gruppe", "class", "track", "team", "term", "semester"];
    private static readonly string[] RangeWords = ["-", "–", "to"];
    private static readonly string[] Numerals = ["i", "ii", "iii", "iv", "v", "vi", "vii", "viii"];

    private readonly string _name;
    private readonly List<LabPart> _parts;

    // The name's words, numbers and signs, in lowercase. The lab's name counts as the word 'part', so 'Lab 3: Raft AB' has the tokens
    // lab, 3, :, part, a and b.
    private readonly string[] _tokens;

    public PartMentions(string name, string lab, IEnumerable<LabPart> parts)
    {
        _name = name;
        _parts = [.. parts];
        var tokens = Token().Matches(WithLabAsPartWord(name, lab)).SelectMany(token => SplitIntoPartLetters(token.Value));
        _tokens = [.. tokens.Select(token => token.ToLowerInvariant())];
    }

    /// <summary>Whether a part's letter follows the word 'part' or the lab's name, as in 'Raft B'.</summary>
    public bool HasLetterBehindPartWord => Neighbors.Any(pair => IsPartWord(pair.First) && IsPartLetter(pair.Second));

    /// <summary>Whether a part's letter follows a number, as in 'Project 2A'.</summary>
    public bool HasLetterBehindNumber => Neighbors.Any(pair => pair.First.All(char.IsAsciiDigit) && IsPartLetter(pair.Second));

    private IEnumerable<(string First, string Second)> Neighbors => _tokens.Zip(_tokens.Skip(1));

    /// <summary>Whether a word in lowercase means 'part' in some language.</summary>
    public static bool IsPartWord(string word) => PartWords.Contains(word);

    /// <summary>Lists the parts whose letters the name has, also within a range such as 'A-C'. A part may be listed twice.</summary>
    public string[] ByLetter()
    {
        int[] positions = [.. Enumerable.Range(0, _tokens.Length).Where(StandsForPart)];
        List<LabPart> mentioned = [];
        foreach (int position in positions)
        {
            int first = IndexOfPart(_tokens[position]);
            mentioned.Add(_parts[first]);
            bool beginsRange = positions.Contains(position + 2) && RangeWords.Contains(_tokens[position + 1]);
            if (beginsRange) mentioned.AddRange(_parts.Take(IndexOfPart(_tokens[position + 2])).Skip(first));
        }

        return [.. mentioned.Select(part => part.Name)];
    }

    /// <summary>Lists the parts whose titles the name has, as whole words.</summary>
    public string[] ByTitle()
    {
        string words = $"-{Names.Slug(_name)}-";
        return [.. _parts.Where(part => words.Contains($"-{Names.Slug(part.Title)}-", StringComparison.Ordinal)).Select(part => part.Name)];
    }

    /// <summary>Lists the parts whose numbers the name has, as in 'part 2', 'Raft II' or 'week 2'.</summary>
    /// <param name="lastWeek">The last week whose number is taken for that of a part.</param>
    public string[] ByNumber(int lastWeek) =>
    [
        .. from part in _parts.Index()
           let number = part.Index + 1
           where HasNumberBehind(PartWords, number) || (number <= lastWeek && HasNumberBehind(WeekWords, number))
           select part.Item.Name,
    ];

    // The lab's name may have a separator between any two letters, as 'key-value' has for 'keyvalue'.
    private static string WithLabAsPartWord(string name, string lab)
    {
        string spellings = string.Join("[ _-]?", Names.Letters(lab).Select(letter => $"{letter}"));
        string labOrPart = $"(?:{WordStart}(?i:{spellings})|(?i:parts?))(?![a-z])";
        return Regex.Replace(Names.Narrow(name), labOrPart, " part ", RegexOptions.CultureInvariant, TimeSpan.FromMinutes(1));
    }

    // 'AB' stands for two parts.
    private IEnumerable<string> SplitIntoPartLetters(string token)
    {
        string allLetters = string.Concat(_parts.Select(part => part.Name));
        return allLetters.Contains(token, StringComparison.Ordinal) ? token.Select(letter => $"{letter}") : [token];
    }

    // A part's letter stands for that part, except as in 'section A', 'CS101A' or 'a consensus library'.
    private bool StandsForPart(int position)
    {
        string token = _tokens[position];
        string before = _tokens.ElementAtOrDefault(position - 1) ?? "";
        string after = _tokens.ElementAtOrDefault(position + 1) ?? "";
        if (!IsPartLetter(token) || GroupWords.Contains(before)) return false;
        if (before.Any(char.IsAsciiDigit)) return before.Length <= AssignmentDigitsMax;
        if (IsPartWord(before)) return true;

        bool isArticle = token == "a" && after.Count(char.IsLetter) > 1 && after is not ("and" or "to");
        return !isArticle;
    }

    private bool HasNumberBehind(string[] words, int number) => Neighbors
        .Where(pair => words.Contains(pair.First))
        .Any(pair => pair.Second.TrimStart('0') == $"{number}" || pair.Second == Numerals.ElementAtOrDefault(number - 1));

    private bool IsPartLetter(string token) => IndexOfPart(token) >= 0;

    private int IndexOfPart(string token) => _parts.FindIndex(part => part.Name.Equals(token, StringComparison.OrdinalIgnoreCase));

    // A word such as 'Lab' or 'C#', a number, or a sign. An underscore, and a hyphen right after 'part', only separate words.
    [GeneratedRegex(@"[\p{Lu}\p{Ll}]+#?|[0-9]+|(?<!part )-|[^\s_-]", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Token();
}
