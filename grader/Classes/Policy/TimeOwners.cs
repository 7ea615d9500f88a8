namespace Labs.Grader.Classes;

/// <summary>Ties the time beside a submission's name to an attempt that the instructor could see.</summary>
/// <remarks>If other attempts fit, too, <see cref="TimeMeanings"/> finds them.</remarks>
internal sealed class TimeOwners(Decisions decisions, AttemptLog log, KnownTimes known, Deadline? deadline)
{
    /// <inheritdoc cref="ImportSettings.OwnerOfTime"/>
    public TimeOwner? Find(string name, IReadOnlyList<string> hashes)
    {
        if (decisions.TimeOf(name) is not { } time) return null;
        var logged = log.BySubmission[name].Reverse().ToList();
        var latestFirst = hashes.SelectMany(hash => logged.Where(one => one.Hash == hash)).Union(logged).ToList();

        var named = latestFirst.Find(one => decisions.TimeOf(one.Name) == time)
            ?? latestFirst.Find(one => decisions.ChoiceOf(one.Name) is not null && Excuses(time, one));
        if (named is not null) return new TimeOwner(named.Hash, time, TimeBasis.Sources);

        string[] tied = known.DecidedFor(name, time);
        string? owner = tied.Length > 0
            ? hashes.Concat(logged.Select(one => one.Hash)).FirstOrDefault(tied.Contains)
            : OwnerOfNew(name, time, latestFirst, usual: hashes[0]);
        if (owner is null) return null;

        // The record has no seconds.
        bool isPostponed = logged.Find(one => one.Hash == owner)?.At is { } before && InZone(before).AddMinutes(1) <= InZone(time);
        return new TimeOwner(owner, time, isPostponed ? TimeBasis.Postponement : TimeBasis.Name);
    }

    // An upload that no run has seen gets the time only if it fits no other attempt. The same holds for one with a time in its own row.
    private string? OwnerOfNew(string name, Moment time, List<LoggedAttempt> latestFirst, string usual)
    {
        var open = latestFirst.FindAll(one => decisions.TimeOf(one.Name) is null);
        return open.Exists(one => one.Hash == usual) ? null : open.Find(Fits)?.Hash;

        bool Fits(LoggedAttempt attempt) =>
            attempt.IsLate ?? (Excuses(time, attempt) || decisions.AnswersWithTime(name) || known.WasDecided(name, attempt.Hash));
    }

    private bool Excuses(Moment time, LoggedAttempt attempt) =>
        attempt.At is { } at && (InZone(at) == InZone(time) || (InZone(at) > InZone(time) && deadline?.DaysLate(InZone(at)) > 0));

    private DateTimeOffset InZone(Moment time) => time.In(deadline?.Zone ?? Zones.OfMachine);
}
