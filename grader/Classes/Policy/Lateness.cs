using System.Globalization;
using NodaTime;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>All that is known about the time of one version of a submission, and what that costs.</summary>
/// <param name="name">The submission's name.</param>
/// <param name="candidate">The version.</param>
/// <param name="authors">The students who have handed it in.</param>
/// <param name="team">The students who share its score, and so their extensions.</param>
/// <param name="ofClass">The class's deadline; null if there is none.</param>
/// <param name="known">The sources that the written times are for.</param>
internal sealed partial class Lateness(
    string name, Candidate candidate, IReadOnlyList<RosterStudent> authors, RosterStudent[] team, Deadline? ofClass, KnownTimes known)
{
    private readonly RosterStudent[] _rows = [.. authors.SelectMany(author => author.Rows())];
    private readonly RosterStudent[] _team = [.. team.SelectMany(member => member.Rows())];
    private readonly Deadline? _deadline = ofClass?.With(team.SelectMany(member => member.Extensions));

    /// <summary>The time that these sources had when they were graded; null if it is unknown.</summary>
    public DateTimeOffset? GradedAt { get; init; }

    /// <summary>The time as it was written, with or without a zone; null if it is unknown.</summary>
    public Moment? Time => Times is [var first, ..] ? first.At : null;

    /// <summary>The time; null if it is unknown.</summary>
    public DateTimeOffset? At => Time?.In(Zone);

    /// <summary>The number of late days, after any extension.</summary>
    public int Days => At is { } at ? _deadline?.DaysLate(at) ?? 0 : 0;

    /// <summary>The times from the decisions or the roster, which don't change by themselves when the sources do.</summary>
    public IEnumerable<WrittenTime> Written => candidate.DecidedAt is { } decided
        ? [new(name, decided, "decision")]
        : Listed.Select(time => new WrittenTime(authors[0].Login, time.At, "roster"));

    private DateTimeZone Zone => ofClass?.Zone ?? Zones.OfMachine;

    private bool IsExtended => _deadline?.End > ofClass?.End;

    // A roster has only the time of the latest attempt. A date adds nothing to the download's time on that day.
    private IEnumerable<(Moment At, string Source)> Listed => _rows
        .Where(row => row.HandedInAt is { } at && (candidate is { Age: 0 } or { At: null, IsLate: null })
            && !(at.IsDateOnly && at.Clock.Date == candidate.At?.Clock.Date))
        .Select(row => (At: row.HandedInAt!, Source: row.Place)).OrderByDescending(time => time.At.In(Zone));

    // Work is committed before it is handed in, so only a later commit contradicts the roster.
    private CloneState? Commit => candidate is { At: null, IsLate: null, DecidedAt: null, Git.Value: { At: { } at } clone }
        && Listed.All(time => time.At.In(Zone) < at) ? clone : null;

    // The first time counts, unless another has a different penalty.
    private List<(Moment At, string Source)> Times =>
        field ??= candidate.DecidedAt is { } decided ? [(decided, Decisions.FileName)] : Found();

    /// <summary>Subtracts the penalty from a score.</summary>
    /// <param name="score">The points of the scenarios.</param>
    /// <param name="freeDays">More days without a penalty.</param>
    public decimal ScoreOf(int score, int freeDays = 0) =>
        At is { } at && _deadline is not null ? (_deadline with { FreeDays = _deadline.FreeDays + freeDays }).ScoreOf(score, at) : score;

    /// <summary>Returns what work of another time would keep of a score.</summary>
    public decimal ScoreAt(int score, DateTimeOffset at) => _deadline?.ScoreOf(score, at) ?? score;

    /// <summary>Says how late the work is, with the source of each fact; null if that can't matter.</summary>
    public Fact? Describe(int score)
    {
        if (ofClass is null || (candidate.IsLate == true && At is null))
            return candidate.IsLate == true ? new("marked as late by Canvas, but no penalty applies", Reasons.Waived) : null;
        if (At is not { } at)
        {
            return candidate.IsLate == false
                ? new("on time: Canvas doesn't mark it as late")
                : new("the time is unknown, so it counts as on time", Reasons.NoTime);
        }

        string text = $"{(Days == 0 ? "on time" : $"{Count(Days, "day")} late")}: submitted {Write(at)} ({Times[0].Source}); due {Write(ofClass.End)}"
            + (ofClass.GraceMinutes > 0 ? $", with {Count(ofClass.GraceMinutes, "minute")} of grace" : "")
            + (ofClass.FreeDays > 0 ? $", with {Count(ofClass.FreeDays, "free day")}" : "");
        var (extension, place) = Extensions().LastOrDefault(one => ofClass.With([one.Extension]).End == _deadline!.End);
        string? reason = ScoreOf(score) < score ? Reasons.Penalty
            : (ofClass with { GraceMinutes = 0 }).DaysLate(at) > 0 ? Reasons.Waived
            : candidate.DecidedAt is null ? null : Reasons.DecidedTime;
        return new(text + (IsExtended ? $"; an extension {extension} ({place})" : "; no extension"), reason);
    }

    private IEnumerable<(Extension Extension, string Place)> Extensions() =>
        _team.SelectMany(row => row.Extensions, (row, extension) => (extension, row.Place));

    private string Write(DateTimeOffset time) => Moment.Of(time, Zone).Clock is var clock && clock.Year == ofClass!.Due.Clock.Year
        ? clock.ToString("d MMM HH:mm", CultureInfo.InvariantCulture)
        : clock.ToString("d MMM yyyy HH:mm", CultureInfo.InvariantCulture);

    private List<(Moment At, string Source)> Found()
    {
        var times = Listed.ToList();
        // Moodle's time is that of the last change of any file, such as a report.
        if (times is [var listed, ..] && _rows.Any(row => row.LateMark is not null))
        {
            var earlier = known.Of(authors[0].Login, candidate.Hash).Where(at => at.Clock < listed.At.Clock);
            times.AddRange(earlier.Select(at => (at, "an earlier worksheet")));
        }

        if (candidate.At is { } own) times.Add((own, "the download"));
        if (candidate.Uploads is [{ ReceiptAt: { } receipt }, ..]) times.Add((receipt, "its receipt"));
        if (Commit is { At: { } committed } clone) times.Add((Moment.Of(committed), $"commit {clone.FirstCommit}"));
        // The same sources were handed in again, or the history was rewritten.
        if (GradedAt < (candidate.At?.In(Zone) ?? Commit?.At)) times.Add((Moment.Of(GradedAt.Value), "when these sources were graded"));
        return times;
    }
}
