using NodaTime;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>A lab's deadline, with the penalty for late submissions.</summary>
/// <param name="Due">The last minute that is on time.</param>
internal sealed record Deadline(Moment Due)
{
    /// <summary>The penalty for each <see cref="Period"/> that has begun.</summary>
    public Penalty Cost { get; init; } = new(0, IsPercent: true);

    /// <summary>The time that <see cref="Cost"/> is for.</summary>
    public PenaltyUnit Period { get; init; }

    /// <summary>The most that is lost; null for no limit.</summary>
    public Penalty? Cap { get; init; }

    /// <summary>The whole days of an extension.</summary>
    public int ExtraDays { get; init; }

    /// <summary>The number of late days without a penalty.</summary>
    public int FreeDays { get; init; }

    /// <summary>The number of late days after which a submission gets no points; null for no limit.</summary>
    public int? DaysMax { get; init; }

    /// <summary>The minutes that are taken off the time of each submission.</summary>
    public int GraceMinutes { get; init; }

    /// <summary>The course's time zone, which also applies to all other times that have none.</summary>
    /// <remarks>A batch accepts a deadline without a zone only if it has no penalty, so the machine's zone never changes a score.</remarks>
    public DateTimeZone Zone => Due.Zone ?? Zones.OfMachine;

    /// <summary>The last minute that is on time, after any extension.</summary>
    public DateTimeOffset End => EndOfDay(ExtraDays);

    /// <summary>Whether a late submission can lose points.</summary>
    public bool HasPenalty => Cost.Amount > 0 || DaysMax is not null;

    /// <summary>Parses a deadline.</summary>
    /// <param name="given">The deadline, or a file that contains it. Lines that begin with <c>#</c> are comments.</param>
    /// <exception cref="InputException">The text is not a deadline.</exception>
    public static Deadline Read(UserPath given) =>
        InputException.OnFormatError($"{(File.Exists(given) ? given.Shown : "--deadline")}: ", () => DeadlineParser.Parse(TextOf(given)));

    /// <summary>Returns the text of a deadline that is given as itself, or as a file.</summary>
    public static string TextOf(UserPath given) => File.Exists(given) ? InputFile.ReadText(given) : given.Shown;

    /// <summary>Returns the deadline of students with extensions, of which the longest counts.</summary>
    public Deadline With(IEnumerable<Extension> extensions) => extensions.Select(ExtendedBy).Prepend(this).MaxBy(deadline => deadline.End)!;

    /// <summary>Returns the deadline of a student who spends some shared late days.</summary>
    public Deadline WithLateDays(int days) => this with { FreeDays = FreeDays + days };

    /// <summary>Returns the late day of a time, and its hour if the penalty is by the hour.</summary>
    public LatePeriod LatePeriodOf(DateTimeOffset at) => new(DaysLate(at), Period == PenaltyUnit.Hour ? HoursLate(at) : 0);

    /// <summary>Counts the late days of a submission, including the day that has begun.</summary>
    public int DaysLate(DateTimeOffset handedIn)
    {
        var counted = Counted(handedIn);
        int days = Math.Max(ExtraDays, (counted - EndOfDay(0)).Days - 1);
        while (counted > EndOfDay(days)) days++;
        return days - ExtraDays;
    }

    /// <summary>Subtracts the penalty from a score. A penalty in percent is rounded down to whole points.</summary>
    public decimal ScoreOf(int score, DateTimeOffset handedIn)
    {
        int days = DaysLate(handedIn);
        if (days > DaysMax) return 0;
        if (days <= FreeDays) return score;
        decimal periods = Period switch
        {
            PenaltyUnit.Hour => HoursLate(handedIn),
            PenaltyUnit.Day => days - FreeDays,
            _ => 1,
        };
        decimal lostMax = Math.Min(score, Cap?.Of(score, 1) ?? score);
        return score - Math.Min(Cost.Of(score, periods), lostMax);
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
        return $"The lab was due {Moment.Write(EndOfDay(0))}{grace}. {(DaysMax == 0 ? "Late submissions get no points" : cost + end)}.";
    }

    private Deadline ExtendedBy(Extension extension)
    {
        if (extension.Until is { } until)
            return this with { Due = Moment.Of(until.In(Zone), Zone) };

        bool isWholeDays = extension.Duration == TimeSpan.FromDays(extension.Duration.Days);
        if (isWholeDays)
            return this with { ExtraDays = extension.Duration.Days };

        return this with { Due = Moment.Of(Due.In(Zone) + extension.Duration, Zone) };
    }

    private int HoursLate(DateTimeOffset handedIn) =>
        Math.Max(0, (int)Math.Ceiling((Counted(handedIn) - EndOfDay(ExtraDays + FreeDays)).TotalHours));

    // Reports show no seconds, so 23:59:30 must not be late if the lab was due at 23:59.
    private DateTimeOffset Counted(DateTimeOffset handedIn) =>
        new(Math.Max(0, (handedIn.UtcTicks / TimeSpan.TicksPerMinute) - GraceMinutes) * TimeSpan.TicksPerMinute, TimeSpan.Zero);

    // When the clocks change, a late day ends at the deadline's time of day or after 24 hours, whichever is later.
    private DateTimeOffset EndOfDay(int day)
    {
        var byClock = (Due with { Clock = Due.Clock.PlusDays(day) }).In(Zone);
        var byHours = Due.In(Zone).AddDays(day);
        return byClock > byHours ? byClock : byHours;
    }
}

/// <summary>A span of time in which all work gets the same penalty.</summary>
internal readonly record struct LatePeriod(int Day, int Hour);

/// <summary>An amount that a late submission loses.</summary>
/// <param name="Amount">The points, or the share of the score.</param>
/// <param name="IsPercent">Whether it is a share.</param>
internal sealed record Penalty(decimal Amount, bool IsPercent)
{
    /// <summary>Returns the points that a score loses if the penalty applies several times.</summary>
    public decimal Of(int score, decimal times) => IsPercent ? Math.Floor(score * Amount * times / 100) : Amount * times;

    /// <inheritdoc/>
    public override string ToString()
    {
        string points = Amount == 1 ? "point" : "points";
        return $"{PointsText.Write(Amount)} {(IsPercent ? "% of the points" : points)}";
    }
}

/// <summary>The times for which a penalty applies.</summary>
internal enum PenaltyUnit
{
    Day,
    Hour,
    Once,
}
