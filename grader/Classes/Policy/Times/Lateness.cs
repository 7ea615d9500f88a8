using System.Globalization;
using NodaTime;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>How late one version of a submission is, and what that costs.</summary>
/// <remarks>It compares the version's time (<see cref="VersionTimes"/>) with the team's deadline, which is the class's deadline, moved by
/// the longest extension of any member. If the time or an extension is unclear, <see cref="TimeDoubts"/> makes the question.</remarks>
/// <param name="submission">The submission's name.</param>
/// <param name="authors">The students who have handed in the version, and whose times in the roster are about it.</param>
/// <param name="team">The students who share its score, and so their extensions.</param>
/// <param name="classDeadline">Null if there is no deadline.</param>
internal sealed class Lateness(
    string submission,
    SubmittedVersion version,
    IReadOnlyList<RosterStudent> authors,
    RosterStudent[] team,
    Deadline? classDeadline,
    TimeBindings bindings)
{
    private readonly RosterStudent[] _teamRows = [.. team.SelectMany(member => member.Rows())];
    private readonly Deadline? _teamDeadline = classDeadline?.With(team.SelectMany(member => member.Extensions));

    /// <inheritdoc cref="VersionTimes.TimeWhenGraded"/>
    public DateTimeOffset? TimeWhenGraded { get; init; }

    /// <summary>The version that has this time. It may be a teammate's copy.</summary>
    public SubmittedVersion Version => version;

    /// <summary>All evidence of the version's time.</summary>
    public VersionTimes Times => field ??= new(submission, version, authors, Zone, bindings) { TimeWhenGraded = TimeWhenGraded };

    /// <summary>The time that counts, as it was written, with or without a zone; null if it is unknown.</summary>
    public Moment? Time => Times.All is [var first, ..] ? first.At : null;

    /// <summary>The time that counts, as an instant; null if it is unknown.</summary>
    public DateTimeOffset? At => Time?.In(Zone);

    /// <summary>The number of late days, after any extension.</summary>
    public int Days => At is { } at ? DaysAt(at) : 0;

    /// <summary>The lateness that an attempt would have without the instructor's time override.</summary>
    public Lateness WithoutOverride =>
        field ??= new(submission, version with { TimeOverride = null }, authors, team, classDeadline, bindings);

    private DateTimeZone Zone => classDeadline?.Zone ?? Zones.OfMachine;

    /// <summary>Subtracts the penalty from a score. Work without a known time has none.</summary>
    /// <param name="score">The points of the scenarios.</param>
    /// <param name="lateDays">The shared late days that the student spends on this lab.</param>
    public decimal ScoreOf(int score, int lateDays = 0)
    {
        if (At is not { } at || _teamDeadline is null)
            return score;

        return _teamDeadline.WithLateDays(lateDays).ScoreOf(score, at);
    }

    /// <summary>Returns the most that a score could keep, however the instructor answers the question about the time.</summary>
    /// <inheritdoc cref="ScoreOf"/>
    public decimal HighestScoreOf(int score, int lateDays)
    {
        decimal kept = ScoreOf(score, lateDays);
        if (kept == score || At is not { } at || DoubtsAbout(score, lateDays) is not { } doubts)
            return kept;

        return doubts.Highest(at, _teamRows);
    }

    /// <summary>Returns the <i>penalty period</i> of a time: a day or an hour in which the penalty stays the same.</summary>
    /// <remarks>All time before the deadline is one period. Periods are counted from both deadlines. Otherwise an extension would merge
    /// periods, and the last commit before the class's deadline would no longer compete.</remarks>
    public (LatePeriod? OfClass, LatePeriod? OfTeam) PeriodOf(DateTimeOffset at) =>
        (classDeadline?.LatePeriodOf(at), _teamDeadline?.LatePeriodOf(at));

    /// <summary>Whether a time is late without any extension.</summary>
    public bool IsAfterClassDeadline(DateTimeOffset at) => classDeadline?.DaysLate(at) > 0;

    /// <summary>Returns the question if some evidence leads to another score; null if none does.</summary>
    /// <param name="score">The points of the scenarios, or the lab's maximum if they are not known yet.</param>
    /// <param name="othersHaveTimes">Whether most submissions have a time.</param>
    /// <param name="lateDays">The shared late days that the student spends on this lab.</param>
    public OpenQuestion? Question(int score, bool othersHaveTimes, int lateDays = 0)
    {
        if (DoubtsAbout(score, lateDays) is not { } doubts)
            return null;

        if (At is not { } at)
            return doubts.WithoutTime(othersHaveTimes);

        return doubts.AboutTime(at) ?? doubts.AboutExtensions(at, _teamRows);
    }

    /// <summary>Says how late this team's work would be at any time, as in "24 Oct 20:00, on time".</summary>
    public string DescribeTime(DateTimeOffset at) =>
        classDeadline is null ? Moment.Write(at) : $"{Write(at, classDeadline)}, {InWords(DaysAt(at))}";

    /// <summary>Says for the gradebook how late the version is, with the source of each fact; null if that can't matter.</summary>
    public Fact? ToFact(int score)
    {
        bool canHavePenalty = classDeadline is not null && At is not null;
        if (version.IsLate == true && !canHavePenalty)
            return new Fact("marked as late by Canvas, but no penalty applies", Reasons.Waived);

        if (classDeadline is null || _teamDeadline is null)
            return null;

        if (At is { } at)
        {
            string text = $"{TimeText(at, classDeadline)}; {ExtensionText(classDeadline, _teamDeadline)}";
            return new Fact(text, ReasonToCheck(score, at, classDeadline));
        }

        return version.IsLate == false
            ? new Fact("on time: Canvas doesn't mark it as late")
            : new Fact("the time is unknown, so it counts as on time", Reasons.NoTime);
    }

    private static string InWords(int daysLate) => daysLate == 0 ? "on time" : $"{Count(daysLate, "day")} late";

    private static string Write(DateTimeOffset time, Deadline classDeadline)
    {
        var clock = Moment.Of(time, classDeadline.Zone).Clock;
        string format = clock.Year == classDeadline.Due.Clock.Year ? "d MMM HH:mm" : "d MMM yyyy HH:mm";
        return clock.ToString(format, CultureInfo.InvariantCulture);
    }

    private int DaysAt(DateTimeOffset at) => _teamDeadline?.DaysLate(at) ?? 0;

    // Without a penalty, no doubt about a time can change a score, and this returns null.
    private TimeDoubts? DoubtsAbout(int score, int lateDays)
    {
        if (classDeadline is null || _teamDeadline is not { HasPenalty: true })
            return null;

        return new TimeDoubts(submission, version, Times, classDeadline.WithLateDays(lateDays), _teamDeadline.WithLateDays(lateDays))
        {
            Score = score,
            Kept = ScoreOf(score, lateDays),
        };
    }

    private string? ReasonToCheck(int score, DateTimeOffset at, Deadline classDeadline)
    {
        if (ScoreOf(score) < score)
            return Reasons.Penalty;

        bool isAfterDeadline = (classDeadline with { GraceMinutes = 0 }).DaysLate(at) > 0;
        if (isAfterDeadline)
            return Reasons.Waived;

        return Times.Overrides.Time is null ? null : Reasons.DecidedTime;
    }

    private string TimeText(DateTimeOffset at, Deadline classDeadline)
    {
        string submitted = $"submitted {Write(at, classDeadline)} ({Times.All[0].Source})";
        string grace = classDeadline.GraceMinutes > 0 ? $", with {Count(classDeadline.GraceMinutes, "minute")} of grace" : "";
        string free = classDeadline.FreeDays > 0 ? $", with {Count(classDeadline.FreeDays, "free day")}" : "";
        return $"{InWords(Days)}: {submitted}; due {Write(classDeadline.End, classDeadline)}{grace}{free}";
    }

    private string ExtensionText(Deadline classDeadline, Deadline teamDeadline)
    {
        if (teamDeadline.End <= classDeadline.End)
            return "no extension";

        var extensions = _teamRows.SelectMany(row => row.Extensions, (row, extension) => (Extension: extension, row.Place));
        var longest = extensions.LastOrDefault(one => classDeadline.With([one.Extension]).End == teamDeadline.End);
        return $"an extension {longest.Extension} ({longest.Place})";
    }
}
