using NodaTime;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>A lab's deadline and its rules for late work. It computes how late a submission is, and how many points that costs.</summary>
/// <remarks>
/// <para>For example, under "10% a day, 3 days", work that earns 30 points and is 25 hours late is two days late and keeps 24. After the
/// third day it gets nothing. An extension or extra free days produce a modified copy of the class's deadline.</para>
/// <para>When you add a rule, keep <see cref="LatePeriodOf"/> in step with <see cref="ScoreAfterPenalty"/>: two times with different
/// penalties must fall into different periods. The search for a student's best commit starts from the last commit of each period, and could
/// otherwise skip the one that should count.</para>
/// </remarks>
/// <param name="Due">The last minute that is on time, before <see cref="ExtraDays"/> are added. A <see cref="Moment"/> is a wall-clock time
/// (<c>Clock</c>) with an optional time zone.</param>
internal sealed record Deadline(Moment Due)
{
    /// <summary>The penalty for each late <see cref="Period"/>, which is charged in full as soon as the period begins.</summary>
    public Penalty Cost { get; init; } = new(0, IsPercent: true);

    /// <summary>Whether <see cref="Cost"/> is charged per day, per hour or only once.</summary>
    public PenaltyUnit Period { get; init; }

    /// <summary>The limit on the total penalty; null for no limit. Work later than <see cref="DaysMax"/> still gets no points.</summary>
    public Penalty? Cap { get; init; }

    /// <summary>The length of an extension that is given in whole days; any other extension moves <see cref="Due"/> instead.</summary>
    /// <remarks>Whole days are kept apart so that they end where late days end, even across a change of daylight saving time.</remarks>
    public int ExtraDays { get; init; }

    /// <summary>The number of late days without a penalty. Unlike an extension, they still count towards <see cref="DaysMax"/>.</summary>
    public int FreeDays { get; init; }

    /// <summary>The number of late days after which a submission gets no points; null for no limit.</summary>
    public int? DaysMax { get; init; }

    /// <summary>The grace period: every submission is treated as if it had arrived this many minutes earlier.</summary>
    public int GraceMinutes { get; init; }

    /// <summary>The course's time zone, which also applies to all other times that have none.</summary>
    /// <remarks>A deadline may lack a zone only if it has no penalty, so the machine's zone never changes a score.</remarks>
    public DateTimeZone Zone => Due.Zone ?? Zones.OfMachine;

    /// <summary>The last minute that is on time, after any extension.</summary>
    public DateTimeOffset End => EndOfDay(ExtraDays);

    /// <summary>Whether a late submission can lose points.</summary>
    public bool HasPenalty => Cost.Amount > 0 || DaysMax is not null;

    /// <summary>Parses the value of <c>--deadline</c>.</summary>
    /// <param name="given">The deadline's text, or the path of a file that contains it. <c>Shown</c> is the argument as typed.</param>
    /// <exception cref="InputException">The text is not a deadline.</exception>
    public static Deadline Read(UserPath given) =>
        InputException.WrapFormatErrors(
            $"{(File.Exists(given) ? given.Shown : "--deadline")}: ",
            () => DeadlineParser.Parse(File.Exists(given) ? InputFile.ReadText(given) : given.Shown));

    /// <summary>Applies whichever of the extensions ends last. Extensions don't add up, and never make the deadline earlier.</summary>
    public Deadline WithExtensions(IEnumerable<Extension> extensions) =>
        extensions.Select(ExtendedBy).Prepend(this).MaxBy(deadline => deadline.End)!;

    /// <summary>Returns the deadline of a student who spends some of the term's allowance of free late days on this lab.</summary>
    public Deadline WithLateDays(int days) => this with { FreeDays = FreeDays + days };

    /// <summary>Returns the span of equal penalty that contains a time. All times that are not late share one period.</summary>
    public LatePeriod LatePeriodOf(DateTimeOffset at) => new(DaysLate(at), Period == PenaltyUnit.Hour ? HoursLate(at) : 0);

    /// <summary>Counts the days by which a submission is late after any extension, rounding up; 0 if it is on time.</summary>
    public int DaysLate(DateTimeOffset handedIn)
    {
        var effective = EffectiveTime(handedIn);
        // A late day may last longer than 24 hours (see EndOfDay), so start from an underestimate and count up.
        int days = Math.Max(ExtraDays, (effective - EndOfDay(0)).Days - 1);
        while (effective > EndOfDay(days)) days++;
        return days - ExtraDays;
    }

