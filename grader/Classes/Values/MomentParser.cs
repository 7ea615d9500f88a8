using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Reporting;
using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Parses a time by taking its parts out of the text: the time of day, the date, and the zone.</summary>
/// <remarks>So the parts may have any order, and a message can name the one that is wrong. No word is skipped: what is left of
/// 'Thu 15 Oct 2026 at 23:59 CEST' must be the date's weekday, a link such as 'at', or the zone.</remarks>
/// <param name="order">The order of day and month, for a date that doesn't show it.</param>
internal sealed partial class MomentParser(string text, DateOrder order)
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;
    private const int LengthMax = 200;
    private const string HalfDayPrefix = "((?<half>上午|下午|晚上|午前|午後) ?)?";
    private const string AmPmSuffix = @"( ?(?<half>[ap])\.? ?m\b\.?)";
    private const string Uhr = @"( ?Uhr\b)";

    private string _rest = Typography.Plain(text);

    /// <summary>Returns the order of day and month that a date shows.</summary>
    public static DateOrder OrderOf(string text) =>
        text.Length <= LengthMax && YearLast().Match(Typography.Plain(text)) is { Success: true } date ? OrderOf(date) : DateOrder.Unknown;

    /// <inheritdoc cref="Moment.Parse"/>
    public Moment Parse()
    {
        if (_rest.Length > LengthMax) throw NoDate();
        if (SpreadsheetDays().IsMatch(_rest)) return OfSpreadsheet(double.Parse(_rest.Replace(',', '.'), CultureInfo.InvariantCulture));
        _rest = AllDashes().Replace(_rest, "${date} ${hour}:${minute}:${second}");
        CheckIsNoRange();
        var time = Take(TimeWithColon());
        var date = TakeDate();
        time ??= Take(TimeWithoutColon());
        var clock = date.AtMidnight().PlusSeconds(time is null ? ((23 * 60) + 59) * 60 : SecondsOf(time));

        string[] words = [.. _rest.Split([' ', ',', '(', ')', '\n']).Select(word => word.Trim('.')).Where(word => word.Length > 0)];
        string name = string.Join(' ', words.Where(word => !DateWords.IsLink(word) && DateWords.WeekdaysOf(word) is []));
        var zone = name.Length == 0 ? null : ZoneOf(PlainText.Line(name), clock, hasTime: time is not null);
        CheckWeekdays(words, date);
        return new Moment(clock, zone) { IsDateOnly = time is null };
    }

    private static void CheckWeekdays(string[] words, LocalDate date)
    {
        string? wrong = Array.Find(words, word => DateWords.WeekdaysOf(word) is [_, ..] days && !days.Contains(date.DayOfWeek));
        if (wrong is null) return;
        string day = date.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        throw new FormatException($"{day} is a {date.DayOfWeek}, but '{wrong}' is another weekday; correct the date or the weekday");
    }

    private static Moment OfSpreadsheet(double days) => double.IsInteger(days)
        ? new(LocalDateTime.FromDateTime(DateTime.FromOADate(days).AddMinutes((23 * 60) + 59)), Zone: null) { IsDateOnly = true }
        : new(LocalDateTime.FromDateTime(DateTime.FromOADate(Math.Floor(days)).AddSeconds(Math.Round(days % 1 * 86_400))), Zone: null);

    private static int SecondsOf(Match time)
    {
        if (time.Groups["noon"].Success) return 12 * 3600;
        var (hour, minute, second) = (Number(time, "hour"), Number(time, "minute"), Number(time, "second"));
        bool? isAfterNoon = time.Groups["half"] is { Success: true } half ? half.Value is "p" or "P" or "下午" or "晚上" or "午後" : null;
        if (minute > 59 || second > 59 || hour > 24 || (hour == 24 && minute + second > 0) || (hour > 12 && isAfterNoon == false))
            throw new FormatException($"'{time.Value.Trim()}' is not a time of day; write one such as 23:59 or 11:59 PM");
        if (time.Groups["half"].Value == "晚上" && hour is 12 or < 5)
            throw new FormatException($"'{time.Value.Trim()}' may be in the night before or after that day; write 23:59, or a time such as 00:30");
        if (time.Groups["half"].Value is "上午" or "午前" or "午後" && hour == 12 && !time.Value.Contains(':', StringComparison.Ordinal))
            throw new FormatException($"'{time.Value.Trim()}' may be noon or midnight; write 12:00, 00:00 or 23:59");
        if (isAfterNoon is { } after && hour <= 12) hour = (hour % 12) + (after ? 12 : 0);
        return (((hour * 60) + minute) * 60) + second;
    }

    // In '9:00-11:00', the second part may be a later time or an offset.
    private void CheckIsNoRange()
    {
        var range = TimeRange().Match(_rest);
        if (!range.Success || Number(range, "end") <= Number(range, "start")) return;
        throw new FormatException($"'{range.Value}' may be a range of times; write one time, and a zone as in 09:00 UTC-05:00");
    }

    private DateTimeZone ZoneOf(string name, LocalDateTime clock, bool hasTime)
    {
        if (name.Equals("midnight", StringComparison.OrdinalIgnoreCase))
            throw new FormatException("'midnight' may be the start or the end of the day; write 00:00 or 23:59");
        if (!hasTime && name[0] is '+' or '-' && UnclearOffset().IsMatch(Typography.Plain(text)))
            throw new FormatException($"'{name}' after a date may be days, a time of day or a time zone; write them as in 2026-10-15 23:59 UTC+2");
        return Zones.Find(name, clock);
    }

    private LocalDate TakeDate()
    {
        if (Take(YearFirst()) is { } iso) return DateOf(iso, Number(iso, "month"), Number(iso, "day"));
        foreach (var form in (Regex[])[DayAndName(), NameAndDay()])
        {
            if (form.Match(_rest) is not { Success: true } named || DateWords.MonthOf(named.Groups["name"].Value) is not { } month)
                continue;
            return DateOf(Take(form)!, month, Number(named, "day"));
        }

        var date = Take(YearLast()) ?? throw NoDate();
        var (first, second) = (Number(date, "first"), Number(date, "second"));
        var known = OrderOf(date) is not DateOrder.Unknown and var shown ? shown : order;
        if (known == DateOrder.Unknown && first != second)
            throw new FormatException($"'{date.Value}' may begin with the day or with the month; write year-month-day, as in 2026-10-15; {Moment.SpreadsheetAdvice}");
        return known == DateOrder.DayFirst ? DateOf(date, second, first) : DateOf(date, first, second);
    }

    // All countries that write dots put the day first.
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

    private static int Number(Match match, string group) =>
        match.Groups[group] is { Success: true } digits ? int.Parse(digits.Value, CultureInfo.InvariantCulture) : 0;

    private Match? Take(Regex form)
    {
        if (form.Match(_rest) is not { Success: true } match) return null;
        _rest = $"{_rest[..match.Index].TrimEnd()} {_rest[(match.Index + match.Length)..].TrimStart()}";
        return match;
    }

    private FormatException NoDate() =>
        new($"'{PlainText.Line(text.Trim(), most: 100)}' has no date with a year; write year-month-day, as in 2026-10-15 23:59");

    // A spreadsheet counts the days since 1899, and shows them if a cell has lost its format.
    [GeneratedRegex("^[3-7][0-9]{4}([.,][0-9]+)?$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SpreadsheetDays();

    [GeneratedRegex(
        "^(?<date>[0-9]{4}-[0-9]{2}-[0-9]{2})-(?<hour>[0-9]{2})-(?<minute>[0-9]{2})-(?<second>[0-9]{2})$",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex AllDashes();

    // After a sign, the same digits are an offset.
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

    // Programs write an offset after a time with a 'T' before it, or with seconds.
    [GeneratedRegex(
        "(?<![0-9:T])(?<start>[0-9]{1,2}):[0-9]{2}-(?<end>[0-9]{1,2})(:[0-9]{2})?(?![0-9])", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TimeRange();

    // The ends of '2026-10-15 +2' and '2026-10-15-12:00', but not those of '2026-10-15 +02' and '2026-10-15 -12:00'.
    [GeneratedRegex(@"([+-] ?[1-9][0-9]?|[0-9]-[0-9:]+)\)?$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex UnclearOffset();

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
    private static partial Regex DayAndName();

    // For example, 'Oct. 15, 2026'.
    [GeneratedRegex(
        @"(?<name>\p{L}+)\.? +(?<day>[0-9]{1,2})(st|nd|rd|th)?[, ]+(?<year>[0-9]{4})(?![0-9])", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NameAndDay();

    // With dashes and a short year, the year could also be the first number.
    [GeneratedRegex(
        @"(?<![0-9])(?<first>[0-9]{1,2})(?<mark>[-/.]) ?(?<second>[0-9]{1,2})\k<mark> ?(?<year>[0-9]{4}|(?<!-)[0-9]{2})(?![0-9])",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex YearLast();
}
