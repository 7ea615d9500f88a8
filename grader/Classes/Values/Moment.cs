using System.Globalization;
using NodaTime;
using NodaTime.TimeZones;

namespace Labs.Grader.Classes;

/// <summary>A date and time as an instructor or an export wrote it, with or without a time zone, such as <c>2026-10-15 23:59
/// +02:00</c>.</summary>
/// <remarks>
/// <para>Many exports name no time zone, so a moment keeps just what was written. It becomes an absolute instant only when
/// <see cref="ToInstant"/> is given the course's zone.</para>
/// <para>A text that could mean two dates must be refused, because a wrong guess could change a late penalty. Only other evidence may
/// settle the order of day and month (<see cref="InferDateOrder"/>). The rules of named time zones come from NodaTime and not from the
/// operating system, so they are the same on every machine.</para>
/// </remarks>
/// <param name="Clock">The wall-clock date and time.</param>
/// <param name="Zone">The time zone; null if none was written, so that the course's zone applies.</param>
internal sealed record Moment(LocalDateTime Clock, DateTimeZone? Zone)
{
    /// <summary>What an error message advises if it is unclear whether a date begins with the day or with the month.</summary>
    public const string SpreadsheetAdvice = "a spreadsheet such as Excel rewrites dates when it saves a file, so use a text editor";

    // How far from the deadline a date may be to count as near it. Swapping day and month moves a date by about a month or more, so a much
    // larger limit would often accept both orders.
    private const int NearDaysMax = 14;

    /// <summary>Whether no time of day was written. <see cref="Clock"/> then has the default, 23:59.</summary>
    public bool IsDateOnly { get; init; }

    /// <summary>A key for sorting the times of one export.</summary>
    /// <remarks>A time without a zone is taken as UTC, so the order is reliable only if all of the times have a zone, or none
    /// does.</remarks>
    public DateTime SortKey => ToInstant(DateTimeZone.Utc).UtcDateTime;

    /// <summary>Makes a time with an offset from UTC.</summary>
    public static Moment Of(DateTimeOffset time) =>
        new(LocalDateTime.FromDateTime(time.DateTime), DateTimeZone.ForOffset(Offset.FromTimeSpan(time.Offset)));

    /// <summary>Makes the time that the clocks of a zone show at an instant.</summary>
    public static Moment Of(DateTimeOffset time, DateTimeZone zone) =>
        new(Instant.FromDateTimeOffset(time).InZone(zone).LocalDateTime, zone);

    /// <summary>Parses a date with an optional time of day and zone. A date without a time means 23:59.</summary>
    /// <param name="deadline">Supplies the year of a time such as Canvas's 'Oct 17 at 11pm'. If it is null, such a time is refused.</param>
    /// <exception cref="FormatException">The text is invalid or ambiguous. The message says which part, and how to fix it.</exception>
    public static Moment Parse(string text, DateOrder order = DateOrder.Unknown, Moment? deadline = null) =>
        new MomentParser(text, order, deadline).Parse();

    /// <summary>Parses a time like <see cref="Parse"/>; returns null if the text is wrong or ambiguous.</summary>
    public static Moment? TryParse(string text, DateOrder order = DateOrder.Unknown, Moment? deadline = null)
    {
        try
        {
            return Parse(text, order, deadline);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>Infers the order of day and month from all dates of a column; <see cref="DateOrder.Unknown"/> if the evidence is missing or
    /// contradictory.</summary>
    /// <remarks>Usually some date reveals the order, as <c>17/10/2026</c> does. If none does, and exactly one of the two orders puts an
    /// ambiguous date near the <paramref name="deadline"/>, that order is chosen.</remarks>
    public static DateOrder InferDateOrder(IEnumerable<string> column, Moment? deadline = null)
    {
        var orders = column.Select(MomentParser.OrderOf).Except([DateOrder.Unknown]).ToList();
        if (orders.Count == 0 && deadline is not null)
        {
            var ambiguous = column.Where(text => text.Length > 0 && TryParse(text) is null).ToList();
            orders = [DateOrder.DayFirst, DateOrder.MonthFirst];
            orders = orders.FindAll(order => ambiguous.Exists(text => IsNear(TryParse(text, order))));
        }

        return orders is [var only] ? only : DateOrder.Unknown;

        bool IsNear(Moment? time) => time is not null && Math.Abs(Period.DaysBetween(deadline.Clock.Date, time.Clock.Date)) <= NearDaysMax;
    }

    /// <summary>Formats a time for display, to the minute.</summary>
    public static string Format(DateTimeOffset moment) => moment.ToString("yyyy-MM-dd HH:mm zzz", CultureInfo.InvariantCulture);

    /// <summary>Converts the moment to an absolute instant.</summary>
    /// <remarks>When daylight saving time changes, a time that occurs twice means its first occurrence, and a time that is skipped is moved
    /// forward by the length of the gap.</remarks>
    /// <param name="zone">The zone to use if the moment has none of its own.</param>
    public DateTimeOffset ToInstant(DateTimeZone zone) => Clock.InZone(Zone ?? zone, Resolvers.LenientResolver).ToDateTimeOffset();

    /// <summary>Formats the time for display, to the minute.</summary>
    public override string ToString() => Zone is null
        ? Clock.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture)
        : Format(ToInstant(Zone));
}

/// <summary>The order of day and month in a date such as <c>10/11/2026</c>.</summary>
internal enum DateOrder
{
    /// <summary>The date itself must show the order, as <c>17/10/2026</c> does.</summary>
    Unknown,

    DayFirst,

    MonthFirst,
}
