using System.Globalization;
using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Parses and formats points, which have at most two decimals.</summary>
internal static partial class PointsText
{
    /// <summary>Parses a number with a decimal point or a decimal comma.</summary>
    /// <returns>The number; null if the text is not one, or is ambiguous, as <c>1,000</c> is.</returns>
    public static decimal? Read(string text)
    {
        string plain = Typography.Plain(text);
        if (Exponent().IsMatch(plain))
            return Round(decimal.Parse(plain.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture));
        var match = Form().Match(plain);
        if (!match.Success) return null;
        string whole = string.Concat(match.Groups["whole"].Value.Where(char.IsAsciiDigit));
        return decimal.Parse($"{match.Groups["sign"].Value}{whole}.{match.Groups["part"].Value}0", CultureInfo.InvariantCulture);
    }

    /// <summary>Formats a number with a decimal point, and without zeros after it.</summary>
    public static string Write(decimal points) => points.ToString("0.##", CultureInfo.InvariantCulture);

    /// <summary>Rounds to two decimals.</summary>
    public static decimal Round(decimal points) => Math.Round(points, 2, MidpointRounding.AwayFromZero);

    [GeneratedRegex("^[+-]?[0-9]([.,][0-9]{1,15})?[Ee][+-]?0{0,2}[0-5]$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Exponent();

    // Exactly three digits after the only mark may be thousands or thousandths. One mark can't separate both thousands and decimals.
    [GeneratedRegex(
        "^(?<sign>[+-]?) ?((?<whole>[0-9]{1,9})([.,](?<part>[0-9]{1,2})(00{2,3})?)?"
        + @"|(?<whole>[0-9]{1,3}((?<mark>[., '])[0-9]{3}){1,2})(?!\k<mark>)[.,](?<part>[0-9]{1,2}))$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Form();
}
