using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>All that is known about the time of one version of a submission, and what that costs.</summary>
internal sealed class Lateness
{
    // Any penalty takes something off this score, and leaves something of it unless it leaves nothing of any.
    private const int AnyScore = 1_000_000;
    private const string WriteTime = $"write its time in the column 'submitted' of {Decisions.FileName}";

    private readonly Candidate _candidate;
    private readonly RosterStudent[] _rows;
    private readonly Deadline? _ofClass;
    private readonly Deadline? _deadline;
    private readonly List<(Moment At, string Source)> _times;

    /// <summary>Collects the times.</summary>
    /// <param name="candidate">The version.</param>
    /// <param name="authors">The students who get its points.</param>
    /// <param name="deadline">The class's deadline; null if there is none.</param>
    /// <param name="committed">The commit's date when these sources were graded; null if there is none.</param>
    public Lateness(Candidate candidate, IReadOnlyList<RosterStudent> authors, Deadline? deadline, DateTimeOffset? committed = null)
    {
        (_candidate, _rows, _ofClass) = (candidate, [.. authors.SelectMany(author => author.Rows())], deadline);
        _deadline = deadline?.With(authors.SelectMany(author => author.Extensions));
        _times = candidate.DecidedAt is { } decided ? [(decided, Decisions.FileName)] : Times(committed);
        At = Time?.In(Zone);
        Days = At is { } at ? _deadline?.DaysLate(at) ?? 0 : 0;
    }

    /// <summary>The time as it was written, with or without a zone; null if it is unknown.</summary>
    public Moment? Time => _times.Count > 0 ? _times[0].At : null;

    /// <summary>The time; null if it is unknown.</summary>
    public DateTimeOffset? At { get; }

    /// <summary>The number of late days, after any extension.</summary>
    public int Days { get; }

    /// <summary>A value that orders versions by their penalty: it is lower for a higher one, and 0 if no points are left.</summary>
    public decimal Left => ScoreOf(AnyScore);

    private DateTimeZone Zone => _deadline?.Zone ?? Zones.OfMachine;

    /// <summary>Subtracts the penalty from a score.</summary>
    /// <param name="score">The points of the scenarios.</param>
    /// <param name="freeDays">More days without a penalty.</param>
    public decimal ScoreOf(int score, int freeDays = 0) =>
        At is { } at && _deadline is not null ? (_deadline with { FreeDays = _deadline.FreeDays + freeDays }).ScoreOf(score, at) : score;

    /// <summary>Whether work of another time would keep some of its points.</summary>
    public bool LeavesPoints(DateTimeOffset at) => _deadline is null || _deadline.ScoreOf(AnyScore, at) > 0;

    /// <summary>Returns the question if some evidence leads to another penalty; null if none does.</summary>
    /// <param name="name">The submission's name.</param>
    /// <param name="othersHaveTimes">Whether most submissions have a time.</param>
    public OpenQuestion? Question(string name, bool othersHaveTimes)
    {
        if (_deadline is not { HasPenalty: true }) return null;
        if (At is not { } at) return WithoutTime(name, othersHaveTimes);
        if (Contradiction(at) is { } problem) return new(QuestionKind.Time, $"{name} {problem}", WriteTime, [name]);
        // An extension that was read answers the question about a cell that can't be.
        bool hasExtension = _rows.Any(row => row.Extensions.Count > 0);
        var unread = _rows.SelectMany(row => row.UnreadExtensions).FirstOrDefault(cell => cell.Value is { } extension
            ? _ofClass!.With([extension]).ScoreOf(AnyScore, at) > Left
            : Left < AnyScore && !hasExtension);
        return unread is null ? null : new(QuestionKind.Time, $"{name} is late, but {unread.Problem}", unread.Fix, []);
    }

    // The first time counts, unless another has a different penalty.
    private List<(Moment At, string Source)> Times(DateTimeOffset? committed)
    {
        // A roster has only the time of the latest attempt. A date adds nothing to the download's time on that day.
        var times = _rows.Where(row => row.HandedInAt is { } at && (_candidate is { Age: 0 } or { At: null, IsLate: null })
                && !(at.IsDateOnly && at.Clock.Date == _candidate.At?.Clock.Date))
            .Select(row => (At: row.HandedInAt!, Source: row.Place)).OrderByDescending(time => time.At.In(Zone)).ToList();
        if (_candidate.At is { } own) times.Add((own, "the download"));
        if (_candidate.ReceiptAt is { } receipt) times.Add((receipt, "its receipt"));
        // Work is committed before it is handed in, so only a later commit contradicts the roster.
        return _candidate is { At: null, IsLate: null } && (committed ?? _candidate.Git?.Value.At) is { } commit
            && times.TrueForAll(time => time.At.In(Zone) < commit)
            ? [.. times, (Moment.Of(commit), "its last commit")]
            : times;
    }

    private string? Contradiction(DateTimeOffset at)
    {
        var (time, source) = _times[0];
        if (_times.Find(one => Differs(one.At)) is ({ } other, var otherSource))
            return $"has two times: {time} ({source}) and {other} ({otherSource})";
        if (time.IsDateOnly && Differs(time with { Clock = time.Clock.Date.AtMidnight() }))
            return $"has only a date ({source}), but the penalty depends on the time of day";
        if (_candidate.DecidedAt is not null) return null;
        // A platform knows no grace, and counts the seconds of the deadline's minute.
        bool isEarly = (_ofClass! with { GraceMinutes = 0 }).DaysLate(at.AddMinutes(1)) == 0;
        string? mark = _candidate.IsLate == false ? Left < AnyScore ? "Canvas doesn't mark it as late" : null
            : !isEarly || _candidate.Age > 0 ? null
            : _candidate.IsLate == true ? "Canvas marks it as late"
            : _rows.Where(row => row.LateMark is not null).Select(row => $"Moodle says '{row.LateMark}'").FirstOrDefault();
        return mark is null ? null : $"has the time {time} ({source}), but {mark}";
    }

    private bool Differs(Moment time) => _deadline!.ScoreOf(AnyScore, time.In(Zone)) != Left;

    private OpenQuestion? WithoutTime(string name, bool othersHaveTimes)
    {
        var unread = _rows.SelectMany(row => row.UnreadTimes).FirstOrDefault(cell => cell.Value is null || Differs(cell.Value));
        string? problem = _candidate.IsLate is { } isLate ? isLate ? "is marked as late, but the time is unknown" : null
            : _candidate.UnreadTime is { } text ? $"has the time '{text}', which can't be read"
            : unread is not null ? $"has no known time, but {unread.Problem}"
            : _candidate.Git is not null ? "has no known time, because Git can't read its clone"
            : othersHaveTimes ? "has no known time, although most submissions have one"
            : null;
        string fix = unread is null ? WriteTime : $"{WriteTime}; or {unread.Fix}";
        return problem is null ? null : new(QuestionKind.Time, $"{name} {problem}", fix, [name]);
    }
}
