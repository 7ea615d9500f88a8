namespace Labs.Grader.Classes;

/// <summary>Works out which of a student's attempts (uploads) the instructor meant when entering a submission time for the whole
/// submission. Such a hand-entered time is called an <i>override</i>.</summary>
/// <remarks>
/// <para>For example, the instructor waives Ana's delay by entering a time in the row <c>ana</c> of <c>decisions.csv</c>. Then Ana uploads
/// again. The override must stay with the first upload, or else the new one would count as on time, too.</para>
/// <para>Attempts are identified by the hash of their sources, and <see cref="AttemptLog"/> lists those that earlier runs saw. The
/// <i>default version</i> is usually the latest attempt. The first of these rules that applies decides:</para>
/// <list type="number">
/// <item>An attempt's own row, such as <c>lab.zip~3f2a91c</c>, claims the override. That attempt gets it.</item>
/// <item>An earlier run has bound the override to an attempt (<see cref="TimeBindings"/>). The override stays there.</item>
/// <item>The default version is in the log, so the instructor could have seen it. It gets the override.</item>
/// <item>A logged attempt for which the time is plausible gets the override. If there is none, the default version does.</item>
/// </list>
/// <para>The result may be a guess, and <see cref="CandidateAttempts"/> later checks whether the instructor must be asked. The commits of a
/// Git clone are not attempts, and <see cref="CandidateCommits"/> deals with them.</para>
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
        // The scope Sources marks the result as certain.
        if (FindClaimedByOwnRow(attempts, time) is { } named)
            return new OverrideTarget(named.Hash, time, OverrideScope.Sources);

        // Rule 2. A time can be bound to several hashes, as when one upload has several folders. Prefer a hash that is in the download.
        string[] boundHashes = bindings.HashesOfOverride(submission, time);
        string? hash = boundHashes.Length > 0
            ? downloaded.Concat(attempts.Select(attempt => attempt.Hash)).FirstOrDefault(boundHashes.Contains)
            : GuessForNewOverride(attempts, time, defaultHash: downloaded[0]);
        if (hash is null)
            return null;

        // Both scopes mark a guess. With Submission an earlier attempt may have been meant, and with Postponement a later attempt.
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

    // Rule 1. An attempt's own row is named by its LabelWithHash. The row claims the override if it repeats the time. Failing that, it does
    // so if it says 'counts' (ChoiceOf), and the override confirms the attempt's time or makes a late attempt earlier.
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

        return withoutOverride.Find(attempt => IsPlausible(time, attempt))?.Hash;
    }

    // Whether the instructor could plausibly have entered this time for this attempt.
    private bool IsPlausible(Moment time, LoggedAttempt attempt)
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
        // At is the submission time in the log. It is null if no run could settle the time.
        if (attempt.At is null)
            return false;

        var logged = InstantOf(attempt.At);
        bool isLate = deadline?.DaysLate(logged) > 0;
        return InstantOf(time) == logged || (isLate && InstantOf(time) < logged);
    }

    // Whether the override is later than the attempt's logged time, which suggests that it may be meant for a later attempt. The log has no
    // seconds, so the difference must be at least a minute.
    private bool Postpones(Moment time, LoggedAttempt? attempt) =>
        attempt?.At is { } logged && InstantOf(logged).AddMinutes(1) <= InstantOf(time);

    private DateTimeOffset InstantOf(Moment time) => time.ToInstant(deadline?.Zone ?? Zones.OfMachine);
}
