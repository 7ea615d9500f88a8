namespace Labs.Grader.Classes;

/// <summary>Decides which attempt the instructor meant by a time override that was entered for a whole submission.</summary>
/// <remarks>
/// <para>For example, the instructor waives Ana's delay by entering a time in the row <c>ana</c> of <c>decisions.csv</c>. Then Ana uploads
/// again. The override must stay with the first upload, or else the new one would count as on time, too.</para>
/// <para>The <i>default version</i> is the one that gets the override if nothing speaks against it, usually the latest attempt. The first
/// of these rules that applies decides:</para>
/// <list type="number">
/// <item>An attempt's own row, <c>FILE~HASH</c>, repeats the time, or says 'counts' and the time is plausible for that attempt.</item>
/// <item>An earlier run has bound the override to an attempt.</item>
/// <item>An earlier run has logged the default version, so the instructor could see it. Then it gets the override.</item>
/// <item>The latest logged attempt that the override fits gets it. If none fits, the default version does.</item>
/// </list>
/// <para>The result's <see cref="OverrideKind"/> says how certain this is. Later, <see cref="CandidateAttempts"/> checks whether the
/// instructor must be asked. A clone's commits are no attempts; <see cref="CandidateCommits"/> deals with them.</para>
/// </remarks>
internal sealed class OverrideTargetFinder(Decisions decisions, AttemptLog log, TimeBindings bindings, Deadline? deadline)
{
    /// <summary>Finds the attempt that a submission's override is for, unless it simply goes to the default version.</summary>
    /// <param name="submission">The submission's name.</param>
    /// <param name="downloaded">The hashes of the download's versions, the default version first.</param>
    /// <returns>The attempt; null if there is no override, or if it is left to the default version.</returns>
    public OverrideTarget? FindUnlessDefault(string submission, IReadOnlyList<string> downloaded)
    {
        if (decisions.TimeOf(submission) is not { } time)
            return null;

        var attempts = LoggedAttemptsOf(submission, downloaded);
        if (NamedByOwnRow(attempts, time) is { } named)
            return new OverrideTarget(named.Hash, time, OverrideKind.ForSources);

        string[] bound = bindings.HashesOfOverride(submission, time);
        string? hash = bound.Length > 0
            ? downloaded.Concat(attempts.Select(attempt => attempt.Hash)).FirstOrDefault(bound.Contains)
            : GuessForNewOverride(attempts, time, defaultHash: downloaded[0]);
        if (hash is null)
            return null;

        var target = attempts.Find(attempt => attempt.Hash == hash);
        return new OverrideTarget(hash, time, Postpones(time, target) ? OverrideKind.Postponement : OverrideKind.ForSubmission);
    }

    // The attempts that the download still has come first, in its order. The others follow, the latest first.
    private List<LoggedAttempt> LoggedAttemptsOf(string submission, IReadOnlyList<string> downloaded)
    {
        var latestFirst = log.BySubmission[submission].Reverse().ToList();
        var stillDownloaded = downloaded.SelectMany(hash => latestFirst.Where(attempt => attempt.Hash == hash));
        return [.. stillDownloaded.Union(latestFirst)];
    }

    private LoggedAttempt? NamedByOwnRow(List<LoggedAttempt> attempts, Moment time) =>
        attempts.Find(attempt => decisions.TimeOf(attempt.LastingName) == time)
        ?? attempts.Find(attempt => decisions.ChoiceOf(attempt.LastingName) is not null && ConfirmsOrReducesLateness(time, attempt));

    // Rules 3 and 4, where null stands for the default version. An attempt with an override in its own row needs no other one.
    private string? GuessForNewOverride(List<LoggedAttempt> attempts, Moment time, string defaultHash)
    {
        var withoutOverride = attempts.FindAll(attempt => decisions.TimeOf(attempt.LastingName) is null);
        if (withoutOverride.Exists(attempt => attempt.Hash == defaultHash))
            return null;

        return withoutOverride.Find(attempt => Fits(time, attempt))?.Hash;
    }

    private bool Fits(Moment time, LoggedAttempt attempt)
    {
        // Canvas has no times, but marks the late attempts. Only these need an override.
        if (attempt.IsLate is { } isMarkedLate)
            return isMarkedLate;

        // Any time fits if the instructor has entered it for a question about this attempt, or is correcting an earlier override of it.
        bool answersQuestion = decisions.AnswersWithTime(attempt.Submission);
        bool hadAnotherOverride = bindings.HadOverride(attempt.Submission, attempt.Hash);
        return ConfirmsOrReducesLateness(time, attempt) || answersQuestion || hadAnotherOverride;
    }

    private bool ConfirmsOrReducesLateness(Moment time, LoggedAttempt attempt)
    {
        if (attempt.At is null)
            return false;

        var logged = InZone(attempt.At);
        bool isLate = deadline?.DaysLate(logged) > 0;
        return InZone(time) == logged || (isLate && InZone(time) < logged);
    }

    // The log has no seconds, so only a whole minute shows that the override is later.
    private bool Postpones(Moment time, LoggedAttempt? attempt) =>
        attempt?.At is { } logged && InZone(logged).AddMinutes(1) <= InZone(time);

    private DateTimeOffset InZone(Moment time) => time.In(deadline?.Zone ?? Zones.OfMachine);
}
