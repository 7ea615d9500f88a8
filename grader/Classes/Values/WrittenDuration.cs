using System.Globalization;
using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>A number with an optional unit of time, as an instructor wrote it in a cell, such as <c>2</c> or <c>1,5 days</c>.</summary>
/// <remarks>The number is refused if it may be something else: <c>18.10</c> may be a date, and <c>1.30h</c> may be 90 minutes.</remarks>
/// <param name="Text">The whole text.</param>
/// <param name="Number">The number, with its decimal point or comma.</param>
/// <param name="Unit">The unit after the number; null for a plain number.</param>
internal sealed partial record WrittenDuration(string Text, string Number, TimeUnit? Unit)
{
    private const string WriteUnitOrDate = "add the unit, as in 2 days or 48h, or write a date with its year, as in 2026-10-18 23:59";

    // Four digits may be a year, or a day with its month, unless they are minutes.
    private const int CountMax = 999;

    // People grant 1.5 days, but 20.5 is rather the 20th of May.
    private const int DaysWithFractionMax = 10;

    /// <summary>The number's value.</summary>
    public decimal Count => decimal.Parse(Number.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture);

    private bool IsInQuarters => Count % 0.25m == 0;

    private string Decimals => Number.Split('.', ',') is [_, var decimals] && decimals.All(char.IsAsciiDigit) ? decimals : "";

    /// <summary>Reads a text that consists of one number and at most one known unit; returns null for any other text.</summary>
    public static WrittenDuration? Read(string text)
    {
        var match = Form().Match(Typography.Plain(text));
        string word = match.Groups["unit"].Value;
        var unit = TimeUnit.Of(word);
        bool isUnknownUnit = word.Length > 0 && unit is null;
        return match.Success && !isUnknownUnit ? new(match.Value, match.Groups["number"].Value, unit) : null;
    }

    /// <summary>Returns the duration that the text has in a column. The text's own unit comes before the heading's.</summary>
    /// <exception cref="FormatException">The text has two meanings there. The message has the text, and the fix.</exception>
    public TimeSpan Under(ExtensionHeading heading)
    {
        if (Count == 0) return TimeSpan.Zero;
        var unit = UnitUnder(heading);
        if (Count > CountMax && unit != TimeUnit.Minute) throw Unclear($"is too long for a number of {unit.Name}; {Extension.Forms}");
        if (Unit is null && MayBeDate(unit, heading)) throw Unclear($"may be a date or a number of {unit.Name}; {WriteUnitOrDate}");
        if (Unit is null && heading.IsQuestion && Count == 1) throw Unclear($"may mean 'yes' under this heading; {WriteUnitOrDate}");
        if (unit == TimeUnit.Hour && MayHaveMinutes()) throw Unclear("may be hours and minutes; write only minutes, as in 90 min");
        if (unit == TimeUnit.Hour && heading.AsksForDate && Count <= 24 && Text.EndsWith('h'))
            throw Unclear("may be a time of day, because the heading asks for a date; write a date as in 2026-10-18 23:59");
        return unit.Times(Count);
    }

    private static bool IsDayAndMonth(int one, int other) => Math.Min(one, other) is >= 1 and <= 12 && Math.Max(one, other) <= 31;

    private TimeUnit UnitUnder(ExtensionHeading heading)
    {
        if (heading.HasOtherDays && (Unit is null || Unit == TimeUnit.Day))
            throw Unclear("is under a heading that doesn't count calendar days; write the last day, as in 2026-10-18 23:59");
        if ((Unit ?? heading.Unit) is { } unit) return unit;
        string reason = heading.AsksForDate
            ? "is a number, but the heading asks for a date"
            : "has no unit, and the heading names no clear one";
        throw Unclear($"{reason}; {WriteUnitOrDate}");
    }

    // For example, 18.10 may be the 18th of October, but 1.5 is a usual number of days.
    private bool MayBeDate(TimeUnit unit, ExtensionHeading heading)
    {
        int whole = (int)Count;
        // 918 is the 18th of September in some countries.
        if (Decimals.Length == 0) return !heading.NamesUnit && IsDayAndMonth(whole / 100, whole % 100);

        bool isUsualCount = IsInQuarters && (Count < DaysWithFractionMax || unit != TimeUnit.Day);
        bool isWrittenLikeDate = Decimals.Length == 2 || (Number.Contains('.', StringComparison.Ordinal) && !heading.NamesUnit);
        return !isUsualCount && isWrittenLikeDate && IsDayAndMonth(whole, int.Parse(Decimals, CultureInfo.InvariantCulture));
    }

    // For example, 1.30 may be an hour and 30 minutes. But 1.50 and 1.25 are usual fractions, and no hour has the 80 minutes of 1.80.
    private bool MayHaveMinutes() => !IsInQuarters && Decimals is [<= '5', '0' or '5'];

    private FormatException Unclear(string problem) => new($"'{Text}' {problem}");

    // Three decimals might be thousands. A final dot belongs to an abbreviated unit; after a number, it marks a date.
    [GeneratedRegex(
        @"^\+?(?<number>[0-9]{1,4}([.,][0-9]{1,2})?|[0-9]([.,][0-9]{1,15})?E[+-]?0{0,2}[0-2])( ?(?<unit>\p{L}+)\.?)?$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Form();
}
