using System.Globalization;
using System.Text.RegularExpressions;
using ExcelDataReader;

namespace Labs.Grader.Files;

/// <summary>Converts a workbook's cell to text, so that the rest of the grader can treat it like a cell of a CSV file.</summary>
/// <remarks>Excel stores a raw value and a display format. The text keeps the parts of the format that carry meaning, such as leading
/// zeros, percentages and units. But it never depends on a locale: dates are written as yyyy-MM-dd, and numbers with a decimal
/// point.</remarks>
internal static partial class WorkbookCell
{
    // 2^53. Above this, a double can't represent every integer, so its last digits can't be trusted.
    private const double ExactIntegerMax = 9_007_199_254_740_992;

    /// <summary>Returns the text of a cell in the reader's current row.</summary>
    public static string Text(IExcelDataReader reader, int column)
    {
        string format = reader.GetNumberFormatString(column) ?? "";
        return reader.GetValue(column) switch
        {
            null => reader.GetCellError(column) is { } error ? ErrorText(error) : "",
            bool truth => truth ? "TRUE" : "FALSE",
            DateTime time => Time(time, format),
            // This is a date in Excel's Strict format. It has no zone, so its offset is merely the machine's.
            DateTimeOffset time => Time(time.DateTime, format),
            // The library doesn't recognize Excel's built-in formats for Chinese, Japanese and Korean dates, which have these indexes. It
            // returns the raw number of days instead. The range check keeps FromOADate from throwing.
            double days when reader.GetNumberFormatIndex(column) is (>= 27 and <= 36) or (>= 50 and <= 58) && days is > 0 and < 1e6 =>
                Time(DateTime.FromOADate(days), format: ""),
            double number => WithUnit(number, format),
            int number => WithUnit(number, format),
            var other => Convert.ToString(other, CultureInfo.InvariantCulture) ?? "",
        };
    }

    // The library returns null for a formula that has failed. Use the text that a CSV export would contain, so that the cell is not
    // mistaken for an empty one.
    private static string ErrorText(CellError error) => error switch
    {
        CellError.NULL => "#NULL!",
        CellError.DIV0 => "#DIV/0!",
        CellError.REF => "#REF!",
        CellError.NAME => "#NAME?",
        CellError.NUM => "#NUM!",
        CellError.NA => "#N/A",
        CellError.GETTING_DATA => Table.Uncalculated,
        _ => "#VALUE!",
    };

    // UnitFormat splits a format such as '0.0 "hours"' into the words before the number, the number's own format, and the words after
    // it. It returns null if there are no words. If the format shows only words, "digits" is null.
    private static string WithUnit(double number, string format) => UnitFormat.For(number, format) is var (before, digits, after)
        ? before + (digits is null ? "" : Number(number, digits)) + after
        : Number(number, format);

    private static string Time(DateTime time, string format)
    {
        // Excel stores a time as an inexact fraction of a day. Adding half a second rounds it, because the formats below truncate.
        time = time.AddMilliseconds(500);
        bool isDateOnly = time is { Hour: 0, Minute: 0, Second: 0 } && !format.Contains(':');
        string clock = time.Second == 0 ? "HH:mm" : "HH:mm:ss";
        // Excel's calendar begins in 1900. A time of day without a date arrives with a date just before that.
        return time.ToString(time.Year < 1900 ? clock : isDateOnly ? "yyyy-MM-dd" : $"yyyy-MM-dd {clock}", CultureInfo.InvariantCulture);
    }

    private static string Number(double number, string format)
    {
        if (Math.Abs(number) > ExactIntegerMax) return number.ToString("0.0##############E+0", CultureInfo.InvariantCulture);
        if (PreservedFormat().Match(format) is { Success: true } digits)
            return number.ToString(digits.Groups["digits"].Value, CultureInfo.InvariantCulture);
        return double.IsInteger(number)
            ? ((long)number).ToString(CultureInfo.InvariantCulture)
            : number.ToString("0.###############", CultureInfo.InvariantCulture);
    }

    // Matches the Excel formats that are kept, and that .NET understands too: leading zeros (00000), a fixed number of decimals (0.00), and
    // percentages (0% or 0.0%). The prefix for thousands separators, as in #,##0.00, is dropped. Any other format is ignored.
    [GeneratedRegex(@"^[#,]*(?<digits>00+|0+\.0+%?|0%)$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex PreservedFormat();
}
