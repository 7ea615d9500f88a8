using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Reporting;
using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Parses the dates and times that instructors type and that learning platforms export, in many formats and languages.</summary>
/// <remarks>
/// <para>Instead of trying whole formats, the parser finds the time of day and the date with separate regexes, and cuts each match out of
/// the text. So the parts may come in any order, and an error message can name the part that is wrong. For 'Thu 15 Oct 2026 at 23:59 CEST',
/// the words 'Thu at CEST' are left. Each such word must be the date's weekday, a filler such as 'at', or part of the zone.</para>
/// <para>A misread time could change a late penalty, so an unknown word is an error, and so is an ambiguity that <c>order</c> doesn't
/// settle. Parsing consumes the text, so an instance can be used only once.</para>
/// </remarks>
/// <param name="order">The order of day and month to assume for an ambiguous date such as 10/11/2026.</param>
/// <param name="deadline">Supplies the year that Canvas leaves out; null if there is no deadline.</param>
internal sealed partial class MomentParser(string text, DateOrder order, Moment? deadline)
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;
    private const int LengthMax = 200;

    // Regex fragments around a time of day. Chinese and Japanese put the half of the day first: 上午 and 午前 are a.m., 下午 and 午後 are p.m., and
    // 晚上 is evening or night. 'Uhr' is German for o'clock.
    private const string HalfDayPrefix = "((?<half>上午|下午|晚上|午前|午後) ?)?";
    private const string AmPmSuffix = @"( ?(?<half>[ap])\.? ?m\b\.?)";
    private const string Uhr = @"( ?Uhr\b)";

    // The text that has not been consumed yet. Normalize turns special dashes and spaces and full-width characters into ASCII, so the
    // regexes needn't match those.
    private string _remaining = Typography.Normalize(text);

    /// <summary>Returns the order of day and month that a numeric date with the year last reveals, as 17/10/2026 does; otherwise
    /// <see cref="DateOrder.Unknown"/>.</summary>
    public static DateOrder OrderOf(string text) =>
        text.Length <= LengthMax && YearLast().Match(Typography.Normalize(text)) is { Success: true } date
            ? OrderOf(date)
            : DateOrder.Unknown;

    /// <summary>Whether a text is a time as Canvas shows it in the current year, such as 'Oct 17 at 9:30am'.</summary>
    public static bool LacksYear(string text) =>
        text.Length <= LengthMax && MonthIn(CanvasDay().Match(Typography.Normalize(text))) is not null;

    /// <summary>Parses the text as a date with an optional time of day and zone.</summary>
    /// <remarks>A date without a time means 23:59. If the text names no zone, the result's zone is null.</remarks>
    /// <exception cref="FormatException">The text is invalid or ambiguous. The message says which part, and how to fix it.</exception>
    public Moment Parse()
    {
        if (_remaining.Length > LengthMax) throw NoDate();
        if (SpreadsheetSerial().IsMatch(_remaining))
            return OfSpreadsheet(double.Parse(_remaining.Replace(',', '.'), CultureInfo.InvariantCulture));
        _remaining = AllDashes().Replace(_remaining, "${date} ${hour}:${minute}:${second}");
        _remaining = FromSpeedGrader().Replace(_remaining, "${time}");
        _remaining = CanvasDay().Replace(_remaining, WithYear);
        CheckIsNoRange();
        // The order matters. A time with a colon can't be confused with a date, so it goes first. A time such as '23.59' could match within
        // the date '5.10.2026', so it is looked for only after the date is gone.
        var time = Take(TimeWithColon());
        var date = TakeDate();
        time ??= Take(TimeWithoutColon());
        var clock = date.AtMidnight().PlusSeconds(time is null ? ((23 * 60) + 59) * 60 : SecondsOf(time));

        string[] words =
            [.. _remaining.Split([' ', ',', '(', ')', '\n']).Select(word => word.Trim('.')).Where(word => word.Length > 0)];
        // Whatever is neither a filler (IsLink) nor a weekday must be the zone.
        string zoneName = string.Join(' ', words.Where(word => !DateWords.IsLink(word) && DateWords.WeekdaysOf(word) is []));
        var zone = zoneName.Length == 0 ? null : ZoneOf(PlainText.Line(zoneName), clock, hasTime: time is not null);
        CheckWeekdays(words, date);
        return new Moment(clock, zone) { IsDateOnly = time is null };
    }

    private static int? MonthIn(Match day) => day.Success ? DateWords.MonthOf(day.Groups["name"].Value) : null;

    // Today's date must not matter, so the year is the one that puts the day nearest to the deadline. The day may not exist, as 29 February
    // doesn't in most years, which DateOf reports later.
    private string WithYear(Match canvasDay)
    {
        if (MonthIn(canvasDay) is not { } month) return canvasDay.Value;
        var due = deadline?.Clock.Date
            ?? throw new FormatException($"'{PlainText.Line(text.Trim())}' has no year, and no deadline shows it; write year-month-day, as in 2026-10-15 23:59");
        int day = Number(canvasDay, "day");
        int year = Enumerable.Range(due.Year - 1, 3)
            .MinBy(candidate => Math.Abs(Period.DaysBetween(due, new LocalDate(candidate, month, 1).PlusDays(day - 1))));
        return $"{canvasDay.Groups["before"].Value}{canvasDay.Groups["name"].Value} {day}, {year} at ";
    }

    // An abbreviation may fit several weekdays in different languages. It is enough if one of them is the date's.
    private static void CheckWeekdays(string[] words, LocalDate date)
    {
        string? wrong = Array.Find(words, word => DateWords.WeekdaysOf(word) is [_, ..] days && !days.Contains(date.DayOfWeek));
        if (wrong is null) return;
        string day = date.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        throw new FormatException($"{day} is a {date.DayOfWeek}, but '{wrong}' is another weekday; correct the date or the weekday");
    }

    // The fraction is the time of day. A whole number is a date without a time, and so means 23:59.
    private static Moment OfSpreadsheet(double days) => double.IsInteger(days)
        ? new(LocalDateTime.FromDateTime(DateTime.FromOADate(days).AddMinutes((23 * 60) + 59)), Zone: null) { IsDateOnly = true }
        : new(LocalDateTime.FromDateTime(DateTime.FromOADate(Math.Floor(days)).AddSeconds(Math.Round(days % 1 * 86_400))), Zone: null);

    // Returns the seconds since midnight. 24:00 is allowed, and means the start of the next day.
    private static int SecondsOf(Match time)
    {
        if (time.Groups["noon"].Success) return 12 * 3600;
        var (hour, minute, second) = (Number(time, "hour"), Number(time, "minute"), Number(time, "second"));
        // Null means the 24-hour clock.
        bool? isPm = time.Groups["half"] is { Success: true } half ? half.Value is "p" or "P" or "下午" or "晚上" or "午後" : null;
        if (minute > 59 || second > 59 || hour > 24 || (hour == 24 && minute + second > 0) || (hour > 12 && isPm == false))
            throw new FormatException($"'{time.Value.Trim()}' is not a time of day; write one such as 23:59 or 11:59 PM");
        // 'At night' with an hour from midnight to 4 doesn't say which night is meant.
        if (time.Groups["half"].Value == "晚上" && hour is 12 or < 5)
            throw new FormatException($"'{time.Value.Trim()}' may be in the night before or after that day; write 23:59, or a time such as 00:30");
        // With these prefixes, a 12 as in '上午12点' may mean noon or midnight. The form with a colon is read like 12:00 AM or PM.
        if (time.Groups["half"].Value is "上午" or "午前" or "午後" && hour == 12 && !time.Value.Contains(':', StringComparison.Ordinal))
            throw new FormatException($"'{time.Value.Trim()}' may be noon or midnight; write 12:00, 00:00 or 23:59");
        if (isPm is { } pm && hour <= 12) hour = (hour % 12) + (pm ? 12 : 0);
        return (((hour * 60) + minute) * 60) + second;
    }

    // In '9:00-11:00', the second part may be the end of a range or an offset from UTC, so refuse it. If its hour is not later than the
    // first, as in '23:59-05:00', it is taken as an offset.
    private void CheckIsNoRange()
    {
        var range = TimeRange().Match(_remaining);
        if (!range.Success || Number(range, "end") <= Number(range, "start")) return;
        throw new FormatException($"'{range.Value}' may be a range of times; write one time, and a zone as in 09:00 UTC-05:00");
    }

    // Interprets the leftover words as a zone, after giving better messages for two leftovers that may not be meant as a zone.
    private DateTimeZone ZoneOf(string name, LocalDateTime clock, bool hasTime)
    {
        if (name.Equals("midnight", StringComparison.OrdinalIgnoreCase))
            throw new FormatException("'midnight' may be the start or the end of the day; write 00:00 or 23:59");
        if (!hasTime && name[0] is '+' or '-' && UnclearOffset().IsMatch(Typography.Normalize(text)))
            throw new FormatException($"'{name}' after a date may be days, a time of day or a time zone; write them as in 2026-10-15 23:59 UTC+2");
        // Throws for an unknown or ambiguous name, and for an abbreviation that is not in force on that date, such as EST in summer.
        return Zones.Find(name, clock);
    }

    private LocalDate TakeDate()
    {
        if (Take(YearFirst()) is { } iso) return DateOf(iso, Number(iso, "month"), Number(iso, "day"));
        foreach (var form in (Regex[])[DayThenMonthName(), MonthNameThenDay()])
        {
            if (form.Match(_remaining) is not { Success: true } named || DateWords.MonthOf(named.Groups["name"].Value) is not { } month)
                continue;
            return DateOf(Take(form)!, month, Number(named, "day"));
        }

        var date = Take(YearLast()) ?? throw NoDate();
        var (first, second) = (Number(date, "first"), Number(date, "second"));
        // What the date itself reveals takes precedence over the caller's order. For a date such as 10/10/2026, the order doesn't matter.
        var effectiveOrder = OrderOf(date) is not DateOrder.Unknown and var revealed ? revealed : order;
        if (effectiveOrder == DateOrder.Unknown && first != second)
            throw new FormatException($"'{date.Value}' may begin with the day or with the month; write year-month-day, as in 2026-10-15; {Moment.SpreadsheetAdvice}");
        return effectiveOrder == DateOrder.DayFirst ? DateOf(date, second, first) : DateOf(date, first, second);
    }

    // A number above 12 must be the day. And all countries that write dates with dots put the day first.
    private static DateOrder OrderOf(Match date) => date.Groups["mark"].Value == "." || Number(date, "first") > 12 ? DateOrder.DayFirst
        : Number(date, "second") > 12 ? DateOrder.MonthFirst
        : DateOrder.Unknown;

    private static LocalDate DateOf(Match date, int month, int day)
    {
        int year = Number(date, "year") + (date.Groups["year"].Length == 2 ? 2000 : 0);
        if (year is < 1970 or > 2199) throw new FormatException($"the year of '{date.Value}' is not from 1970 to 2199; write year-month-day, as in 2026-10-15");
        return month is >= 1 and <= 12 && day >= 1 && day <= DateTime.DaysInMonth(year, month)
            ? new LocalDate(year, month, day)
            : throw new FormatException($"there is no day '{date.Value}'; write year-month-day, as in 2026-10-15");
    }

    // A group that didn't match, such as omitted seconds, counts as 0.
    private static int Number(Match match, string group) =>
        match.Groups[group] is { Success: true } digits ? int.Parse(digits.Value, CultureInfo.InvariantCulture) : 0;

    // Cuts the first match out of the remaining text and returns it; null if there is no match.
    private Match? Take(Regex form)
    {
        if (form.Match(_remaining) is not { Success: true } match) return null;
        _remaining = $"{_remaining[..match.Index].TrimEnd()} {_remaining[(match.Index + match.Length)..].TrimStart()}";
        return match;
    }

    private FormatException NoDate() =>
        new($"'{PlainText.Line(text.Trim(), most: 100)}' has no date with a year; write year-month-day, as in 2026-10-15 23:59");

    // A spreadsheet stores a date as the number of days since 1899, and shows that number, such as 46310.875, if the cell has lost its
    // format. The range accepted here is about 1982 to 2119.
    [GeneratedRegex("^[3-7][0-9]{4}([.,][0-9]+)?$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SpreadsheetSerial();

    // For example, '2026-10-15-21-10-05'.
    [GeneratedRegex(
        "^(?<date>[0-9]{4}-[0-9]{2}-[0-9]{2})-(?<hour>[0-9]{2})-(?<minute>[0-9]{2})-(?<second>[0-9]{2})$",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex AllDashes();

    // Canvas's SpeedGrader shows a time with a label, a mark and the attempt's grade, as in 'Submitted: Oct 17 at 9:30am LATE (grade: 24)'.
    // People copy those, too.
    [GeneratedRegex(
        @"^(submitted:?\s*)?(?<time>.* at .*?)\s*(late|\(late\))?\s*(\(grade:[^)]*\))?$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex FromSpeedGrader();

    // The text up to the time of day in 'Oct 17 at 9:30am', or in 'Tue 17 Oct by 23:59' with British settings. Canvas writes 'by' in a due
    // date. No digit may come before, because that could be a year.
    [GeneratedRegex(
        @"^(?<before>[^0-9]*?)\b((?<name>\p{L}+)\.? +(?<day>[0-9]{1,2})|(?<day>[0-9]{1,2}) +(?<name>\p{L}+)\.?),? +(at|by) +(?=[0-9])",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex CanvasDay();

    // For example, '23:59', '9:10:05.123 PM' or '下午9:10'. After a sign, as in '+02:00' or 'UTC - 05:00', the digits are a zone's offset.
    [GeneratedRegex(
        HalfDayPrefix + "(?<![0-9:+-]|(UTC|GMT) ?- )(?<hour>[0-9]{1,2}):(?<minute>[0-9]{2})(:(?<second>[0-9]{2})([.,][0-9]+)?)?(?![0-9:])"
        + $"({AmPmSuffix}|{Uhr})?",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TimeWithColon();

    // For example, '930pm', '21h30', '9点30分', '21 Uhr' or 'noon'.
    [GeneratedRegex(
        @"(?<![0-9:+-])((?<hour>[0-9]{1,2}?)\.?(?<minute>[0-9]{2})?" + AmPmSuffix + "|(?<hour>[0-9]{1,2})[.h](?<minute>[0-9]{2})(?![0-9])"
        + Uhr + "?|" + HalfDayPrefix + @"(?<hour>[0-9]{1,2})[点點时時]((?<minute>[0-9]{1,2})分?)?|(?<hour>[0-9]{1,2}) Uhr|\b(?<noon>noon)\b)",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TimeWithoutColon();

    // For example, '9:00-11:00'. A time with seconds or after a 'T' is not matched, because programs write those, and follow them with an
    // offset.
    [GeneratedRegex(
        "(?<![0-9:T])(?<start>[0-9]{1,2}):[0-9]{2}-(?<end>[0-9]{1,2})(:[0-9]{2})?(?![0-9])", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TimeRange();

    // After a date without a time, an ending that may not be an offset: '2026-10-15 +2' may mean two more days, and '2026-10-15-12:00' may
    // mean noon. The usual forms of an offset, '2026-10-15 +02' and '2026-10-15 -12:00', don't match.
    [GeneratedRegex(@"([+-] ?[1-9][0-9]?|[0-9]-[0-9:]+)\)?$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex UnclearOffset();

    // For example, '2026-10-15', '2026/10/9' or '2026年10月15日'.
    [GeneratedRegex(
        "(?<![0-9])(?<year>[0-9]{4}) ?[-/.年년] ?(?<month>[0-9]{1,2}) ?[-/.月월] ?(?<day>[0-9]{1,2})(?![0-9])( ?[日号일])?",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex YearFirst();

    // For example, '15th of October 2026' or '15-Oct-26'.
    [GeneratedRegex(
        @"(?<![0-9])(?<day>[0-9]{1,2})(st|nd|rd|th|er|\.)?[ -]*(de |of )?(?<name>\p{L}+)((\.?,? *(de )?|-)(?<year>[0-9]{4})|-(?<year>[0-9]{2}))(?![0-9])",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex DayThenMonthName();

    // For example, 'Oct. 15, 2026'.
    [GeneratedRegex(
        @"(?<name>\p{L}+)\.? +(?<day>[0-9]{1,2})(st|nd|rd|th)?[, ]+(?<year>[0-9]{4})(?![0-9])", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex MonthNameThenDay();

    // For example, '17/10/2026' or '15.10.26'. With dashes, the year must have four digits, because '26-10-15' could begin with the year.
    [GeneratedRegex(
        @"(?<![0-9])(?<first>[0-9]{1,2})(?<mark>[-/.]) ?(?<second>[0-9]{1,2})\k<mark> ?(?<year>[0-9]{4}|(?<!-)[0-9]{2})(?![0-9])",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex YearLast();
}
