using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Recovers a student's earlier work from the results folder, so that no points are lost when a new download of the class no
/// longer has that work.</summary>
/// <remarks>
/// <para>For example, Moodle keeps only a student's latest upload. If Ana's on-time upload got 30 points, and she replaces it with a late
/// one, only the results folder still knows the better work. It has up to three records, linked by the hash of the sources: a log entry
/// with the upload's time, a grading result, and a copy of the sources. Any of them may be missing. A commit that was never checked out has
/// only a result, a dry run stores no result, and earlier releases of the grader kept no copies.</para>
/// <para><see cref="Read"/> joins each log entry and its result into a <see cref="PastAttempt"/>. It then turns that into a
/// <see cref="SubmittedVersion"/>, the same type that downloaded work has. The first matching line says how:</para>
/// <code>
/// the work is                                    Read returns
/// still in the download                          the downloaded version, with the stored result attached
/// worth no points, like the starter code         nothing
/// from a submission that doesn't count           a rebuilt version that doesn't compete
/// an earlier state of a Git clone                the same; the clone's history supplies that commit anyway
/// gone from a folder, or its submission is gone  a rebuilt version that counts only if the instructor chooses it
/// replaced by a later upload on the platform     a rebuilt version that competes with the downloaded ones
/// </code>
/// <para>In the last case, <see cref="MissingVersionBuilder"/> still requires the instructor's choice if the time or the points are
/// unknown. Check changes with <c>KeptAttemptTests</c>, <c>MissingWorkTests</c> and, for old results folders,
/// <c>StoredAttemptsTests</c>.</para>
/// </remarks>
/// <param name="import">The current download: its submissions, their authors, and the instructor's decisions.</param>
/// <param name="resultsOf">Given a submission's name, reads the latest result of each of its versions.</param>
internal sealed class WorkArchive(
    ClassImport import, AttemptLog log, AttemptCopies savedSources, Func<string, List<EarlierResult>> resultsOf)
{
    private readonly ILookup<string, ClassSubmission> _downloaded = import.Listing.Submissions.ToLookup(submission => submission.Name);
    private readonly RemovedSubmissions _removed = new(import, log);

    /// <summary>The attempts (uploads) that earlier runs saw.</summary>
    public AttemptLog Log => log;

    // True if the instructor keeps a folder or a Git clone for each student, instead of downloading uploads from a platform such as Moodle.
    private bool HasFolderPerStudent => import.Listing.Platform is FolderPlatform;

    /// <summary>Copies the submissions' sources into the results folder, so that they outlive the next download. Clones that the instructor
    /// keeps are skipped, because their history already preserves earlier work.</summary>
    /// <exception cref="GraderException">A copy can't be written.</exception>
    public void SaveSources(IEnumerable<ClassSubmission> submissions) => savedSources.Write(
        // The hash is empty if the sources were not read. Git is null unless the version is from a clone.
        from submission in submissions
        from version in submission.Versions
        where version.Hash.Length > 0 && (version.Git is null || !HasFolderPerStudent)
        select (submission.Name, version),
        import.Settings.Cancel);

    /// <summary>Returns the folder with the saved copy of an upload. Returns null if there is no copy, or if the class has a folder or a
    /// clone for each student.</summary>
    public UserPath? CopyOf(ClassSubmission submission, SubmittedVersion version)
    {
        var copy = savedSources.PathOf(submission.Name, version.Hash);
        return !HasFolderPerStudent && Directory.Exists(copy) ? copy : null;
    }

    /// <summary>Reads the recorded work of some students, as versions whose <see cref="SubmittedVersion.PastRecord"/> is set.</summary>
    /// <param name="counting">The names of the submissions that count for the students. While the instructor has yet to decide between
    /// several submissions, each of them is included.</param>
    public List<SubmittedVersion> Read(IReadOnlyList<string> counting, IEnumerable<RosterStudent> students)
    {
        // Also look at the students' other submissions in the download, which were superseded or have several authors. Work that is gone
        // from such a submission is returned, but can't count.
        var notCounting = students.SelectMany(import.Authorship.OtherSubmissionsOf).Except(counting).ToList();
        var removed = students.SelectMany(_removed.Of);
        var downloaded = counting.Concat(notCounting).SelectMany(name => _downloaded[name])
            .SelectMany(submission => submission.Versions).ToList();
        var versions = PastWorkOf([.. counting.Union(notCounting).Union(removed)])
            .Select(past => VersionOf(past, downloaded, submissionMayCount: !notCounting.Contains(past.Submission)))
            .OfType<SubmittedVersion>();

        // Keep one version for each label, preferably one with a result. This loses no sources that could count: a rebuilt version's label
        // includes its hash, as in lab.zip~3f2a91c, and a downloaded version competes whether or not it is returned here.
        return [.. versions.OrderBy(version => version.PastRecord?.LatestResult is null).DistinctBy(version => version.Label)];
    }

    /// <summary>Asks about each submission of an earlier download that belongs to no student, and has work that may count.</summary>
    /// <param name="seen">Tells whether equal sources in the download are the same work under a new name, or somebody else's.</param>
    public IEnumerable<OpenQuestion> AskAboutUnownedWork(VersionRounds seen)
    {
        // Without a roster, a folder is all that Labs knows of a student, so deleting it is how the instructor removes that student.
        if (_removed.Unowned.Count == 0 || (HasFolderPerStudent && import.Settings.Roster.Members.Count == 0)) yield break;

        var byRound = import.Listing.Submissions.SelectMany(one => one.Versions, (one, version) => (one.Name, Version: version))
            .ToLookup(work => seen.RoundOf(work.Name, work.Version.Fingerprint), work => work.Version);
        foreach (string name in _removed.Unowned)
        {
            // The same work under a new name must have appeared after the removed submission's last work. An old folder gives 0 here.
            int lastRound = seen.RoundsOf(name).LastOrDefault();
            var later = byRound.Where(round => round.Key > lastRound).SelectMany(round => round).ToList();
            var gone = PastWorkOf([name]).Where(past => past.IsLogged).Select(past => VersionOf(past, later, submissionMayCount: true))
                .LastOrDefault(version => version?.PastRecord is { IsMissingFromDownload: true, IsIgnored: false });
            if (gone is not null) yield return _removed.QuestionAbout(name, gone.Path);
        }
    }

    /// <summary>Whether a row of <c>decisions.csv</c> ignores work of a submission that only earlier downloads had, or says whose that
    /// submission is.</summary>
    public bool IsAboutRemoved(Decision decision) => decision.Ignores
        ? _removed.Names.SelectMany(name => PastWorkOf([name])).SelectMany(past => past.RowNames)
            .Any(name => name.Trim() == decision.Submission)
        : decision.NamesStudents && _removed.Names.Except(_removed.Unowned).Contains(decision.Submission);

    /// <summary>Lists the names by which a row of <c>decisions.csv</c> can refer to any work that an earlier run saw.</summary>
    public IEnumerable<string> NamesOfAll() =>
        log.BySubmission.Select(attempts => attempts.Key).SelectMany(name => PastWorkOf([name])).SelectMany(past => past.RowNames);

    private bool MayBeRemovedOnPurpose(string submission) => !_downloaded.Contains(submission) && !_removed.IsRenamed(submission);

    // Pairs the logged attempts of the named submissions with their results, preferring results that are not outdated.
    private IEnumerable<PastAttempt> PastWorkOf(string[] submissions)
    {
        var results = submissions.SelectMany(resultsOf, (name, earlier) => (Owner: OwnerOf(earlier.Result, name), Earlier: earlier))
            .OrderBy(owned => owned.Earlier.IsOutdated).ToLookup(owned => owned.Owner, owned => owned.Earlier);
        return submissions.SelectMany(name => PastAttempt.Join(name, [.. log.BySubmission[name]], [.. results[name]]));

        // Returns the submission under which a result is looked up. Suppose that a dry run logs an upload under "ana", and the next
        // download calls the same team "ben", under which the upload is graded. Only the log entry is sure to have the upload's own time,
        // so the result is moved to "ana", to be joined with that entry. Only results of uploads and folders are moved, not those of
        // commits.
        string OwnerOf(LabResult result, string gradedAs) => result.Commit is not null
            ? gradedAs
            : submissions.Prepend(gradedAs)
                .FirstOrDefault(name => log.BySubmission[name].Any(entry => entry.Hash == result.SubmissionHash), gradedAs);
    }

    // Returns null if the work is gone from the download and can't be worth any points.
    private SubmittedVersion? VersionOf(PastAttempt past, List<SubmittedVersion> downloaded, bool submissionMayCount)
    {
        var (sources, withSameSources) = FindSources(past, downloaded);
        // Equal sources are not enough: the student may have uploaded the same files again, and late.
        if (withSameSources.Find(past.MayBeSameAttemptAs) is { } stillDownloaded)
            return stillDownloaded with { PastRecord = new RecordedWork(past.Result) };

        // Judge by the sources if they were found, and otherwise by the stored result.
        bool mayBeWorthPoints = sources?.MayHaveWork ?? past.MayHavePoints;
        if (!mayBeWorthPoints)
            return null;

        var gone = new MissingVersionBuilder(past, import.Settings.Decisions, _downloaded[past.Submission])
        {
            Sources = sources,
            MayCount = submissionMayCount && WasUpload(past, downloaded),
            // The instructor may have replaced the folder's files, or removed the submission. Such work counts only if chosen.
            MayBeGoneOnPurpose = HasFolderPerStudent || MayBeRemovedOnPurpose(past.Submission),
        };
        return gone.ToVersion(savedSources.PathOf(past.Submission, past.Attempt.Hash));
    }

    // Tells a separate upload, which may still count, from an earlier state of a Git clone, which is already in the running as a commit of
    // that clone. If students upload whole clones to a platform, each logged state was a separate upload.
    private bool WasUpload(PastAttempt past, List<SubmittedVersion> downloaded)
    {
        bool hasClone = downloaded.Exists(version => version.Git is not null);
        return !hasClone || (past.IsLogged && !HasFolderPerStudent);
    }

    // Looks for the past work's sources in the download, and then in the saved copy. Sources is null if neither has them. WithSameSources
    // lists the downloaded versions that have these sources.
    private (InspectedSources? Sources, List<SubmittedVersion> WithSameSources) FindSources(
        PastAttempt past, List<SubmittedVersion> downloaded)
    {
        var withSameSources = downloaded.FindAll(past.HasSourcesOf);
        if (withSameSources.Count > 0)
            return (withSameSources[0], withSameSources);

        // A commit has a copy only if it was uploaded.
        if (past.Result?.Commit is not null && (HasFolderPerStudent || !past.IsLogged))
            return (null, []);

        // The same files can get another hash if the grading settings have changed, such as the lab. Read hashes the copy under today's
        // settings, so search the download again with that hash.
        var copy = savedSources.Read(past.Submission, past.Attempt.Hash, past.Label);
        return (copy, downloaded.FindAll(version => version.Hash == copy?.Hash));
    }
}

/// <summary>The latest stored result for one version of a submission.</summary>
/// <param name="IsOutdated">Whether the result can no longer be compared with the submission's other results. Those were graded with a
/// later release of the grader or a changed test suite, or are about to be (<c>--regrade</c>).</param>
internal sealed record EarlierResult(LabResult Result, bool IsOutdated);
