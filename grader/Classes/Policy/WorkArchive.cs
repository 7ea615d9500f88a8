using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Recovers the work that earlier runs recorded in the results folder, so that a student doesn't lose points for work that is
/// missing from the current download of the class.</summary>
/// <remarks>
/// <para>For example, Moodle keeps only a student's latest upload. If Ana's on-time upload got 30 points, and she replaces it with a late
/// one, only the results folder still knows the better work. The folder has three records of that work: an entry in the
/// <see cref="AttemptLog"/>, a grading result, and a copy of the sources (<see cref="AttemptCopies"/>). This class joins the first two into
/// a <see cref="PastAttempt"/> by the hash of the sources, finds the sources, and returns a <see cref="SubmittedVersion"/>.</para>
/// <para>Any of the three records may be missing. A commit that was never checked out has only a result, a dry run stores no result, and
/// earlier releases of the grader kept no copies.</para>
/// </remarks>
/// <param name="import">The current download: its submissions, their authors, and the instructor's decisions.</param>
/// <param name="resultsOf">Given a submission's name, reads the latest result of each of its versions.</param>
internal sealed class WorkArchive(
    ClassImport import, AttemptLog log, AttemptCopies savedSources, Func<string, List<EarlierResult>> resultsOf)
{
    private readonly ILookup<string, ClassSubmission> _downloaded = import.Listing.Submissions.ToLookup(submission => submission.Name);

    /// <summary>The attempts (uploads) that earlier runs saw.</summary>
    public AttemptLog Log => log;

    // True if the instructor keeps a folder or a Git clone for each student, instead of downloading uploads from a platform such as Moodle.
    private bool HasFolderPerStudent => import.Listing.Platform is FolderPlatform;

    /// <summary>Copies the submissions' sources into the results folder, so that they outlive the next download. Clones that the instructor
    /// keeps are skipped, because their history already preserves earlier work.</summary>
    /// <exception cref="GraderException">A copy can't be written.</exception>
    public void SaveSources(IEnumerable<ClassSubmission> submissions) => savedSources.Write(
        from submission in submissions
        from version in submission.Versions
        // The hash is empty if the sources were not read. Git is null unless the version is from a clone.
        where version.Hash.Length > 0 && (version.Git is null || !HasFolderPerStudent)
        select (submission.Name, (InspectedSources)version),
        import.Settings.Cancel);

    /// <summary>Returns the folder with the saved copy of an upload. Returns null if there is no copy, or if the class has a folder or a
    /// clone for each student.</summary>
    public UserPath? CopyOf(ClassSubmission submission, SubmittedVersion version)
    {
        var copy = savedSources.PathOf(submission.Name, version.Hash);
        return !HasFolderPerStudent && Directory.Exists(copy) ? copy : null;
    }

    /// <summary>Reads the recorded work of some students, as versions whose <see cref="SubmittedVersion.PastRecord"/> is set.</summary>
    /// <remarks>If the download still has the recorded work, the downloaded version is returned. Otherwise a version is built from the
    /// records. Missing work is left out if it can't be worth any points, like the unchanged starter code.</remarks>
    /// <param name="counting">The names of the submissions that count for the students, or that would count if the instructor answered an
    /// open question accordingly.</param>
    public List<SubmittedVersion> Read(IReadOnlyList<string> counting, IEnumerable<RosterStudent> students)
    {
        // Also look at the students' other submissions in the download, which were superseded or have several authors. Work that is gone
        // from such a submission is returned, but can't count.
        var notCounting = students.SelectMany(import.Authorship.OtherSubmissionsOf).Except(counting).ToList();
        // Add the submissions that counted for these students in earlier runs (ByLogin), but that the download lacks.
        var removed = students.SelectMany(student => log.ByLogin[student.Login]).Where(IsRemoved);
        var downloaded = counting.Concat(notCounting).SelectMany(name => _downloaded[name])
            .SelectMany(submission => submission.Versions).ToList();
        var versions = PastWorkOf([.. counting.Union(notCounting).Union(removed)])
            .Select(past => VersionOf(past, downloaded, isOfCountingSubmission: !notCounting.Contains(past.Submission)))
            .OfType<SubmittedVersion>();

        // A label is a version's name, such as lab.zip. If several versions have the same label, prefer one that has a result.
        return [.. versions.OrderBy(version => version.PastRecord?.LatestResult is null).DistinctBy(version => version.Label)];
    }

    /// <summary>Lists the names by which a row of <c>decisions.csv</c> can ignore a submission that only earlier downloads had.</summary>
    public IEnumerable<string> NamesOfRemoved() =>
        log.BySubmission.Select(attempts => attempts.Key).Where(IsRemoved).SelectMany(name => PastWorkOf([name]))
            .SelectMany(past => past.RowNames);

    /// <summary>Lists the names by which a row of <c>decisions.csv</c> can refer to any work that an earlier run saw.</summary>
    public IEnumerable<string> NamesOfAll() =>
        log.BySubmission.Select(attempts => attempts.Key).SelectMany(name => PastWorkOf([name])).SelectMany(past => past.RowNames);

    private bool IsRemoved(string submission) => !_downloaded.Contains(submission);

    // Pairs the logged attempts of the named submissions with their results, preferring results that are not outdated.
    private IEnumerable<PastAttempt> PastWorkOf(string[] submissions)
    {
        var results = submissions.SelectMany(resultsOf, (name, earlier) => (Owner: OwnerOf(earlier.Result, name), Earlier: earlier))
            .OrderBy(owned => owned.Earlier.IsOutdated).ToLookup(owned => owned.Owner, owned => owned.Earlier);
        return submissions.SelectMany(name => PastAttempt.Join(name, [.. log.BySubmission[name]], [.. results[name]]));

        // A team's submission can be renamed between downloads, so an attempt may be logged under the old name, but graded under the new
        // name. Only the log entry is sure to have the attempt's own time, so a result goes to the submission that logged its sources. A
        // commit's result stays where it was graded.
        string OwnerOf(LabResult result, string gradedAs) => result.Commit is not null
            ? gradedAs
            : submissions.Prepend(gradedAs)
                .FirstOrDefault(name => log.BySubmission[name].Any(entry => entry.Hash == result.SubmissionHash), gradedAs);
    }

    // Returns null if the work is gone from the download and can't be worth any points.
    private SubmittedVersion? VersionOf(PastAttempt past, List<SubmittedVersion> downloaded, bool isOfCountingSubmission)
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
            MayCount = isOfCountingSubmission && WasUpload(past, downloaded),
            // The instructor may have replaced the folder's files, or removed the submission. Such work counts only if chosen.
            MayBeGoneOnPurpose = HasFolderPerStudent || IsRemoved(past.Submission),
        };
        return gone.ToVersion(savedSources.PathOf(past.Submission, past.Attempt.Hash));
    }

    // Whether the past work was a separate upload, which may still count after a later upload has replaced it. The earlier states of a
    // clone are not uploads, because they already compete as its commits. The exception is a student who uploads a whole clone to a
    // platform: each logged attempt is then an upload.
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

        // The same files can get another hash if the grading settings have changed, such as the lab. Read hashes the copy under today's
        // settings, so search the download again with that hash.
        var copy = savedSources.Read(past.Submission, past.Attempt.Hash);
        return (copy, downloaded.FindAll(version => version.Hash == copy?.Hash));
    }
}

/// <summary>The latest stored result for one version of a submission.</summary>
/// <param name="IsOutdated">Whether the result can no longer be compared with the submission's other results. Those were graded with a
/// later release of the grader or a changed test suite, or are about to be (<c>--regrade</c>).</param>
internal sealed record EarlierResult(LabResult Result, bool IsOutdated);
