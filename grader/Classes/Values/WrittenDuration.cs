using System.Globalization;
using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>A duration as an instructor typed it into a column of deadline extensions: a number with an optional unit, such as <c>2</c> or
/// <c>1,5 days</c>.</summary>
/// <remarks><see cref="Read"/> checks only the syntax. <see cref="ToTimeSpan"/> then combines the cell with its column's heading, which may
/// supply the unit. A misread extension would change a late penalty, so <see cref="ToTimeSpan"/> refuses a number that may be something
/// else: <c>18.10</c> may be a date, and <c>1.30h</c> may be 90 minutes.</remarks>
/// <param name="Text">The whole text, for error messages.</param>
/// <param name="Number">The number as written, with its decimal point or comma.</param>
/// <param name="Unit">The unit after the number; null if the cell has none.</param>
internal sealed partial record WrittenDuration(string Text, string Number, TimeUnit? Unit)
{
    private const string WriteUnitOrDate = "add the unit, as in 2 days or 48h, or write a date with its year, as in 2026-10-18 23:59";

    // A number with four digits may be a year, or a day and month such as 1018. It is accepted only as a number of minutes.
    private const int CountMax = 999;

    // Fractions of days are plausible only below this limit: people grant 1.5 days, but 20.5 is more likely the 20th of May.
    private const int DaysWithFractionMax = 10;

    /// <summary>The number's value.</summary>
    public decimal Count => decimal.Parse(Number.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture);

    private bool IsMultipleOfQuarter => Count % 0.25m == 0;

    // The digits after the decimal mark; empty if there are none, or if the number is in scientific notation.
    private string Decimals => Number.Split('.', ',') is [_, var decimals] && decimals.All(char.IsAsciiDigit) ? decimals : "";

    /// <summary>Reads a text that consists of one number and at most one known unit; returns null for any other text.</summary>
    public static WrittenDuration? Read(string text)
    {
        var match = NumberAndUnit().Match(Typography.Normalize(text));
        string word = match.Groups["unit"].Value;
        var unit = TimeUnit.Of(word);
        bool isUnknownUnit = word.Length > 0 && unit is null;
        return match.Success && !isUnknownUnit ? new(match.Value, match.Groups["number"].Value, unit) : null;
    }

    /// <summary>Returns the duration that the text means under a column's heading. A unit in the text takes precedence over the
    /// heading's.</summary>
    /// <param name="heading">What the heading says about a plain number. Under 'Extension (hours)', its <c>Unit</c> is hours and
    /// <c>NamesUnit</c> is true. Under just 'Extension', days are assumed and <c>NamesUnit</c> is false. Under an unclear heading,
    /// <c>Unit</c> is null.</param>
    /// <exception cref="FormatException">The text is ambiguous under this heading. The message quotes the text and says how to fix
    /// it.</exception>
    public TimeSpan ToTimeSpan(ExtensionHeading heading)
    {
        if (Count == 0) return TimeSpan.Zero;
        var unit = UnitUnder(heading);
        if (Count > CountMax && unit != TimeUnit.Minute) throw Unclear($"is too long for a number of {unit.Name}; {Extension.Forms}");
        if (Unit is null && MayBeDate(unit, heading)) throw Unclear($"may be a date or a number of {unit.Name}; {WriteUnitOrDate}");
        if (Unit is null && heading.IsQuestion && Count == 1) throw Unclear($"may mean 'yes' under this heading; {WriteUnitOrDate}");
        if (unit == TimeUnit.Hour && MayHaveMinutes()) throw Unclear("may be hours and minutes; write only minutes, as in 90 min");
        // Under 'Extended until', '18h' may mean 6 p.m.
        if (unit == TimeUnit.Hour && heading.AsksForDate && Count <= 24 && Text.EndsWith('h'))
            throw Unclear("may be a time of day, because the heading asks for a date; write a date as in 2026-10-18 23:59");
        return unit.Times(Count);
    }

    // Whether two numbers could be a day and a month, in either order.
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

    // Whether a number without a unit could be a date without a year: 18.10 may be the 18th of October, but 1.5 is a usual number of days.
    private bool MayBeDate(TimeUnit unit, ExtensionHeading heading)
    {
        int whole = (int)Count;
        // 918 is the 18th of September in some countries.
        if (Decimals.Length == 0) return !heading.NamesUnit && IsDayAndMonth(whole / 100, whole % 100);

        // Multiples of a quarter, such as 1.25, are usual durations, except for a large number of days.
        bool isUsualCount = IsMultipleOfQuarter && (Count < DaysWithFractionMax || unit != TimeUnit.Day);
        // Two decimals always look like a date (18,10). One decimal does only after a dot (18.9), and only if the heading names no unit.
        bool isWrittenLikeDate = Decimals.Length == 2 || (Number.Contains('.', StringComparison.Ordinal) && !heading.NamesUnit);
        return !isUsualCount && isWrittenLikeDate && IsDayAndMonth(whole, int.Parse(Decimals, CultureInfo.InvariantCulture));
    }

    // Whether the two decimals of a number of hours could be minutes (a multiple of 5 below 60): 1.30 may be an hour and 30 minutes. But
    // 1.50 and 1.25 are usual fractions, and the 80 of 1.80 can't be minutes.
    private bool MayHaveMinutes() => !IsMultipleOfQuarter && Decimals is [<= '5', '0' or '5'];

    private FormatException Unclear(string problem) => new($"'{Text}' {problem}");

    // A number with at most two decimals or in scientific notation (1.5E+00), and an optional unit. Three decimals don't match, because
    // 1.000 might be a thousand. A final dot is allowed after a unit ('36 Std.'), but not after the number, where it marks a date
    // ('18.10.').
    [GeneratedRegex(
        @"^\+?(?<number>[0-9]{1,4}([.,][0-9]{1,2})?|[0-9]([.,][0-9]{1,15})?E[+-]?0{0,2}[0-2])( ?(?<unit>\p{L}+)\.?)?$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NumberAndUnit();
}
