using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Cleans the cells of a roster of what platforms, spreadsheets and web pages have added.</summary>
internal static partial class RosterCell
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;

    /// <summary>Returns a cell's text with single spaces; empty for a placeholder such as a dash or 'N/A'.</summary>
    public static string Text(string cell)
    {
        // Persian names and text from web pages contain characters without a width, which file names may lack.
        string visible = string.Concat(cell.Where(letter => char.GetUnicodeCategory(letter) != UnicodeCategory.Format));
        string text = string.Join(' ', visible.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries));
        return text is "-" or "–" or "—" or "--" or "/" or "?" or "N/A" or "#N/A" or "n/a" or "NULL" ? "" : PlainText.Line(text);
    }

    /// <summary>Returns the id in a cell, such as 007 for <c>="007"</c>; empty if no letter or digit is left.</summary>
    public static string Id(string cell)
    {
        string id = Wrapping().Replace(WithoutNumberFormat(Names.Narrow(Text(cell))), "");
        return id.Any(char.IsLetterOrDigit) ? id : "";
    }

    /// <summary>Whether a spreadsheet has rounded an id, as in 1.23E+08, or has replaced it by an error, as in #REF!.</summary>
    public static bool IsDamagedId(string cell) => Damaged().IsMatch(WithoutNumberFormat(cell.Trim()));

    /// <summary>Whether a text has a year, as in '15 October 2026' or '15.10.26'.</summary>
    public static bool HasYear(string text) => Year().IsMatch(text);

    /// <summary>Whether a text has a time of day, as in '9:30' or '21h30'.</summary>
    public static bool HasTimeOfDay(string text) => TimeOfDay().IsMatch(text);

    // Both '1,234,567' and '1.234567E+06' become 1234567. But '1.23E+06' stays as it is, because it has lost digits.
    private static string WithoutNumberFormat(string id)
    {
        bool mayBeLargeNumber = id is [>= '1' and <= '9', _, _, _, ..];
        if (!mayBeLargeNumber || FormattedNumber().Match(id) is not { Success: true, Groups: var parts }) return id;

        string digits = string.Concat(parts["digits"].Value.Where(char.IsAsciiDigit));
        if (!parts["power"].Success) return digits;

        int length = int.Parse(parts["power"].Value, CultureInfo.InvariantCulture) + 1;
        bool isWholeAndComplete = digits.Length >= length && !digits.AsSpan(length).ContainsAnyExcept('0');
        return isWholeAndComplete ? digits[..length] : id;
    }

    [GeneratedRegex(
        @"^#?[0-9]([.,][0-9]+)?E\+[0-9]+$|^###+$|^#(REF!|VALUE!|NAME\?|BEZUG!|WERT!)$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Damaged();

    // What surrounds an id. Brightspace writes #7, spreadsheets keep leading zeros as '007 or ="007", and some programs write 7.0.
    // A login may be written as @ana, and an address as mailto:ana@example.edu. A spreadsheet's #N/A is no id at all.
    [GeneratedRegex("""^(#N/A$|#|'|="|@|mailto:)|"$|(?<=^[0-9]+)[.,]00?$""", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Wrapping();

    // A number with separators of thousands, or with an exponent.
    [GeneratedRegex(
        @"^((?<digits>[0-9]{1,3}([,. '’][0-9]{3})+)([.,]00?)?|(?<digits>[0-9]([.,][0-9]+)?)E\+?(?<power>[0-9]{1,2}))$",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex FormattedNumber();

    [GeneratedRegex("(?<![0-9])20[0-9]{2}(?![0-9])|[0-9][./][0-9]{1,2}[./][0-9]{2}", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Year();

    [GeneratedRegex("[0-9][:h][0-9]{2}", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TimeOfDay();
}
