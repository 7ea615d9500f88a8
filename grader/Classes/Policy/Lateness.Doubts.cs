namespace Labs.Grader.Classes;

/// <content>Finds the evidence that would lead to another score.</content>
internal sealed partial class Lateness
{
    private const string WriteTime = $"write its time in the column 'submitted' of {Decisions.FileName}";

    // A time that is further from the deadline probably has a wrong year, or its numbers in another order.
    private static readonly TimeSpan DistanceMax = TimeSpan.FromDays(180);

    /// <summary>Returns the question if some evidence leads to another score; null if none does.</summary>
    /// <param name="score">The points of the scenarios, or the lab's maximum if they are not known yet.</param>
    /// <param name="othersHaveTimes">Whether most submissions have a time.</param>
    public OpenQuestion? Question(int score, bool othersHaveTimes)
    {
        if (_deadline is not { HasPenalty: true }) return null;
        if (At is not { } at) return WithoutTime(score, othersHaveTimes);
        bool isConfirmed = candidate.DecidedAt is null && (candidate is { At: not null } or { IsLate: false } || Commit is not null);
        if (!isConfirmed && Written.FirstOrDefault(time => known.IsOutdated(time, candidate.Hash)) is { } old)
        {
            string fix = $"{WriteTime}; if the old time is still right, delete the lines of {old.Student} in {ResultsLayout.Times}";
            return new(QuestionKind.Score, $"{name} has changed since its time {old.Clock} was read from the {old.Source}", fix, [name]);
        }

        return (Contradiction(score, at) ?? Mark(score, at)) is { } problem
            ? new(QuestionKind.Score, $"{name} {problem}", WriteTime, [name])
            : UnclearExtension(score, at);
    }

    private bool Differs(int score, DateTimeOffset at) => ScoreAt(score, at) != ScoreOf(score);

    private string? Contradiction(int score, DateTimeOffset at)
    {
        var (time, source) = Times[0];
        if (Times.Find(one => Differs(score, one.At.In(Zone))) is ({ } other, var otherSource))
            return $"has two times: {time} ({source}) and {other} ({otherSource})";
        if (time.IsDateOnly && Differs(score, (time with { Clock = time.Clock.Date.AtMidnight() }).In(Zone)))
            return $"has only a date ({source}), but the penalty depends on the time of day";
        if (Written.Any() && (ofClass!.End - at > DistanceMax || (candidate.DecidedAt is null && at - ofClass.End > DistanceMax)))
            return $"has the time {time} ({source}), which is more than {DistanceMax.Days} days from the deadline";
        return Times.Count == 1 && Commit?.Doubt is var (possible, reason) && Differs(score, possible)
            ? $"has the time {time} ({source}), but {reason}"
            : null;
    }

    // A platform may have another due date than the grader. It knows no grace, and counts the seconds of the deadline's minute.
    private string? Mark(int score, DateTimeOffset at)
    {
        if (candidate.DecidedAt is not null) return null;
        string? moodle = candidate.Age > 0 ? null : _rows.Max(row => row.LateMark);
        bool isEarly = candidate.Age == 0 && (ofClass! with { GraceMinutes = 0 }).DaysLate(at.AddMinutes(1)) == 0;
        bool costsPoints = ScoreOf(score) < score;
        string? mark = (candidate.IsLate, moodle) switch
        {
            (false, _) when costsPoints => "Canvas doesn't mark it as late",
            (true, _) when isEarly => "Canvas marks it as late",
            (_, "") when costsPoints => "Moodle doesn't mark it as late",
            (_, [_, ..] words) when isEarly || (Extension.SumIn(words) is { } delay && Differs(score, ofClass!.End + delay)
                && Differs(score, _deadline!.End + delay)) => $"Moodle says '{words}'",
            _ => null,
        };
        return mark is null ? null : $"has the time {Times[0].At} ({Times[0].Source}), but {mark}";
    }

    private OpenQuestion? UnclearExtension(int score, DateTimeOffset at)
    {
        bool costsPoints = ScoreOf(score) < score;
        // An extension that was read answers the question about a cell that can't be.
        var unread = _team.SelectMany(row => row.UnreadExtensions).FirstOrDefault(cell =>
            cell.Value is { } extension ? ofClass!.With([extension]).ScoreOf(score, at) > ScoreOf(score) : costsPoints && !IsExtended);
        if (unread is not null) return new(QuestionKind.Score, $"{name} is late, but {unread.Problem}", unread.Fix, []);
        // Moodle lists everyone's due date, and has its own marks.
        var (odd, place) = _team.Where(row => row.LateMark is null).SelectMany(row => row.Extensions, (row, one) => (one, row.Place))
            .FirstOrDefault(one => one.one.Until?.In(Zone) is { } until && (until < ofClass!.End
                ? costsPoints
                : until - ofClass.End > DistanceMax && ofClass.ScoreOf(score, at) < ScoreOf(score)));
        return odd is null ? null : new(
            QuestionKind.Score,
            $"{name} is late, and {place} has an extension {odd}, which ends {(odd.Until!.In(Zone) < ofClass!.End ? "before" : "long after")} the deadline",
            "correct the date in the roster, or write the extension as a number of days",
            []);
    }

    private OpenQuestion? WithoutTime(int score, bool othersHaveTimes)
    {
        var unread = _rows.SelectMany(row => row.UnreadTimes)
            .FirstOrDefault(cell => cell.Value is null || Differs(score, cell.Value.In(Zone)));
        string? problem = candidate.IsLate is { } isLate ? isLate ? "is marked as late, but the time is unknown" : null
            : candidate.Uploads is [{ UnreadTime: { } text }, ..] ? $"has the time '{text}', which can't be read"
            : unread is not null ? $"has no known time, but {unread.Problem}"
            : candidate.Git is not null ? "has no known time, because its clone has no commit with these sources that Git can read"
            : othersHaveTimes ? "has no known time, although most submissions have one"
            : null;
        string fix = unread is null ? WriteTime : $"{WriteTime}; or {unread.Fix}";
        return problem is null ? null : new(QuestionKind.Score, $"{name} {problem}", fix, [name]);
    }
}