    /// <summary>Returns what is left of a score after the late penalty, which is never less than 0.</summary>
    public decimal ScoreAfterPenalty(int score, DateTimeOffset handedIn)
    {
        int days = DaysLate(handedIn);
        // The comparison is false if DaysMax is null.
        if (days > DaysMax) return 0;
        if (days <= FreeDays) return score;
        decimal periods = Period switch
        {
            PenaltyUnit.Hour => HoursLate(handedIn),
            PenaltyUnit.Day => days - FreeDays,
            _ => 1,
        };
        decimal penaltyMax = Math.Min(score, Cap?.PointsLost(score, times: 1) ?? score);
        return score - Math.Min(Cost.PointsLost(score, periods), penaltyMax);
    }

    /// <summary>Describes the deadline to students.</summary>
    public override string ToString()
    {
        string grace = GraceMinutes == 0 ? "" : $", with {Count(GraceMinutes, "minute")} of grace";
        string free = FreeDays == 0 ? "" : $" after the first {Count(FreeDays, "day")}";
        string what = Period switch { PenaltyUnit.Hour => "Each hour late", PenaltyUnit.Day => "Each day late", _ => "Being late" };
        string cap = Cap is null ? "" : $", but at most {Cap} in all";
        string cost = Cost.Amount == 0 ? "Late submissions keep their points" : $"{what} costs {Cost}{free}{cap}";
        string end = DaysMax is { } max ? $"; after {Count(max, "day")} no points are left" : "";
        return $"The lab was due {Moment.Format(EndOfDay(0))}{grace}. {(DaysMax == 0 ? "Late submissions get no points" : cost + end)}.";
    }

    private Deadline ExtendedBy(Extension extension)
    {
        if (extension.Until is { } until)
            return this with { Due = Moment.Of(until.ToInstant(Zone), Zone) };

        bool isWholeDays = extension.Duration == TimeSpan.FromDays(extension.Duration.Days);
        if (isWholeDays)
            return this with { ExtraDays = extension.Duration.Days };

        return this with { Due = Moment.Of(Due.ToInstant(Zone) + extension.Duration, Zone) };
    }

    // The hours that are charged, rounded up. They begin after the extension and the free days.
    private int HoursLate(DateTimeOffset handedIn) =>
        Math.Max(0, (int)Math.Ceiling((EffectiveTime(handedIn) - EndOfDay(ExtraDays + FreeDays)).TotalHours));

    // The time that counts: without its seconds, and less the grace period. Reports show no seconds, so 23:59:30 must not be late for a
    // deadline of 23:59.
    private DateTimeOffset EffectiveTime(DateTimeOffset handedIn) =>
        new(Math.Max(0, (handedIn.UtcTicks / TimeSpan.TicksPerMinute) - GraceMinutes) * TimeSpan.TicksPerMinute, TimeSpan.Zero);

    // Returns the end of the nth day after Due, not a midnight; day 0 ends at Due itself. Across a change of daylight saving time, calendar
    // days and 24-hour days end at different times, and the student gets the later of the two.
    private DateTimeOffset EndOfDay(int day)
    {
        var byClock = (Due with { Clock = Due.Clock.PlusDays(day) }).ToInstant(Zone);
        var byHours = Due.ToInstant(Zone).AddDays(day);
        return byClock > byHours ? byClock : byHours;
    }
}

/// <summary>A span of time in which all work gets the same penalty.</summary>
/// <param name="Day">The number of days late.</param>
/// <param name="Hour">The total number of hours charged, or 0 unless the penalty is hourly.</param>
internal readonly record struct LatePeriod(int Day, int Hour);

/// <summary>An amount that a late submission loses: either points, or a percentage of its own score.</summary>
internal sealed record Penalty(decimal Amount, bool IsPercent)
{
    /// <summary>Returns the points lost if the penalty is charged the given number of times. A percentage is rounded down to whole points,
    /// once for the total, in the student's favor.</summary>
    public decimal PointsLost(int score, decimal times) => IsPercent ? Math.Floor(score * Amount * times / 100) : Amount * times;

    /// <inheritdoc/>
    public override string ToString()
    {
        string points = Amount == 1 ? "point" : "points";
        return $"{PointsText.Format(Amount)} {(IsPercent ? "% of the points" : points)}";
    }
}

/// <summary>How often the penalty for late work is charged.</summary>
internal enum PenaltyUnit
{
    Day,
    Hour,
    Once,
}
