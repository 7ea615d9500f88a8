using System.Globalization;
using System.Text.RegularExpressions;

namespace Labs.Grader.Files;

/// <summary>The words that a cell's number format shows around a number, such as the unit in <c>0 "hours"</c>.</summary>
/// <remarks>The cell stores only the number 12, but people see "12 hours". Without the unit, it would be read as 12 days.</remarks>
/// <param name="Before">The words before the number; empty if there are none.</param>
/// <param name="Digits">The format of the number itself, such as <c>0.0</c>; null if the cell shows only words.</param>
/// <param name="After">The words after the number; empty if there are none.</param>
internal sealed partial record UnitFormat(string Before, string? Digits, string After)
{
    /// <summary>Finds the words that a format shows for a number; returns null if it shows none.</summary>
    public static UnitFormat? For(double number, string format)
    {
        var tokens = SectionFor(number, format);
        int first = tokens.FindIndex(IsDigits);
        var found = first < 0
            ? new UnitFormat(WordsIn(tokens), Digits: null, After: "")
            : new UnitFormat(WordsIn(tokens[..first]), tokens[first].Value, WordsIn(tokens[(first + 1)..]));
        return found is { Before: "", After: "" } ? null : found;

        static bool IsDigits(Match token) => token.Groups["digits"].Success;
    }

    // Semicolons divide a format into sections, which are for positive numbers, negative numbers and zero. But a section can also state
    // its own condition, as in '[=1]0 "day";0 "days"'. Then the first section that fits is used.
    private static List<Match> SectionFor(double number, string format)
    {
        List<List<Match>> sections = [[]];
        foreach (Match token in Token().Matches(format))
        {
            if (token.Value == ";") sections.Add([]);
            else sections[^1].Add(token);
        }

        if (sections[0].Exists(token => token.Groups["limit"].Success))
            return sections.Find(section => section.TrueForAll(token => Allows(token, number))) ?? [];
        int index = number < 0 ? 1 : number == 0 ? 2 : 0;
        bool hasOwnSection = index < sections.Count && !sections[index].Exists(token => token.Value == "@");
        return sections[hasOwnSection ? index : 0];
    }

    private static bool Allows(Match token, double number)
    {
        if (!token.Groups["limit"].Success) return true;
        double limit = double.Parse(token.Groups["limit"].ValueSpan, CultureInfo.InvariantCulture);
        return token.Groups["relation"].Value.Contains(number < limit ? '<' : number > limit ? '>' : '=');
    }

    // Signs, brackets and the padding of accounting formats are no words.
    private static string WordsIn(List<Match> tokens)
    {
        string text = string.Concat(tokens.Select(token => token.Groups["text"].Value));
        return text.Any(letter => char.IsLetter(letter) || letter == '%') ? text : "";
    }

    // The alternatives are: quoted or escaped text, a condition, a color or a locale, padding, the number, and any other character.
    [GeneratedRegex(
        """
        "(?<text>[^"]*)" | \\(?<text>.) | \[(?<relation>[<>=]+)(?<limit>-?[0-9]+(\.[0-9]+)?)\] | \[[^\]]*\] | [_*].
        | (?<digits>General|@|[\#0?.][\#0?,.]*(E[+-][\#0]+)?%?) | (?<text>.)
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Token();
}
