using System.Globalization;
using NodaTime;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Calculates how late one version of a submission (an upload, a folder or a commit) is, and how many points that costs.</summary>
/// <remarks>
/// <para>It compares the version's submission time, which <see cref="VersionTimes"/> determines, with the team's deadline: the class's
/// deadline, moved by the longest extension of any member. A student who works alone is a team of one. If the time or an extension is
/// unclear in a way that affects the score, <see cref="TimeDoubts"/> produces a question for the instructor.</para>
/// <para>The arithmetic of the penalty is in <see cref="Deadline"/>, whose <c>With</c> methods return modified copies. Several methods here
/// take <c>lateDays</c>, the number of <i>shared late days</i> spent on this lab. These are penalty-free days from an allowance for the
/// whole term. They reduce the penalty, but don't move the deadline.</para>
/// </remarks>
/// <param name="submission">The submission's name.</param>
/// <param name="authors">The students whose submission times in the roster refer to this version. They may be only part of the team,
/// because each member can upload separately.</param>
/// <param name="team">The students who share the version's score, and therefore their extensions.</param>
/// <param name="classDeadline">The deadline without extensions, or null if the lab has none.</param>
/// <param name="bindings">Records which sources each time from the roster or the instructor belonged to in earlier runs.</param>
internal sealed class Lateness(
    string submission,
    SubmittedVersion version,
    IReadOnlyList<RosterStudent> authors,
    RosterStudent[] team,
    Deadline? classDeadline,
    TimeBindings bindings)
{
    // Rows() returns a student's row in the roster and in the grade file (the learning platform's export). Either may grant an extension.
    private readonly RosterStudent[] _teamRows = [.. team.SelectMany(member => member.Rows())];
    private readonly Deadline? _teamDeadline = classDeadline?.WithExtensions(team.SelectMany(member => member.Extensions));

    /// <summary>The submission time that an earlier run used when it graded these sources, or null if it is unknown.</summary>
    public DateTimeOffset? TimeWhenGraded { get; init; }

    /// <summary>The version whose time is used. If teammates handed in the same sources, it may be a teammate's copy.</summary>
    public SubmittedVersion Version => version;

    /// <summary>All evidence of the version's time; the first entry of its list <c>All</c> is the time that counts.</summary>
    public VersionTimes Times => field ??= new(submission, version, authors, Zone, bindings) { TimeWhenGraded = TimeWhenGraded };

    /// <summary>The time that counts, as it was written, with or without a zone; null if it is unknown.</summary>
    public Moment? Time => Times.All is [var first, ..] ? first.At : null;

    /// <summary>The time that counts, as an instant; null if it is unknown.</summary>
    public DateTimeOffset? At => Time?.ToInstant(Zone);

    /// <summary>The number of days late, counting a started day, after any extension. It is 0 if the time is unknown.</summary>
    public int Days => At is { } at ? DaysAt(at) : 0;

    /// <summary>The lateness that an upload would have without its <i>override</i>, a time that the instructor has entered in
    /// <c>decisions.csv</c> to replace all other evidence.</summary>
    public Lateness WithoutOverride =>
        field ??= new(submission, version with { OverrideRows = OverrideRows.None }, authors, team, classDeadline, bindings);

    private DateTimeZone Zone => classDeadline?.Zone ?? Zones.OfMachine;

    /// <summary>Subtracts the late penalty from the points of the scenarios. Work without a known time gets no penalty.</summary>
    public decimal ScoreAfterPenalty(int score, int lateDays = 0)
    {
        if (At is not { } at || _teamDeadline is null)
            return score;

        return _teamDeadline.WithLateDays(lateDays).ScoreAfterPenalty(score, at);
    }

    /// <summary>Returns the most that <see cref="ScoreAfterPenalty"/> could be after any answer to <see cref="FindQuestion"/>.</summary>
    /// <remarks>The search for the best version skips a version whose bound is too low to win, so never underestimate it.</remarks>
    public decimal ScoreUpperBound(int score, int lateDays)
    {
        decimal afterPenalty = ScoreAfterPenalty(score, lateDays);
        if (afterPenalty == score || At is not { } at || DoubtsAbout(score, lateDays) is not { } doubts)
            return afterPenalty;

        return doubts.ScoreUpperBound(at, _teamRows);
    }

    /// <summary>Returns the <i>penalty period</i> of a time: the day or hour within which the penalty stays the same.</summary>
    /// <remarks>All time before the deadline is one period. In a Git clone, the last commit of each period competes for the score. The
    /// result is a pair, so that both the class's and the team's deadline begin a new period. With only the team's deadline, granting an
    /// extension would merge periods, and the last commit before the class's deadline would no longer compete.</remarks>
    public (LatePeriod? OfClass, LatePeriod? OfTeam) PeriodOf(DateTimeOffset at) =>
        (classDeadline?.LatePeriodOf(at), _teamDeadline?.LatePeriodOf(at));

    /// <summary>Whether a time is late without any extension.</summary>
    public bool IsAfterClassDeadline(DateTimeOffset at) => classDeadline?.DaysLate(at) > 0;

    /// <summary>Returns a question for the instructor if the time or an extension is unclear, or null if the penalty is settled.</summary>
    /// <param name="score">The points of the scenarios, or the lab's maximum if they are not known yet.</param>
    /// <param name="othersHaveTimes">Whether most submissions have a time, which makes a missing time suspicious.</param>
    public OpenQuestion? FindQuestion(int score, bool othersHaveTimes, int lateDays = 0)
    {
        if (DoubtsAbout(score, lateDays) is not { } doubts)
            return null;

        if (At is not { } at)
            return doubts.WithoutTime(othersHaveTimes);

        return doubts.AboutTime(at) ?? doubts.AboutExtensions(at, _teamRows);
    }

    /// <summary>Formats a time and says how late it would be for this team, as in "24 Oct 20:00, on time".</summary>
    public string DescribeTime(DateTimeOffset at) =>
        classDeadline is null ? Moment.Format(at) : $"{Write(at, classDeadline)}, {InWords(DaysAt(at))}";

    /// <summary>Explains for the gradebook how late the version is, citing where the time and the extension come from.</summary>
    /// <returns>The text and, if the instructor should review the score, the reason. Null if there is no deadline and Canvas doesn't mark
    /// the work as late.</returns>
    public ScoreFact? ToFact(int score)
    {
        // The learning platform Canvas exports no times, only a late mark (IsLate), which is null on other platforms.
        bool canHavePenalty = classDeadline is not null && At is not null;
        if (version.IsLate == true && !canHavePenalty)
            return new ScoreFact("marked as late by Canvas, but no penalty applies", ReviewReasons.Waived);

        if (classDeadline is null || _teamDeadline is null)
            return null;

        if (At is { } at)
        {
            string text = $"{TimeText(at, classDeadline)}; {ExtensionText(classDeadline, _teamDeadline)}";
            return new ScoreFact(text, ReasonToCheck(score, at, classDeadline));
        }

        return version.IsLate == false
            ? new ScoreFact("on time: Canvas doesn't mark it as late")
            : new ScoreFact("the time is unknown, so it counts as on time", ReviewReasons.NoTime);
    }

    private static string InWords(int daysLate) => daysLate == 0 ? "on time" : $"{Count(daysLate, "day")} late";

    // Formats a time in the deadline's time zone, and omits the year if it is the deadline's.
    private static string Write(DateTimeOffset time, Deadline classDeadline)
    {
        var clock = Moment.Of(time, classDeadline.Zone).Clock;
        string format = clock.Year == classDeadline.Due.Clock.Year ? "d MMM HH:mm" : "d MMM yyyy HH:mm";
        return clock.ToString(format, CultureInfo.InvariantCulture);
    }

    private int DaysAt(DateTimeOffset at) => _teamDeadline?.DaysLate(at) ?? 0;

    // Returns null if there is no late penalty, because no doubt about a time can then change a score.
    private TimeDoubts? DoubtsAbout(int score, int lateDays)
    {
        if (classDeadline is null || _teamDeadline is not { HasPenalty: true })
            return null;

        return new TimeDoubts(submission, version, Times, classDeadline.WithLateDays(lateDays), _teamDeadline.WithLateDays(lateDays))
        {
            Score = score,
            ScoreAfterPenalty = ScoreAfterPenalty(score, lateDays),
        };
    }

    // Returns the heading under which the instructor should review this score, or null if the work was plainly on time.
    private string? ReasonToCheck(int score, DateTimeOffset at, Deadline classDeadline)
    {
        if (ScoreAfterPenalty(score) < score)
            return ReviewReasons.Penalty;

        // The work lost nothing although it came after the class's deadline, for example thanks to an extension or the grace period.
        bool isAfterDeadline = (classDeadline with { GraceMinutes = 0 }).DaysLate(at) > 0;
        if (isAfterDeadline)
            return ReviewReasons.Waived;

        // The work is on time. Point that out if the time is the instructor's override.
        return Times.Override.Time is null ? null : ReviewReasons.DecidedTime;
    }

    private string TimeText(DateTimeOffset at, Deadline classDeadline)
    {
        string submitted = $"submitted {Write(at, classDeadline)} ({Times.All[0].Source})";
        string grace = classDeadline.GraceMinutes > 0 ? $", with {Count(classDeadline.GraceMinutes, "minute")} of grace" : "";
        // FreeDays are penalty-free days that this lab gives to everybody. They don't include the shared late days here.
        string free = classDeadline.FreeDays > 0 ? $", with {Count(classDeadline.FreeDays, "free day")}" : "";
        return $"{InWords(Days)}: {submitted}; due {Write(classDeadline.End, classDeadline)}{grace}{free}";
    }

    private string ExtensionText(Deadline classDeadline, Deadline teamDeadline)
    {
        if (teamDeadline.End <= classDeadline.End)
            return "no extension";

        // Cite the extension that determines the team's deadline, with the file and line (Place) that granted it.
        var extensions = _teamRows.SelectMany(row => row.Extensions, (row, extension) => (Extension: extension, row.Place));
        var longest = extensions.LastOrDefault(entry => classDeadline.WithExtensions([entry.Extension]).End == teamDeadline.End);
        return $"an extension {longest.Extension} ({longest.Place})";
    }
}
