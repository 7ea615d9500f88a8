using System.Text.RegularExpressions;
using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>An extension of a student's deadline, given either as extra time or as a new deadline.</summary>
/// <remarks>Instructors type extensions into a column of the roster, in many forms. A misread cell would change a late penalty, so
/// <see cref="Parse"/> refuses any text that could mean two things.</remarks>
/// <param name="Duration">The time that is added to the deadline; zero if the extension is a new deadline.</param>
/// <param name="Until">The student's own deadline; null if the extension is a duration.</param>
internal sealed partial record Extension(TimeSpan Duration, Moment? Until = null)
{
    /// <summary>What an error message advises if a text can't be parsed as an extension.</summary>
    public const string Forms = "write days as in 2 or 1.5, hours as in 48h, or a date as in 2026-10-18 23:59";

    private static readonly string[] SecondWords =
        "s sec secs second seconds sek sekunde sekunden seconde secondes segundo segundos 秒".Split(' ');

    /// <summary>Parses a duration such as <c>2</c>, <c>1.5 days</c> or <c>48h</c>, or a date.</summary>
    /// <param name="heading">The heading of the text's column, which determines the unit of a number that has none.</param>
    /// <param name="order">How to read an ambiguous date such as <c>10/11/2026</c>.</param>
    /// <param name="deadline">The class's deadline, which supplies the year of a date as Canvas shows it; null if there is none.</param>
    /// <exception cref="FormatException">The text is neither a duration nor a date, or is ambiguous. The message quotes the problem and
    /// says how to fix it.</exception>
    public static Extension Parse(string text, string heading = "", DateOrder order = DateOrder.Unknown, Moment? deadline = null)
    {
        var parsedHeading = ExtensionHeading.Read(heading);
        if (WrittenDuration.Read(text) is { } duration) return new(duration.ToTimeSpan(parsedHeading));

        // Not a duration, so try a date. A spreadsheet may show a date as a serial number such as 46313, which has too many digits for
        // WrittenDuration. But 46313 minutes are only a month. So such a number is refused if the column counts minutes, or if the column's
        // unit is unclear (null) and the heading doesn't ask for a date.
        bool mayBeDuration = text.All(char.IsAsciiDigit) && !parsedHeading.AsksForDate
            && (parsedHeading.Unit is null || parsedHeading.Unit == TimeUnit.Minute);
        // For a text that looks like a date, let Moment.Parse say what exactly is wrong. DayFirst only lets an ambiguous date pass this
        // test; the real order is applied below.
        bool isMeantAsDate = Year().IsMatch(text) || MomentParser.LacksYear(text) || Moment.TryParse(text, DateOrder.DayFirst) is not null;
        if (isMeantAsDate && !mayBeDuration) return new(TimeSpan.Zero, Moment.Parse(text, order, deadline));
        throw new FormatException($"'{PlainText.Line(text)}'; {Forms}; or rename the column if it has no extensions");
    }

    /// <summary>Parses an extension like <see cref="Parse"/>; returns null if the text is invalid or ambiguous, or if the duration is
    /// zero.</summary>
    public static Extension? TryParse(string text, string heading = "")
    {
        try
        {
            var extension = Parse(text, heading);
            return extension.Until is not null || extension.Duration > TimeSpan.Zero ? extension : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>Adds up the durations in a remark of Moodle's such as "1 day 10 hours late"; null if any of them has an unknown
    /// unit.</summary>
    /// <remarks>Seconds are ignored, because the times in Moodle's worksheet have no seconds either.</remarks>
    public static TimeSpan? SumIn(string text) => Amount().Matches(text)
        .Where(amount => !SecondWords.Contains(amount.Groups["unit"].Value, StringComparer.OrdinalIgnoreCase))
        .Select(amount => WrittenDuration.Read(amount.Value))
        // An amount with an unknown unit is null here, and adding null makes the whole sum null.
        .Aggregate((TimeSpan?)TimeSpan.Zero, (sum, amount) => sum + amount?.Unit?.Times(amount.Count));

    /// <summary>Describes the extension in words that can follow "an extension", such as "of 2 days" or "until 2026-10-18 23:59".</summary>
    public override string ToString()
    {
        if (Until is not null) return $"until {Until}";
        if (Duration == TimeSpan.FromDays(Duration.Days)) return $"of {Count(Duration.Days, "day")}";
        return $"of {PointsText.Format((decimal)Duration.TotalHours)} hour{(Duration == TimeSpan.FromHours(1) ? "" : "s")}";
    }

    [GeneratedRegex("(?<![0-9])20[0-9]{2}(?![0-9])", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Year();

    // For example, '10 hours' or '48h'.
    [GeneratedRegex(@"[0-9]+ ?(?<unit>\p{L}+)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Amount();
}
