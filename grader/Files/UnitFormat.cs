using System.Globalization;
using System.Text.RegularExpressions;

namespace Labs.Grader.Files;

/// <summary>The words that an Excel number format displays around a number, such as the unit in <c>0 "hours"</c>.</summary>
/// <remarks>Such a cell stores only the number 12, while the user sees "12 hours". If the unit were lost, a deadline extension of 12 hours
/// would be read as 12 days. So this class parses just enough of Excel's format syntax to recover the words.</remarks>
/// <param name="Before">The words before the number; empty if there are none.</param>
/// <param name="Digits">The format of the number itself, such as <c>0.0</c>; null if the cell shows only words.</param>
/// <param name="After">The words after the number; empty if there are none.</param>
internal sealed partial record UnitFormat(string Before, string? Digits, string After)
{
    /// <summary>Finds the words that a format shows for a number; returns null if it shows none.</summary>
    public static UnitFormat? For(double number, string format)
    {
        var tokens = SectionFor(number, format);
        int digitsIndex = tokens.FindIndex(IsDigits);
        var found = digitsIndex < 0
            ? new UnitFormat(WordsIn(tokens), Digits: null, After: "")
            : new UnitFormat(WordsIn(tokens[..digitsIndex]), tokens[digitsIndex].Value, WordsIn(tokens[(digitsIndex + 1)..]));
        return found is { Before: "", After: "" } ? null : found;

        static bool IsDigits(Match token) => token.Groups["digits"].Success;
    }

    // Returns the tokens of the section that applies to the number. Semicolons divide a format into sections, normally for positive
    // numbers, negative numbers and zero. Sections can also state their own conditions, as in '[=1]0 "day";0 "days"'. In that case, the
    // first section whose condition holds, or that has none, applies.
    private static List<Match> SectionFor(double number, string format)
    {
        List<List<Match>> sections = [[]];
        foreach (Match token in Token().Matches(format))
        {
            if (token.Value == ";") sections.Add([]);
            else sections[^1].Add(token);
        }

        if (sections[0].Exists(token => token.Groups["limit"].Success))
            return sections.Find(section => section.TrueForAll(token => SatisfiesCondition(token, number))) ?? [];
        int index = number < 0 ? 1 : number == 0 ? 2 : 0;
        // A section with "@" is for text cells. A number without a section of its own uses the first section.
        bool hasOwnSection = index < sections.Count && !sections[index].Exists(token => token.Value == "@");
        return sections[hasOwnSection ? index : 0];
    }

    // Evaluates a token such as "[<=5]". Any token that is not a condition counts as satisfied.
    private static bool SatisfiesCondition(Match token, double number)
    {
        if (!token.Groups["limit"].Success) return true;
        double limit = double.Parse(token.Groups["limit"].ValueSpan, CultureInfo.InvariantCulture);
        // The relation lists the outcomes that it accepts: "<=" accepts less and equal, and "<>" accepts less and greater.
        return token.Groups["relation"].Value.Contains(number < limit ? '<' : number > limit ? '>' : '=');
    }

    // Joins the literal text of the tokens. Text without a letter or a percent sign is dropped, because it is mere decoration, such as the
    // signs, parentheses and padding of accounting formats.
    private static string WordsIn(List<Match> tokens)
    {
        string text = string.Concat(tokens.Select(token => token.Groups["text"].Value));
        return text.Any(letter => char.IsLetter(letter) || letter == '%') ? text : "";
    }

    // Matches one token of a format. The alternatives are, in order:
    //   - "quoted text", or an escaped character such as \h (group "text");
    //   - a condition, such as [>=2] (groups "relation" and "limit");
    //   - other brackets, such as [Red] or a locale, and padding, such as _) or *- (no group, so they are ignored);
    //   - the placeholder for the value, such as #,##0.0 or General (group "digits");
    //   - any other character, including the semicolon between sections (group "text").
    [GeneratedRegex(
        """
        "(?<text>[^"]*)" | \\(?<text>.) | \[(?<relation>[<>=]+)(?<limit>-?[0-9]+(\.[0-9]+)?)\] | \[[^\]]*\] | [_*].
        | (?<digits>General|@|[\#0?.][\#0?,.]*(E[+-][\#0]+)?%?) | (?<text>.)
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Token();
}
