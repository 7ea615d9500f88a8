using System.Globalization;
using System.Text.RegularExpressions;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>More time for a student: a duration, or a later deadline.</summary>
/// <param name="Duration">The time that is added to the deadline.</param>
/// <param name="Until">The student's own deadline; null if the extension is a duration.</param>
internal sealed partial record Extension(TimeSpan Duration, Moment? Until = null)
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;
    private const string Hours = "h|hrs?|hours?|std|stunden?|heures?|horas?|小时|小時";

    /// <summary>Parses a duration such as <c>2</c>, <c>1.5 days</c> or <c>48h</c>, or a date.</summary>
    /// <param name="text">The text.</param>
    /// <param name="heading">The heading of its column, which may say that a number means hours.</param>
    /// <param name="order">The order of day and month.</param>
    /// <exception cref="FormatException">The text is neither.</exception>
    public static Extension Parse(string text, string heading = "", DateOrder order = DateOrder.Unknown)
    {
        if (Form().Match(MomentParser.Plain(text)) is not { Success: true, Groups: var parts })
            return new(TimeSpan.Zero, Moment.Parse(text, order));
        decimal count = decimal.Parse(parts["count"].Value.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture);
        int hours = parts["hours"].Success ? 1
            : parts["weeks"].Success ? 7 * 24
            : parts["days"].Success || !HoursInHeading().IsMatch(heading) ? 24
            : 1;
        return new(TimeSpan.FromMinutes((long)Math.Ceiling(count * hours * 60)));
    }

    /// <summary>Parses an extension like <see cref="Parse"/>; returns null if the text is not one, or gives no time.</summary>
    public static Extension? TryParse(string text) => Form().IsMatch(MomentParser.Plain(text))
        ? Parse(text) is { Duration.Ticks: > 0 } duration ? duration : null
        : Moment.TryParse(text) is { } until ? new(TimeSpan.Zero, until) : null;

    /// <summary>Describes the extension, as the words after "an extension".</summary>
    public override string ToString() => Until is not null ? $"until {Until}"
        : Duration == TimeSpan.FromDays(Duration.Days) ? $"of {Count(Duration.Days, "day")}"
        : $"of {PointsText.Write((decimal)Duration.TotalHours)} hour{(Duration == TimeSpan.FromHours(1) ? "" : "s")}";

    // Three decimals might be thousands.
    [GeneratedRegex(
        @"^\+?(?<count>[0-9]{1,3}([.,][0-9]{1,2})?|[0-9]([.,][0-9]{1,15})?E[+-]?0{0,2}[0-2]) ?"
        + $@"((?<days>d|days?|tage?|jours?|días?|天)|(?<hours>{Hours})|(?<weeks>w|weeks?|wochen?|周))?\.?$",
        Options,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex Form();

    [GeneratedRegex(@"hour|stunde|heure|horas|小时|小時|\b(h|hrs?|std)\b", Options, matchTimeoutMilliseconds: 1000)]
    private static partial Regex HoursInHeading();
}
