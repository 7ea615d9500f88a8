using System.Globalization;
using System.Text.RegularExpressions;
using ExcelDataReader;

namespace Labs.Grader.Files;

/// <summary>Turns a workbook's cell into the text that people see in it, in a spelling that is the same in all countries.</summary>
internal static partial class WorkbookCell
{
    // Above this number, a double no longer has all digits.
    private const double WholeMax = 9_007_199_254_740_992;

    /// <summary>Returns the text of a cell in the reader's current row.</summary>
    public static string Text(IExcelDataReader reader, int column)
    {
        string format = reader.GetNumberFormatString(column) ?? "";
        return reader.GetValue(column) switch
        {
            null => reader.GetCellError(column) is { } error ? Failure(error) : "",
            bool truth => truth ? "TRUE" : "FALSE",
            DateTime time => Time(time, format),
            // The library doesn't know the built-in formats for Chinese, Japanese and Korean dates.
            double days when reader.GetNumberFormatIndex(column) is (>= 27 and <= 36) or (>= 50 and <= 58) && days is > 0 and < 1e6 =>
                Time(DateTime.FromOADate(days), ""),
            double number => WithUnit(number, format),
            int number => WithUnit(number, format),
            var other => Convert.ToString(other, CultureInfo.InvariantCulture) ?? "",
        };
    }

    // The library gives no value for a formula that has failed. It gets the same text as in a CSV file, so that it can't pass for empty.
    private static string Failure(CellError error) => error switch
    {
        CellError.NULL => "#NULL!",
        CellError.DIV0 => "#DIV/0!",
        CellError.REF => "#REF!",
        CellError.NAME => "#NAME?",
        CellError.NUM => "#NUM!",
        CellError.NA => "#N/A",
        _ => "#VALUE!",
    };

    private static string WithUnit(double number, string format) => UnitFormat.For(number, format) is var (before, digits, after)
        ? before + (digits is null ? "" : Number(number, digits)) + after
        : Number(number, format);

    private static string Time(DateTime time, string format)
    {
        // A time is stored as a fraction of a day, which is not exact.
        time = time.AddMilliseconds(500);
        bool isDay = time is { Hour: 0, Minute: 0, Second: 0 } && !format.Contains(':');
        string clock = time.Second == 0 ? "HH:mm" : "HH:mm:ss";
        return time.ToString(time.Year < 1900 ? clock : isDay ? "yyyy-MM-dd" : $"yyyy-MM-dd {clock}", CultureInfo.InvariantCulture);
    }

    private static string Number(double number, string format)
    {
        if (Math.Abs(number) > WholeMax) return number.ToString("0.0##############E+0", CultureInfo.InvariantCulture);
        if (Digits().Match(format) is { Success: true } digits)
            return number.ToString(digits.Groups["digits"].Value, CultureInfo.InvariantCulture);
        return double.IsInteger(number)
            ? ((long)number).ToString(CultureInfo.InvariantCulture)
            : number.ToString("0.###############", CultureInfo.InvariantCulture);
    }

    // Leading zeros, a fixed number of decimals, or a percentage.
    [GeneratedRegex(@"^[#,]*(?<digits>00+|0+\.0+%?|0%)$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Digits();
}
