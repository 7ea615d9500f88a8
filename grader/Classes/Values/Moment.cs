using System.Globalization;
using NodaTime;
using NodaTime.TimeZones;

namespace Labs.Grader.Classes;

/// <summary>A time as an instructor or an export wrote it, such as <c>2026-10-15 23:59 +02:00</c>.</summary>
/// <remarks>
/// <para>This folder has the small values that people write in many ways: times, names and points. A time keeps what was written. It
/// becomes an instant only when <see cref="In"/> gets the course's time zone, because many exports name none.</para>
/// <para>A change must preserve this: a text that could mean two dates is refused, because a wrong guess could change a late penalty. Only
/// other evidence may settle the order of day and month (<see cref="OrderOf"/>). The rules of a named time zone come from NodaTime and not
/// from the system, so they are the same on every machine.</para>
/// </remarks>
/// <param name="Clock">The date and the time of day.</param>
/// <param name="Zone">The time zone; null if none was written, so that the course's applies.</param>
internal sealed record Moment(LocalDateTime Clock, DateTimeZone? Zone)
{
    /// <summary>The advice about a date that may begin with the day or with the month.</summary>
    public const string SpreadsheetAdvice = "a spreadsheet such as Excel rewrites dates when it saves a file, so use a text editor";

    private const int NearDaysMax = 14;

    /// <summary>Whether no time of day was written, so that the clock shows 23:59.</summary>
    public bool IsDateOnly { get; init; }

    /// <summary>A value that orders the times of one export, which all have a zone or all have none.</summary>
    public DateTime SortKey => In(DateTimeZone.Utc).UtcDateTime;

    /// <summary>Makes a time with an offset from UTC.</summary>
    public static Moment Of(DateTimeOffset time) =>
        new(LocalDateTime.FromDateTime(time.DateTime), DateTimeZone.ForOffset(Offset.FromTimeSpan(time.Offset)));

    /// <summary>Makes the time that the clocks of a zone show at an instant.</summary>
    public static Moment Of(DateTimeOffset time, DateTimeZone zone) =>
        new(Instant.FromDateTimeOffset(time).InZone(zone).LocalDateTime, zone);

    /// <summary>Parses a date with an optional time of day and zone. A date without a time means 23:59.</summary>
    /// <exception cref="FormatException">The text is wrong or ambiguous. The message names the part, and the fix.</exception>
    public static Moment Parse(string text, DateOrder order = DateOrder.Unknown) => new MomentParser(text, order).Parse();

    /// <summary>Parses a time like <see cref="Parse"/>; returns null if the text is wrong or ambiguous.</summary>
    public static Moment? TryParse(string text, DateOrder order = DateOrder.Unknown)
    {
        try
        {
            return Parse(text, order);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>Finds the order of day and month that fits all dates of a column, if only one does.</summary>
    /// <remarks>If no date shows the order, it is the only one that puts a date near the deadline.</remarks>
    public static DateOrder OrderOf(IEnumerable<string> column, Moment? deadline = null)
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
    public static string Write(DateTimeOffset moment) => moment.ToString("yyyy-MM-dd HH:mm zzz", CultureInfo.InvariantCulture);

    /// <summary>Returns the instant. If clocks show the time twice, it is the first one.</summary>
    /// <param name="zone">The zone for a time that has none.</param>
    public DateTimeOffset In(DateTimeZone zone) => Clock.InZone(Zone ?? zone, Resolvers.LenientResolver).ToDateTimeOffset();

    /// <summary>Formats the time for display, to the minute.</summary>
    public override string ToString() => Zone is null ? Clock.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture) : Write(In(Zone));
}

/// <summary>The order of day and month in a date such as <c>10/11/2026</c>.</summary>
internal enum DateOrder
{
    /// <summary>The date itself must show the order, as <c>17/10/2026</c> does.</summary>
    Unknown,

    DayFirst,

    MonthFirst,
}
