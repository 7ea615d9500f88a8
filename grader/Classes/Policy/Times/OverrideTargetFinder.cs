namespace Labs.Grader.Classes;

/// <summary>Works out which of a student's attempts (uploads) the instructor meant when entering a submission time for the whole
/// submission. Such a hand-entered time is called an <i>override</i>.</summary>
/// <remarks>
/// <para>For example, the instructor waives Ana's delay by entering a time in the row <c>ana</c> of <c>decisions.csv</c>. Then Ana uploads
/// again. The override must stay with the first upload, or else the new one would count as on time, too.</para>
/// <para>Attempts are identified by the hash of their sources, and <see cref="AttemptLog"/> lists those that earlier runs saw. The
/// <i>default version</i>, usually the latest attempt, gets the override if nothing speaks against it. The first of these rules that
/// applies decides:</para>
/// <list type="number">
/// <item>An attempt's own row (its <c>LabelWithHash</c>, such as <c>lab.zip~3f2a91c</c>) repeats the time, or says 'counts' while the time
/// is plausible for that attempt. That attempt gets the override.</item>
/// <item>An earlier run has tied the override to an attempt (<see cref="TimeBindings"/>). The override stays there.</item>
/// <item>The default version is in the log, so the instructor could have seen it. It gets the override.</item>
/// <item>The latest logged attempt for which the time is plausible gets the override. If there is none, the default version does.</item>
/// </list>
/// <para>The result's <see cref="OverrideScope"/> says how certain this is. Later, <see cref="CandidateAttempts"/> checks whether the
/// instructor must be asked. The commits of a Git clone are not attempts, and <see cref="CandidateCommits"/> deals with them.</para>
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
        if (FindClaimedByOwnRow(attempts, time) is { } named)
            return new OverrideTarget(named.Hash, time, OverrideScope.Sources);

        string[] boundHashes = bindings.HashesOfOverride(submission, time);
        string? hash = boundHashes.Length > 0
            ? downloaded.Concat(attempts.Select(attempt => attempt.Hash)).FirstOrDefault(boundHashes.Contains)
            : GuessForNewOverride(attempts, time, defaultHash: downloaded[0]);
        if (hash is null)
            return null;

        var target = attempts.Find(attempt => attempt.Hash == hash);
        return new OverrideTarget(hash, time, Postpones(time, target) ? OverrideScope.Postponement : OverrideScope.Submission);
    }

    // Lists the logged attempts in order of preference: those still in the download, in its order, and then the rest, latest first.
    private List<LoggedAttempt> LoggedAttemptsOf(string submission, IReadOnlyList<string> downloaded)
    {
        var latestFirst = log.BySubmission[submission].Reverse().ToList();
        var stillDownloaded = downloaded.SelectMany(hash => latestFirst.Where(attempt => attempt.Hash == hash));
        return [.. stillDownloaded.Union(latestFirst)];
    }

    // Rule 1.
    private LoggedAttempt? FindClaimedByOwnRow(List<LoggedAttempt> attempts, Moment time) =>
        attempts.Find(attempt => decisions.TimeOf(attempt.LabelWithHash) == time)
        ?? attempts.Find(attempt => decisions.ChoiceOf(attempt.LabelWithHash) is not null && ConfirmsOrReducesLateness(time, attempt));

    // Rules 3 and 4. Returns the attempt's hash, or null for the default version. Attempts that have an override in their own row are
    // skipped, because they don't need another.
    private string? GuessForNewOverride(List<LoggedAttempt> attempts, Moment time, string defaultHash)
    {
        var withoutOverride = attempts.FindAll(attempt => decisions.TimeOf(attempt.LabelWithHash) is null);
        if (withoutOverride.Exists(attempt => attempt.Hash == defaultHash))
            return null;

        return withoutOverride.Find(attempt => Fits(time, attempt))?.Hash;
    }

    // Whether the instructor could plausibly have entered this time for this attempt.
    private bool Fits(Moment time, LoggedAttempt attempt)
    {
        // Canvas exports no times, but marks the late attempts. Only those need an override.
        if (attempt.IsLate is { } isMarkedLate)
            return isMarkedLate;

        // Any time is plausible if the instructor entered it in answer to the grader's question about this submission, or is correcting an
        // earlier override of this attempt.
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

    // Whether the override is later than the attempt's logged time, which suggests that it may be meant for a later attempt. The log has no
    // seconds, so the difference must be at least a minute.
    private bool Postpones(Moment time, LoggedAttempt? attempt) =>
        attempt?.At is { } logged && InZone(logged).AddMinutes(1) <= InZone(time);

    private DateTimeOffset InZone(Moment time) => time.ToInstant(deadline?.Zone ?? Zones.OfMachine);
}
