using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>All that is known about the time of one version of a submission, and what that costs.</summary>
internal sealed class Lateness
{
    private readonly Candidate _candidate;
    private readonly IReadOnlyList<RosterStudent> _authors;
    private readonly Deadline? _deadline;

    /// <summary>Collects the times.</summary>
    /// <param name="candidate">The version.</param>
    /// <param name="authors">The students who get its points.</param>
    /// <param name="deadline">The class's deadline; null if there is none.</param>
    /// <param name="committed">The commit's date when these sources were graded; null if there is none.</param>
    public Lateness(Candidate candidate, IReadOnlyList<RosterStudent> authors, Deadline? deadline, DateTimeOffset? committed = null)
    {
        (_candidate, _authors, _deadline) = (candidate, authors, deadline?.With(authors.SelectMany(author => author.Extensions)));
        // The instructor's word beats the platform's, and the platform's beats a commit's date, which students can set themselves. A
        // roster has only the time of the latest attempt.
        At = candidate.DecidedAt?.In(Zone)
            ?? (candidate is { Age: 0 } or { At: null, IsLate: null } ? authors.Max(author => author.HandedInAt?.In(Zone)) : null)
            ?? candidate.At?.In(Zone)
            ?? (candidate.IsLate is null ? committed ?? candidate.Git?.Value.At : null);
    }

    /// <summary>The time; null if it is unknown.</summary>
    public DateTimeOffset? At { get; }

    /// <summary>The number of late days, after any extension.</summary>
    public int Days => At is { } at ? _deadline?.DaysLate(at) ?? 0 : 0;

    private DateTimeZone Zone => _deadline?.Zone ?? Zones.OfMachine;

    /// <summary>Subtracts the penalty from a score.</summary>
    /// <param name="score">The points of the scenarios.</param>
    /// <param name="freeDays">More days without a penalty.</param>
    public decimal ScoreOf(int score, int freeDays = 0) =>
        At is { } at && _deadline is not null ? (_deadline with { FreeDays = _deadline.FreeDays + freeDays }).ScoreOf(score, at) : score;

    /// <summary>Says why the penalty may be wrong, as the words after the submission's name; null if nothing suggests that.</summary>
    /// <param name="othersHaveTimes">Whether the download has the times of most submissions.</param>
    public string? Doubt(bool othersHaveTimes)
    {
        if (_deadline is not { HasPenalty: true }) return null;
        if (At is not null)
        {
            return Days > _deadline.FreeDays && _candidate.DecidedAt is null
                && _authors.Select(author => author.ExtensionDoubt).FirstOrDefault(doubt => doubt is not null) is { } extension
                ? $"is late, but {extension}"
                : null;
        }

        if (_candidate.IsLate is { } isLate) return isLate ? "is marked as late, but the time is unknown" : null;
        if (_candidate.UnreadTime is { } text) return $"has the time '{text}', which can't be read";
        return _authors.SelectMany(author => author.UnreadTimes)
            .FirstOrDefault(time => time.At is null || _deadline.DaysLate(time.At.In(Zone)) > 0) is { } unread
            ? $"has no known time, but {unread.Doubt}"
            : _candidate.Git is not null ? "has no known time, because Git can't read its clone"
            : othersHaveTimes ? "has no known time, although most submissions have one"
            : null;
    }
}
