using System.Globalization;
using NodaTime;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>How late one version of a submission is, and what that costs.</summary>
/// <param name="name">The submission's name.</param>
/// <param name="version">The version.</param>
/// <param name="authors">The students who have handed it in.</param>
/// <param name="team">The students who share its score, and so their extensions.</param>
/// <param name="ofClass">The class's deadline; null if there is none.</param>
/// <param name="known">The sources that the written times are for.</param>
internal sealed class Lateness(
    string name, SubmittedVersion version, IReadOnlyList<RosterStudent> authors, RosterStudent[] team, Deadline? ofClass, KnownTimes known)
{
    private readonly RosterStudent[] _teamRows = [.. team.SelectMany(member => member.Rows())];
    private readonly Deadline? _deadline = ofClass?.With(team.SelectMany(member => member.Extensions));

    /// <inheritdoc cref="SubmissionTimes.GradedAt"/>
    public DateTimeOffset? GradedAt { get; init; }

    /// <summary>The time as it was written, with or without a zone; null if it is unknown.</summary>
    public Moment? Time => Times.All is [var first, ..] ? first.At : null;

    /// <summary>The time; null if it is unknown.</summary>
    public DateTimeOffset? At => Time?.In(Zone);

    /// <summary>The number of late days, after any extension.</summary>
    public int Days => At is { } at ? DaysAt(at) : 0;

    /// <inheritdoc cref="SubmissionTimes.Written"/>
    public IEnumerable<WrittenTime> Written => Times.Written;

    /// <inheritdoc cref="SubmissionTimes.InRoster"/>
    public IEnumerable<WrittenTime> InRoster => Times.InRoster;

    /// <summary>The version that has this time. It may be a teammate's copy.</summary>
    public SubmittedVersion Version => version;

    /// <summary>Whether it is an attempt whose time stands beside the submission's name.</summary>
    public bool IsBesideName =>
        version.TimeBasis is TimeBasis.Name or TimeBasis.Postponement && (version.Git is null || version.IsTimedByDownload);

    /// <summary>The lateness that an attempt would have without the instructor's decision.</summary>
    public Lateness Undecided => field ??= new(name, version with { DecidedAt = null }, authors, team, ofClass, known);

    /// <inheritdoc cref="SubmissionTimes.IsOfCommit"/>
    public bool IsOfCommit => Times.IsOfCommit;

    /// <summary>Whether its time was first read with other sources.</summary>
    public bool IsOutdated => Times.Outdated() is not null;

    /// <summary>Whether the roster has a time for its authors.</summary>
    public bool IsInRoster => Times.Rows.Any(row => row.HandedInAt is not null);

    private SubmissionTimes Times => field ??= new SubmissionTimes(name, version, authors, Zone, known) { GradedAt = GradedAt };

    private DateTimeZone Zone => ofClass?.Zone ?? Zones.OfMachine;

    /// <summary>Whether its time stands beside the name of a clone, and not beside a commit.</summary>
    public bool IsBesideNameOf(CloneState head) => Times.TimedByName == head;

    /// <summary>Subtracts the penalty from a score. Work without a known time has none.</summary>
    /// <param name="score">The points of the scenarios.</param>
    /// <param name="lateDays">The shared late days that the student spends on this lab.</param>
    public decimal ScoreOf(int score, int lateDays = 0)
    {
        if (At is not { } at || _deadline is null)
            return score;

        return _deadline.WithLateDays(lateDays).ScoreOf(score, at);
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

    /// <summary>Tells apart the times that can have different penalties.</summary>
    /// <remarks>The class's deadline counts, too, so that an extension takes no commit out of the choice.</remarks>
    public (LatePeriod? OfClass, LatePeriod? Own) PeriodOf(DateTimeOffset at) => (ofClass?.LatePeriodOf(at), _deadline?.LatePeriodOf(at));

    /// <summary>Whether a time is late without any extension.</summary>
    public bool IsAfterDeadline(DateTimeOffset at) => ofClass?.DaysLate(at) > 0;

    /// <summary>Counts the late days of work of another time, after any extension.</summary>
    public int DaysAt(DateTimeOffset at) => _deadline?.DaysLate(at) ?? 0;

    /// <summary>Says how late work of another time is, as in "24 Oct 20:00, on time".</summary>
    public string Describe(DateTimeOffset at) => ofClass is null ? Moment.Write(at) : $"{Write(at, ofClass)}, {Verdict(DaysAt(at))}";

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

    /// <summary>Says how late the work is, with the source of each fact; null if that can't matter.</summary>
    public Fact? Describe(int score)
    {
        bool canHavePenalty = ofClass is not null && At is not null;
        if (version.IsLate == true && !canHavePenalty)
            return new Fact("marked as late by Canvas, but no penalty applies", Reasons.Waived);

        if (ofClass is null || _deadline is null)
            return null;

        if (At is { } at)
            return new Fact($"{TimeText(at, ofClass)}; {ExtensionText(ofClass, _deadline)}", ReasonToCheck(score, at, ofClass));

        return version.IsLate == false
            ? new Fact("on time: Canvas doesn't mark it as late")
            : new Fact("the time is unknown, so it counts as on time", Reasons.NoTime);
    }

    private TimeDoubts? DoubtsAbout(int score, int lateDays)
    {
        if (ofClass is null || _deadline is not { HasPenalty: true })
            return null;

        return new TimeDoubts(name, version, Times, ofClass.WithLateDays(lateDays), _deadline.WithLateDays(lateDays))
        {
            Score = score,
            Kept = ScoreOf(score, lateDays),
        };
    }

    private string? ReasonToCheck(int score, DateTimeOffset at, Deadline common)
    {
        if (ScoreOf(score) < score)
            return Reasons.Penalty;

        bool isAfterDeadline = (common with { GraceMinutes = 0 }).DaysLate(at) > 0;
        if (isAfterDeadline)
            return Reasons.Waived;

        return Times.Decided is null ? null : Reasons.DecidedTime;
    }

    private static string Verdict(int days) => days == 0 ? "on time" : $"{Count(days, "day")} late";

    private string TimeText(DateTimeOffset at, Deadline common)
    {
        string verdict = Verdict(Days);
        string grace = common.GraceMinutes > 0 ? $", with {Count(common.GraceMinutes, "minute")} of grace" : "";
        string free = common.FreeDays > 0 ? $", with {Count(common.FreeDays, "free day")}" : "";
        return $"{verdict}: submitted {Write(at, common)} ({Times.All[0].Source}); due {Write(common.End, common)}{grace}{free}";
    }

    private string ExtensionText(Deadline common, Deadline own)
    {
        if (own.End <= common.End)
            return "no extension";

        var extensions = _teamRows.SelectMany(row => row.Extensions, (row, extension) => (Extension: extension, row.Place));
        var longest = extensions.LastOrDefault(one => common.With([one.Extension]).End == own.End);
        return $"an extension {longest.Extension} ({longest.Place})";
    }

    private static string Write(DateTimeOffset time, Deadline common)
    {
        var clock = Moment.Of(time, common.Zone).Clock;
        string format = clock.Year == common.Due.Clock.Year ? "d MMM HH:mm" : "d MMM yyyy HH:mm";
        return clock.ToString(format, CultureInfo.InvariantCulture);
    }
}
