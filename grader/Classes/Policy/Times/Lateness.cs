using System.Globalization;
using NodaTime;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Calculates how late one version of a submission (an upload, a folder or a commit) is, and how many points that costs.</summary>
/// <remarks>
/// <para>It joins a submission time (<see cref="VersionTimes"/>) with a <see cref="Deadline"/>, and yields a score, an explanation, or a
/// question for the instructor if the evidence is unclear. There are two deadlines: the class's, and the team's, which is moved by the
/// longest extension of any member. A student who works alone is a team of one.</para>
/// <para>For example, a lab is due on 24 Oct at 23:59, each late day costs 10 %, and work that earns 30 points arrives on 26 Oct at
/// 00:10:</para>
/// <code>
///                           Days   ScoreAfterPenalty
/// as it is                  2      24
/// an extension of one day   1      27    the team's deadline moves
/// 15 minutes of grace       1      27    all work is treated as if it had arrived earlier
/// one free day              2      27    nobody is charged for the first late day
/// lateDays: 1               2      27    the same, but the student spends the day from an allowance for the whole term
/// </code>
/// <para>When you change the penalty, keep <see cref="ScoreUpperBound"/> and <see cref="PeriodOf"/> in step, or a student's best version
/// may never be graded. Run <c>LatenessTests</c> and <c>TermTruthTests</c>.</para>
/// </remarks>
/// <param name="submission">The submission's name.</param>
/// <param name="authors">The students whose submission times in the roster refer to this version. They may be only part of the team,
/// because each member can upload separately.</param>
/// <param name="team">The students who share the version's score, and therefore their extensions.</param>
/// <param name="classDeadline">The deadline without extensions, or null if the lab has none.</param>
/// <param name="bindings">Reveals a stale time: one that an earlier run saw together with different source files.</param>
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
    private readonly Deadline? _teamDeadline =
        classDeadline?.WithExtensions(team.SelectMany(member => member.Rows()).SelectMany(row => row.Extensions));

    /// <summary>The submission time that an earlier run used when it graded the same files, or null if it is unknown.</summary>
    /// <remarks>It never becomes the time that counts. It only raises a question if unchanged files now have a later, costlier
    /// time.</remarks>
    public DateTimeOffset? TimeWhenGraded { get; init; }

    /// <summary>The version whose time is used. If teammates handed in the same sources, it may be a teammate's copy.</summary>
    public SubmittedVersion Version => version;

    /// <summary>All evidence of when the version was handed in, in order of precedence.</summary>
    public VersionTimes Times => field ??= new(submission, version, authors, Zone, bindings) { TimeWhenGraded = TimeWhenGraded };

    /// <summary>The time that counts, as it was written, with or without a zone; null if it is unknown.</summary>
    public Moment? Time => Times.All is [var first, ..] ? first.At : null;

    /// <summary>The time that counts, as an instant; null if it is unknown.</summary>
    public DateTimeOffset? At => Time?.ToInstant(Zone);

    /// <summary>The latest time that any evidence suggests; null if there is none. It is after <see cref="At"/> if the evidence disagrees,
    /// as when a commit is dated before its parent.</summary>
    public DateTimeOffset? LatestPossibleAt =>
        Times.All.Select(time => (DateTimeOffset?)time.At.ToInstant(Zone)).Append(Times.DoubtAboutCommit?.At).Max();

    /// <summary>The number of days late, counting a started day, after any extension. It is 0 if the time is unknown.</summary>
    public int Days => At is { } at ? DaysAt(at) : 0;

    /// <summary>A copy that disregards the upload's <i>override</i>, a time that the instructor has entered in
    /// <c>decisions.csv</c>.</summary>
    /// <remarks>Use it only to read the time and the days late. It lacks <see cref="TimeWhenGraded"/>, so it may miss a question.</remarks>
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
        // No answer can raise the score if nothing was deducted. That includes work without a time, and a lab without a penalty.
        if (afterPenalty == score || At is not { } at || DoubtsAbout(score, lateDays) is not { } doubts)
            return afterPenalty;

        return doubts.ScoreUpperBound(at, _teamRows);
    }

    /// <summary>Returns a key that is equal for times in the same late day or hour, or in all the time before the deadline.</summary>
    /// <remarks>Grading every commit of a clone would take too long, so the commits are grouped by this key, and the last of each group is
    /// considered. The key includes the class's deadline so that an extension can't cost points. With only the team's deadline, an
    /// extension would merge groups, and the last commit before the class's deadline, which may be the best, would drop out.</remarks>
    public (LatePeriod? OfClass, LatePeriod? OfTeam) PeriodOf(DateTimeOffset at) =>
        (classDeadline?.LatePeriodOf(at), _teamDeadline?.LatePeriodOf(at));

    /// <summary>Whether a time is late without any extension. A time within the grace period is not late.</summary>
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

    /// <summary>Says in a few words when the version was handed in: "2 days late", or else the time; null if the time is unknown.</summary>
    public string? InBrief() => At is not { } at ? null
        : Days > 0 ? InWords(Days)
        : classDeadline is null ? Time!.Clock.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture)
        : Write(at, classDeadline);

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
        // Like the lab's gradebook, this ignores the term's allowance of late days, which is spent only in the course's total.
        if (ScoreAfterPenalty(score) < score)
            return ReviewReasons.Penalty;

        // The work lost nothing. Unlike IsAfterClassDeadline, this test removes the grace period, so that the instructor also sees work
        // that only the grace period has saved.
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
        string free = classDeadline.FreeDays > 0 ? $", with {Count(classDeadline.FreeDays, "free day")}" : "";
        return $"{InWords(Days)}: {submitted}; due {Write(classDeadline.End, classDeadline)}{grace}{free}";
    }

    private string ExtensionText(Deadline classDeadline, Deadline teamDeadline)
    {
        if (teamDeadline.End <= classDeadline.End)
            return "no extension";

        // Cite the extension that determines the team's deadline, with the file and line (Place) that granted it. There is always a match,
        // because the team's deadline was computed from these rows. A tie affects only which row is cited.
        var extensions = _teamRows.SelectMany(row => row.Extensions, (row, extension) => (Extension: extension, row.Place));
        var longest = extensions.LastOrDefault(entry => classDeadline.WithExtensions([entry.Extension]).End == teamDeadline.End);
        return $"an extension {longest.Extension} ({longest.Place})";
    }
}
