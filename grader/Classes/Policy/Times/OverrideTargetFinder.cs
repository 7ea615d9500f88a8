namespace Labs.Grader.Classes;

/// <summary>Works out which of a student's uploads the instructor meant when entering a submission time beside the student's
/// name.</summary>
/// <remarks>
/// <para>Such a time is an <i>override</i>. For example, Ana's upload A is late, and a run of the grader logs it. The instructor forgives
/// the delay with the row <c>ana,,2026-10-05 23:59</c> in <c>decisions.csv</c>. Then Ana uploads B. The override must stay with A, or else
/// B would count as on time, too.</para>
/// <para>The code calls an upload an <i>attempt</i>, and identifies it by the hash of its sources. The <i>default</i> is the attempt that
/// gets the override if this class returns null. That is the latest attempt, unless it is empty or the instructor has ruled it out. The
/// first of these rules that applies decides:</para>
/// <list type="number">
/// <item>A second row names the attempt, as in <c>lab.zip~3f2a91c,counts</c>, and the time fits. That attempt gets the override.</item>
/// <item>An earlier run has read the override, and has bound it to an attempt's hash. The override stays there. In the example, this picks
/// A if the grader ran between the override and B.</item>
/// <item>The default is in the log, so the instructor could have seen it, and it has no override of its own. The default gets the override.
/// This picks A before B arrives, but B if a run logged B before the override was entered.</item>
/// <item>A logged attempt for which the time is plausible gets the override, or else the default does. This picks A if the override and B
/// are both new in this run.</item>
/// </list>
/// <para>Only rule 1 is certain. After the other rules, <see cref="CandidateAttempts"/> checks whether the instructor must be asked. Check
/// a change with <c>KeptAttemptTests</c>, <c>NewDownloadTests</c> and <c>TermTruthTests</c>.</para>
/// </remarks>
internal sealed class OverrideTargetFinder(Decisions decisions, AttemptLog log, TimeBindings bindings, Deadline? deadline)
{
    /// <summary>Finds the attempt that a submission's override is for.</summary>
    /// <param name="submission">The submission's name.</param>
    /// <param name="downloaded">The hashes of the sources in today's download of the submission, the default first. An attempt with several
    /// folders of sources has a hash for each.</param>
    /// <returns>The attempt, with a scope that says how certain the result is. Rules 1 and 2 may return the default, too. Null if there is
    /// no override, or if no rule picks out a hash, so that the default gets the override.</returns>
    public OverrideTarget? FindUnlessDefault(string submission, IReadOnlyList<string> downloaded)
    {
        if (decisions.TimeOf(submission) is not { } time)
            return null;

        var attempts = LoggedAttemptsOf(submission, downloaded);
        // Rule 1. The instructor has named the exact sources, so no other attempt can be meant.
        if (FindNamedBySecondRow(attempts, time) is { } named)
            return new OverrideTarget(named.Hash, time, OverrideScope.Sources);

        // Rule 2. A time can be bound to several hashes, as when one upload has several folders. Prefer a hash that is in the download.
        string[] boundHashes = bindings.HashesOfOverride(submission, time);
        string? hash = boundHashes.Length > 0
            ? downloaded.Concat(attempts.Select(attempt => attempt.Hash)).FirstOrDefault(boundHashes.Contains)
            : GuessForNewOverride(attempts, time, defaultHash: downloaded[0]);
        // Rule 2 finds nothing if the bound sources are neither downloaded nor logged. The default then gets the override, but TimeDoubts
        // notices that the time is bound to other sources, and asks the instructor.
        if (hash is null)
            return null;

        // This is a guess, and the scope says where to look for alternatives: among the later attempts for Postponement, and among the
        // earlier attempts for Submission.
        var target = attempts.Find(attempt => attempt.Hash == hash);
        return new OverrideTarget(hash, time, IsLaterThanLogged(time, target) ? OverrideScope.Postponement : OverrideScope.Submission);
    }

    // Lists the logged attempts in order of preference: those still in the download, in its order, and then the rest, latest first.
    private List<LoggedAttempt> LoggedAttemptsOf(string submission, IReadOnlyList<string> downloaded)
    {
        var latestFirst = log.BySubmission[submission].Reverse().ToList();
        var stillDownloaded = downloaded.SelectMany(hash => latestFirst.Where(attempt => attempt.Hash == hash));
        return [.. stillDownloaded.Union(latestFirst)];
    }

    // Looks at the rows that name exact sources, such as lab.zip~3f2a91c (LabelWithHash). Such a row identifies the attempt if:
    // - it has the same time as the override; or, failing that,
    // - it chooses the attempt to count (ChoiceOf is not null), and the override confirms the attempt's time or makes a late attempt
    //   earlier.
    private LoggedAttempt? FindNamedBySecondRow(List<LoggedAttempt> attempts, Moment time) =>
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
        bool wasAskedForTime = decisions.AnswersWithTime(attempt.Submission);
        bool hadAnotherOverride = bindings.HadOverride(attempt.Submission, attempt.Hash);
        return ConfirmsOrReducesLateness(time, attempt) || wasAskedForTime || hadAnotherOverride;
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

    // The log has no seconds, so the override must be at least a minute later than the attempt's logged time.
    private bool IsLaterThanLogged(Moment time, LoggedAttempt? attempt) =>
        attempt?.At is { } logged && InstantOf(logged).AddMinutes(1) <= InstantOf(time);

    private DateTimeOffset InstantOf(Moment time) => time.ToInstant(deadline?.Zone ?? Zones.OfMachine);
}
