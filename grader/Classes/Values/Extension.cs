using System.Text.RegularExpressions;
using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>More time for a student: a duration, or a later deadline.</summary>
/// <param name="Duration">The time that is added to the deadline.</param>
/// <param name="Until">The student's own deadline; null if the extension is a duration.</param>
internal sealed partial record Extension(TimeSpan Duration, Moment? Until = null)
{
    /// <summary>The advice about a text that is no extension.</summary>
    public const string Forms = "write days as in 2 or 1.5, hours as in 48h, or a date as in 2026-10-18 23:59";

    private static readonly string[] SecondWords =
        "s sec secs second seconds sek sekunde sekunden seconde secondes segundo segundos 秒".Split(' ');

    /// <summary>Parses a duration such as <c>2</c>, <c>1.5 days</c> or <c>48h</c>, or a date.</summary>
    /// <param name="heading">The heading of its column, which may name the unit of a plain number.</param>
    /// <param name="order">The order of day and month.</param>
    /// <exception cref="FormatException">The text is neither, or has two meanings. The message has the text, and the fix.</exception>
    public static Extension Parse(string text, string heading = "", DateOrder order = DateOrder.Unknown)
    {
        var column = ExtensionHeading.Read(heading);
        if (WrittenDuration.Read(text) is { } duration) return new(duration.Under(column));

        // A spreadsheet may show a date as a number such as 46313, but so many minutes are only a month.
        bool mayBeCount = text.All(char.IsAsciiDigit) && !column.AsksForDate && (column.Unit is null || column.Unit == TimeUnit.Minute);
        bool isMeantAsDate = Year().IsMatch(text) || Moment.TryParse(text, DateOrder.DayFirst) is not null;
        if (isMeantAsDate && !mayBeCount) return new(TimeSpan.Zero, Moment.Parse(text, order));
        throw new FormatException($"'{PlainText.Line(text)}'; {Forms}; or rename the column if it has no extensions");
    }

    /// <summary>Parses an extension like <see cref="Parse"/>; returns null if the text is not clearly one, or gives no time.</summary>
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

    /// <summary>Adds up the durations in a text such as "1 day 10 hours late"; null if one has an unknown unit.</summary>
    /// <remarks>Seconds are left out, as they are in the times of Moodle's worksheet.</remarks>
    public static TimeSpan? SumIn(string text) => Amount().Matches(text)
        .Where(amount => !SecondWords.Contains(amount.Groups["unit"].Value, StringComparer.OrdinalIgnoreCase))
        .Select(amount => WrittenDuration.Read(amount.Value))
        .Aggregate((TimeSpan?)TimeSpan.Zero, (sum, amount) => sum + amount?.Unit?.Times(amount.Count));

    /// <summary>Describes the extension, as the words after "an extension".</summary>
    public override string ToString()
    {
        if (Until is not null) return $"until {Until}";
        if (Duration == TimeSpan.FromDays(Duration.Days)) return $"of {Count(Duration.Days, "day")}";
        return $"of {PointsText.Write((decimal)Duration.TotalHours)} hour{(Duration == TimeSpan.FromHours(1) ? "" : "s")}";
    }

    [GeneratedRegex("(?<![0-9])20[0-9]{2}(?![0-9])", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Year();

    // For example, '10 hours' or '48h'.
    [GeneratedRegex(@"[0-9]+ ?(?<unit>\p{L}+)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Amount();
}
