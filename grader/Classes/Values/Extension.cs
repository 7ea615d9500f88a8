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

    // The minutes of each unit, and the words for it.
    private static readonly (int Minutes, string[] Words)[] Units =
    [
        (1, "min mins minute minutes minuten minuto minutos 分钟 分鐘".Split(' ')),
        (60, "h hr hrs hour hours std stunde stunden heure heures hora horas 小时 小時".Split(' ')),
        (7 * 24 * 60, "w week weeks woche wochen semaine semaines semana semanas 周".Split(' ')),
        (24 * 60, "d day days tag tage jour jours día días 天".Split(' ')),
    ];

    /// <summary>Whether a word in lowercase is a unit of time.</summary>
    public static bool IsUnit(string word) => Units.Any(unit => unit.Words.Contains(word));

    /// <summary>Parses a duration such as <c>2</c>, <c>1.5 days</c> or <c>48h</c>, or a date.</summary>
    /// <param name="text">The text.</param>
    /// <param name="heading">The heading of its column, which may name the unit of a plain number.</param>
    /// <param name="order">The order of day and month.</param>
    /// <exception cref="FormatException">The text is neither.</exception>
    public static Extension Parse(string text, string heading = "", DateOrder order = DateOrder.Unknown) =>
        DurationOf(text, heading) is { } duration ? new(duration) : new(TimeSpan.Zero, Moment.Parse(text, order));

    /// <summary>Parses an extension like <see cref="Parse"/>; returns null if the text is not one, or gives no time.</summary>
    public static Extension? TryParse(string text, string heading = "") => DurationOf(text, heading) is { } duration
        ? duration > TimeSpan.Zero ? new(duration) : null
        : Moment.TryParse(text) is { } until ? new(TimeSpan.Zero, until) : null;

    /// <summary>Adds up the durations in a text such as "1 day 10 hours late"; null if one has an unknown unit.</summary>
    public static TimeSpan? SumIn(string text) =>
        Amount().Matches(text).Aggregate((TimeSpan?)TimeSpan.Zero, (sum, amount) => sum + DurationOf(amount.Value, heading: ""));

    /// <summary>Describes the extension, as the words after "an extension".</summary>
    public override string ToString() => Until is not null ? $"until {Until}"
        : Duration == TimeSpan.FromDays(Duration.Days) ? $"of {Count(Duration.Days, "day")}"
        : $"of {PointsText.Write((decimal)Duration.TotalHours)} hour{(Duration == TimeSpan.FromHours(1) ? "" : "s")}";

    private static TimeSpan? DurationOf(string text, string heading)
    {
        if (Form().Match(MomentParser.Plain(text)) is not { Success: true, Groups: var parts }) return null;
        decimal count = decimal.Parse(parts["count"].Value.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture);
        string own = parts["unit"].Value.ToLowerInvariant();
        int minutes = own.Length > 0 ? Array.Find(Units, unit => unit.Words.Contains(own)).Minutes
            : Units.FirstOrDefault(unit => unit.Words.Any(IsInHeading), Units[^1]).Minutes;
        // Four digits may be a year, unless they are minutes.
        return minutes == 0 || (count >= 1000 && minutes > 1) ? null : TimeSpan.FromMinutes((long)Math.Ceiling(count * minutes));

        // A longer word may be a part of another, as in 'ExtraHours'.
        bool IsInHeading(string word) => word.Length <= 3 && char.IsAscii(word[0])
            ? Names.Words(heading).Contains(word)
            : heading.Contains(word, StringComparison.OrdinalIgnoreCase);
    }

    // Three decimals might be thousands.
    [GeneratedRegex(
        @"^\+?(?<count>[0-9]{1,4}([.,][0-9]{1,2})?|[0-9]([.,][0-9]{1,15})?E[+-]?0{0,2}[0-2]) ?(?<unit>\p{L}*)\.?$",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Form();

    [GeneratedRegex(@"[0-9]+ ?\p{L}+", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Amount();
}
