using System.Globalization;
using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Parses and formats numbers of points, which have at most two decimals.</summary>
/// <remarks>Instructors and learning platforms write numbers in their own locale, which the grader doesn't know. So both '8.5' and '8,5'
/// are accepted, and a text whose value depends on the locale is refused.</remarks>
internal static partial class PointsText
{
    /// <summary>Parses a number with a decimal point or a decimal comma.</summary>
    /// <returns>The number; null if the text is not one, or is ambiguous, as <c>1,000</c> is.</returns>
    public static decimal? TryParse(string text)
    {
        string plain = Typography.Normalize(text);
        if (ScientificNumber().IsMatch(plain))
            return Round(decimal.Parse(plain.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture));
        var match = DecimalNumber().Match(plain);
        if (!match.Success) return null;
        string whole = string.Concat(match.Groups["whole"].Value.Where(char.IsAsciiDigit));
        // Rebuild the number in the invariant format. The final 0 keeps it from ending in a point if there are no decimals.
        return decimal.Parse($"{match.Groups["sign"].Value}{whole}.{match.Groups["part"].Value}0", CultureInfo.InvariantCulture);
    }

    /// <summary>Formats a number with a decimal point, and without trailing zeros: 8.5 or 8.</summary>
    public static string Format(decimal points) => points.ToString("0.##", CultureInfo.InvariantCulture);

    /// <summary>Rounds to two decimals. A number that lies halfway, such as 11.875, is rounded away from zero.</summary>
    /// <remarks>A division such as 1/3 is cut off after about 28 digits, so a weighted total of exactly 11.875 may arrive as 11.87499...9.
    /// Rounding to 18 decimals first removes that error.</remarks>
    public static decimal Round(decimal points) => Math.Round(Math.Round(points, 18), 2, MidpointRounding.AwayFromZero);

    // Scientific notation with a small exponent, such as '1.5E+01'.
    [GeneratedRegex("^[+-]?[0-9]([.,][0-9]{1,15})?[Ee][+-]?0{0,2}[0-5]$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex ScientificNumber();

    // The first alternative is a number without thousands separators, such as '8,5', which may be padded with zeros, as in '8.50000'. It
    // never has exactly three decimals, because '1,000' may be one or a thousand.
    // The second alternative has thousands separators, as in '1,000.50' or '1 000,5'. It needs decimals, after a different mark.
    [GeneratedRegex(
        "^(?<sign>[+-]?) ?((?<whole>[0-9]{1,9})([.,](?<part>[0-9]{1,2})(00{2,3})?)?"
        + @"|(?<whole>[0-9]{1,3}((?<mark>[., '])[0-9]{3}){1,2})(?!\k<mark>)[.,](?<part>[0-9]{1,2}))$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex DecimalNumber();
}
