using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Tells which parts of a lab an assignment is for, because a gradebook may have a column for each week.</summary>
/// <param name="All">The lab's parts, in order.</param>
/// <param name="Graded">The names of those that the scores are for.</param>
/// <param name="IsWhole">Whether these are all parts that have points.</param>
internal sealed partial record GradedParts(IReadOnlyList<LabPart> All, IReadOnlyList<string> Graded, bool IsWhole)
{
    /// <summary>The parts of a lab about which nothing is known.</summary>
    public static readonly GradedParts Unknown = new([], [], IsWhole: true);

    private static readonly string[] PartWords = ["part", "parts", "pt", "teil", "partie", "parte", "deel"];
    private static readonly string[] WeekWords = ["week", "wk", "woche", "semaine", "semana"];
    private static readonly string[] GroupWords = ["section", "sec", "group", "gruppe", "class", "track", "team", "term", "semester"];
    private static readonly string[] RangeWords = ["-", "–", "to"];
    private static readonly string[] Numerals = ["i", "ii", "iii", "iv", "v", "vi", "vii", "viii"];

    private int FirstGraded => All.TakeWhile(part => !Graded.Contains(part.Name)).Count();

    /// <summary>Finds the parts for which some scenarios of a suite give points.</summary>
    public static GradedParts Of(Suite suite, IReadOnlyList<Scenario> scenarios)
    {
        string[] graded = [.. scenarios.Where(one => one.Points > 0).Select(one => one.Part).DefaultIfEmpty(scenarios[0].Part).Distinct()];
        return new(suite.Lab.Parts, graded, IsWhole: suite.Scenarios.All(one => one.Points == 0 || graded.Contains(one.Part)));
    }

    /// <summary>Whether an assignment's name has the letters of exactly the graded parts.</summary>
    public bool AreNamedBy(string name, string lab) => Graded.Count > 0 && Lettered(Tokens(name, lab)).ToHashSet().SetEquals(Graded);

    /// <summary>Whether an assignment seems to be for other parts. One for the last graded part may include those before it.</summary>
    public bool AreNotMeantBy(string name, string lab)
    {
        string[] tokens = Tokens(name, lab);
        string[] named = [.. Lettered(tokens)];
        // One assignment for several parts shows that the letter of 'Project 2A' counts assignments.
        bool mayCountAssignments = Graded.Count > 1 && AnnouncedIn(name, lab).Length == 0 && HasNumberWithLetter(tokens);
        if (named.Length == 0 && !IsWhole)
        {
            named = [.. Titled(name).Union(Numbered(tokens))];
            mayCountAssignments = !Titled(name).Any();
        }

        if (mayCountAssignments && named is [var only] && MayBeAssignment(IndexOf(only))) return false;
        string? last = All.LastOrDefault(part => Graded.Contains(part.Name))?.Name;
        bool hasOthers = !IsWhole && named.Except(Graded).Any();
        return named.Length > 0 && (hasOthers || !named.Contains(last));
    }

    /// <summary>Returns the parts in a heading such as 'Extension (LAB B)'; none if a letter may mean something else.</summary>
    public string[] AnnouncedIn(string heading, string lab)
    {
        string[] tokens = Tokens(heading, lab);
        bool isAnnounced = tokens.Zip(tokens.Skip(1)).Any(pair => PartWords.Contains(pair.First) && IndexOf(pair.Second) >= 0);
        return isAnnounced ? [.. Lettered(tokens)] : [];
    }

    /// <summary>Whether a word of a heading only names the graded parts.</summary>
    public bool IsWordForThem(string word) => PartWords.Contains(word) || Graded.Contains(word, StringComparer.OrdinalIgnoreCase);

    // The lab's name announces a part just as the word 'part' does.
    private string[] Tokens(string name, string lab)
    {
        string spellings = string.Join("[ _-]?", Names.Letters(lab).Select(letter => $"{letter}"));
        string text = Regex.Replace(
            Names.Narrow(name), $"(?i:{spellings}|parts?)(?![a-z])", " part ", RegexOptions.CultureInvariant, TimeSpan.FromMinutes(1));
        return [.. Token().Matches(text).SelectMany(token => Split(token.Value)).Select(token => token.ToLowerInvariant())];

        // 'AB' stands for two parts.
        IEnumerable<string> Split(string token) => string.Concat(All.Select(part => part.Name)).Contains(token, StringComparison.Ordinal)
            ? token.Select(letter => $"{letter}")
            : [token];
    }

    private IEnumerable<string> Lettered(string[] tokens)
    {
        int[] places = [.. Enumerable.Range(0, tokens.Length).Where(place => IsPart(tokens, place))];
        // A course that grades whole labs has letters for other reasons, as in 'Lab 2A'.
        if (IsWhole && !places.Any(place => PartWords.Contains(tokens.ElementAtOrDefault(place - 1)))) yield break;
        foreach (int place in places)
        {
            yield return All[IndexOf(tokens[place])].Name;
            if (!places.Contains(place + 2) || !RangeWords.Contains(tokens[place + 1])) continue;
            foreach (var part in All.Take(IndexOf(tokens[place + 2])).Skip(IndexOf(tokens[place]))) yield return part.Name;
        }
    }

    private bool IsPart(string[] tokens, int place)
    {
        string before = tokens.ElementAtOrDefault(place - 1) ?? "";
        string after = tokens.ElementAtOrDefault(place + 1) ?? "";
        bool followsNumber = before.Any(char.IsAsciiDigit);
        bool endsCourseCode = followsNumber && before.Length > 2;
        bool isAnnounced = followsNumber || PartWords.Contains(before);
        bool isArticle = tokens[place] == "a" && !isAnnounced && after.Count(char.IsLetter) > 1 && after is not ("and" or "to");
        return IndexOf(tokens[place]) >= 0 && !GroupWords.Contains(before) && !endsCourseCode && !isArticle;
    }

    private bool HasNumberWithLetter(string[] tokens) =>
        tokens.Zip(tokens.Skip(1)).Any(pair => pair.First.All(char.IsAsciiDigit) && IndexOf(pair.Second) >= 0);

    // A lab's first assignment begins with its first part, and each one has at least one part.
    private bool MayBeAssignment(int index) => index == 0 ? FirstGraded == 0 : index <= FirstGraded;

    private IEnumerable<string> Titled(string name) => All
        .Where(part => $"-{Names.Slug(name)}-".Contains($"-{Names.Slug(part.Title)}-", StringComparison.Ordinal)).Select(part => part.Name);

    // Without a letter, a part may have its number. Weeks may be counted from the term's start, so only an early one tells.
    private IEnumerable<string> Numbered(string[] tokens)
    {
        foreach (var (index, part) in All.Index())
        {
            var beforeNumber = tokens.Zip(tokens.Skip(1))
                .Where(pair => pair.Second.TrimStart('0') == $"{index + 1}" || pair.Second == Numerals.ElementAtOrDefault(index));
            if (beforeNumber.Any(pair => PartWords.Contains(pair.First) || (index < FirstGraded && WeekWords.Contains(pair.First))))
                yield return part.Name;
        }
    }

    private int IndexOf(string token) => All.ToList().FindIndex(part => part.Name.Equals(token, StringComparison.OrdinalIgnoreCase));

    // An underscore, and a hyphen right after 'part', only separate words.
    [GeneratedRegex(@"[\p{Lu}\p{Ll}]+#?|[0-9]+|(?<!part )-|[^\s_-]", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Token();
}
