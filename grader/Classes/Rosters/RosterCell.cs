using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Normalizes the cells of a roster, by undoing what learning platforms, spreadsheets and web pages do to text and ids.</summary>
/// <remarks>Submissions are matched with students by id, and a spreadsheet may have turned the id 1234567 into '1,234,567' or
/// '1.234567E+06'. Such formatting is removed where no information was lost. An id that has lost digits must never be guessed: see
/// <see cref="IsDamagedId"/>.</remarks>
internal static partial class RosterCell
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;

    /// <summary>Returns a cell's text, trimmed and with single spaces; empty for a placeholder such as a dash or 'N/A'.</summary>
    public static string Text(string cell) => PlainText.Line(WholeText(cell));

    /// <summary>Like <see cref="Text"/>, but neither shortened nor made safe to print.</summary>
    public static string WholeText(string cell)
    {
        // Persian names and text copied from web pages contain zero-width characters, which the names of submitted files may lack.
        string visible = string.Concat(cell.Where(letter => char.GetUnicodeCategory(letter) != UnicodeCategory.Format));
        // A null separator splits at any white space.
        string text = string.Join(' ', visible.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries));
        return text is "-" or "–" or "—" or "--" or "/" or "?" or "N/A" or "#N/A" or "n/a" or "NULL" ? "" : text;
    }

    /// <summary>Returns a cell's text for a quotation, however long it is, because an extension may be anywhere in a remark.</summary>
    public static string Quotation(string cell) => PlainText.Line(WholeText(cell) is [_, ..] text ? text : cell.Trim(), most: int.MaxValue);

    /// <summary>Whether a cell says anything but 'none', which may be written as a blank, a word or a zero. A question mark counts as a
    /// value.</summary>
    public static bool HasValue(string cell) => cell.Length > 0 && (cell.Trim() == "?" || !RosterWords.IsNone(Text(cell)));

    /// <summary>Returns the id in a cell, such as 007 for <c>="007"</c>; empty if no letter or digit is left.</summary>
    public static string Id(string cell)
    {
        string id = IdDecoration().Replace(WithoutNumberFormat(NameText.ToHalfWidth(Text(cell))), "");
        return id.Any(char.IsLetterOrDigit) ? id : "";
    }

    /// <summary>Whether a spreadsheet has rounded an id, as in 1.23E+08, or has replaced it by an error, as in #REF!.</summary>
    public static bool IsDamagedId(string cell) => DamagedId().IsMatch(WithoutNumberFormat(cell.Trim()));

    /// <summary>Whether a text has a year, as in '15 October 2026' or '15.10.26'.</summary>
    public static bool HasYear(string text) => Year().IsMatch(text);

    /// <summary>Whether a text has a time of day, as in '9:30' or '21h30'.</summary>
    public static bool HasTimeOfDay(string text) => TimeOfDay().IsMatch(text);

    // Turns both '1,234,567' and '1.234567E+06' into 1234567. But '1.23E+06' is returned unchanged, because it has lost digits.
    private static string WithoutNumberFormat(string id)
    {
        bool mayBeLargeNumber = id is [>= '1' and <= '9', _, _, _, ..];
        if (!mayBeLargeNumber || FormattedNumber().Match(id) is not { Success: true, Groups: var parts }) return id;

        string digits = string.Concat(parts["digits"].Value.Where(char.IsAsciiDigit));
        if (!parts["power"].Success) return digits;

        // Scientific notation is exact only if it spells out every digit before the decimal point, and any further digits are zeros.
        int integerDigits = int.Parse(parts["power"].Value, CultureInfo.InvariantCulture) + 1;
        bool isWholeAndComplete = digits.Length >= integerDigits && !digits.AsSpan(integerDigits).ContainsAnyExcept('0');
        return isWholeAndComplete ? digits[..integerDigits] : id;
    }

    // Scientific notation, the '###' of a column that was too narrow, or a formula error in English or German.
    [GeneratedRegex(
        @"^#?[0-9]([.,][0-9]+)?E\+[0-9]+$|^###+$|^#(REF!|VALUE!|NAME\?|BEZUG!|WERT!)$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex DamagedId();

    // Matches the decoration to strip from an id:
    // - The prefix in Brightspace's #7, in the login @ana, and in mailto:ana@example.edu.
    // - The quotes with which spreadsheets protect leading zeros, as in '007 or ="007".
    // - The fraction in 7.0, and the whole of a spreadsheet's #N/A.
    [GeneratedRegex("""^(#N/A$|#|'|="|@|mailto:)|"$|(?<=^[0-9]+)[.,]00?$""", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex IdDecoration();

    // A number with thousands separators, as in '1,234,567.00', or in scientific notation, whose exponent is the group 'power'.
    [GeneratedRegex(
        @"^((?<digits>[0-9]{1,3}([,. '’][0-9]{3})+)([.,]00?)?|(?<digits>[0-9]([.,][0-9]+)?)E\+?(?<power>[0-9]{1,2}))$",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex FormattedNumber();

    // A year from 2000 to 2099 anywhere in the text, or a numeric date whose year may have only two digits.
    [GeneratedRegex("(?<![0-9])20[0-9]{2}(?![0-9])|[0-9][./][0-9]{1,2}[./][0-9]{2}", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Year();

    [GeneratedRegex("[0-9][:h][0-9]{2}", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TimeOfDay();
}
