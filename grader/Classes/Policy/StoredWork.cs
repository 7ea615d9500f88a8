using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Finds all work of some students that a results folder has recorded, whether or not the download still has it.</summary>
/// <remarks>
/// <para>For example, Moodle keeps only a student's latest upload. If Ana's punctual upload got 30 points, and she replaces it with a late
/// one, only the results folder still knows the better work. It has three records of that work: an entry in the
/// <see cref="AttemptLog"/>, a copy of the sources (<see cref="AttemptCopies"/>), and a result.</para>
/// <para>Any of the three may be missing. A commit that was never checked out has only a result, a dry run stores no result, and earlier
/// releases kept no copies.</para>
/// </remarks>
/// <param name="resultsOf">Reads the latest result of each version of a submission.</param>
internal sealed class StoredWork(
    ClassImport import, AttemptLog log, AttemptCopies savedSources, Func<string, List<EarlierResult>> resultsOf)
{
    private readonly ILookup<string, ClassSubmission> _downloaded = import.Listing.Submissions.ToLookup(submission => submission.Name);

    /// <summary>The attempts of earlier downloads.</summary>
    public AttemptLog Log => log;

    // Such a class has no uploads: the instructor keeps a folder or a clone for each student.
    private bool IsOfFolders => import.Listing.Platform is FolderPlatform;

    /// <summary>Copies the attempts of some submissions into the results folder. A clone has its own history.</summary>
    /// <exception cref="GraderException">A copy can't be written.</exception>
    public void Keep(IEnumerable<ClassSubmission> submissions) => savedSources.Write(
        from submission in submissions
        from version in submission.Versions
        where version.Hash.Length > 0 && (version.Git is null || !IsOfFolders)
        select (submission.Name, (Inspection)version),
        import.Settings.Cancel);

    /// <summary>Returns the copy of an upload to a platform; null for a student's own folder or commit.</summary>
    public UserPath? CopyOf(ClassSubmission submission, SubmittedVersion version)
    {
        var copy = savedSources.PathOf(submission.Name, version.Hash);
        return !IsOfFolders && Directory.Exists(copy) ? copy : null;
    }

    /// <summary>Reads the work that has points, or may. Each version has its <see cref="SubmittedVersion.Recorded"/>.</summary>
    /// <remarks>Each record has one of three outcomes. If the download still has its sources, that version is returned. If not, a version
    /// is built from the record (<see cref="GoneWork"/>). But gone work that can't be worth any points, such as a skeleton, is
    /// dropped.</remarks>
    /// <param name="counting">The names of the team's submissions, or of those that an open question is about.</param>
    public List<SubmittedVersion> Read(IReadOnlyList<string> counting, IEnumerable<RosterStudent> students)
    {
        var notCounting = students.SelectMany(import.Authorship.OtherSubmissionsOf).Except(counting).ToList();
        var removed = students.SelectMany(student => log.ByLogin[student.Login]).Where(IsRemoved);
        var downloaded = counting.Concat(notCounting).SelectMany(name => _downloaded[name])
            .SelectMany(submission => submission.Versions).ToList();
        var versions = PastWorkOf([.. counting.Union(notCounting).Union(removed)])
            .Select(past => VersionOf(past, downloaded, isOfCountingSubmission: !notCounting.Contains(past.Submission)))
            .OfType<SubmittedVersion>();

        // Of several records with one label, one with a result is kept.
        return [.. versions.OrderBy(version => version.Recorded?.Result is null).DistinctBy(version => version.Label)];
    }

    /// <summary>Lists the names by which a decision can ignore the submissions that only earlier downloads had.</summary>
    public IEnumerable<string> NamesOfRemoved() =>
        log.BySubmission.Select(attempts => attempts.Key).Where(IsRemoved).SelectMany(name => PastWorkOf([name]))
            .SelectMany(past => past.RowNames);

    /// <summary>Lists the names by which a decision can refer to any work that an earlier run has seen.</summary>
    public IEnumerable<string> NamesOfAll() =>
        log.BySubmission.Select(attempts => attempts.Key).SelectMany(name => PastWorkOf([name])).SelectMany(past => past.RowNames);

    private bool IsRemoved(string submission) => !_downloaded.Contains(submission);

    // If a team's submission gets a new name, an attempt that is logged under the old name may be graded under the new one. Its result
    // belongs to that entry, which has the attempt's time.
    private IEnumerable<PastWork> PastWorkOf(string[] submissions)
    {
        var results = submissions.SelectMany(resultsOf, (name, earlier) => (Owner: OwnerOf(earlier.Result, name), Earlier: earlier))
            .OrderBy(one => one.Earlier.IsOutdated).ToLookup(one => one.Owner, one => one.Earlier);
        return submissions.SelectMany(name => PastWork.Join(name, [.. log.BySubmission[name]], [.. results[name]]));

        string OwnerOf(LabResult result, string gradedAs) => result.Commit is not null
            ? gradedAs
            : submissions.Prepend(gradedAs)
                .FirstOrDefault(name => log.BySubmission[name].Any(entry => entry.Hash == result.SubmissionHash), gradedAs);
    }

    private SubmittedVersion? VersionOf(PastWork past, List<SubmittedVersion> downloaded, bool isOfCountingSubmission)
    {
        var (sources, withSameSources) = FindSources(past, downloaded);
        if (withSameSources.Find(past.MayBeSameAttemptAs) is { } stillDownloaded)
            return stillDownloaded with { Recorded = new RecordedWork(past.Result) };

        bool mayBeWorthPoints = sources?.MayHaveWork ?? past.MayHavePoints;
        if (!mayBeWorthPoints)
            return null;

        var gone = new GoneWork(past, import.Settings.Decisions, _downloaded[past.Submission])
        {
            Sources = sources,
            MayCount = isOfCountingSubmission && WasUpload(past, downloaded),
            MayBeGoneOnPurpose = IsOfFolders || IsRemoved(past.Submission),
        };
        return gone.ToVersion(savedSources.PathOf(past.Submission, past.Attempt.Hash));
    }

    // A clone's earlier states compete as its commits, and not as replaced uploads. But if a student has uploaded a whole clone to a
    // platform, each logged attempt is an upload all the same.
    private bool WasUpload(PastWork past, List<SubmittedVersion> downloaded)
    {
        bool hasClone = downloaded.Exists(version => version.Git is not null);
        return !hasClone || (past.IsLogged && !IsOfFolders);
    }

    // The sources come from the download if it has them, or else from the copy. They are null if that is missing, too.
    private (Inspection? Sources, List<SubmittedVersion> WithSameSources) FindSources(PastWork past, List<SubmittedVersion> downloaded)
    {
        var withSameSources = downloaded.FindAll(past.HasSourcesOf);
        if (withSameSources.Count > 0)
            return (withSameSources[0], withSameSources);

        // The copy may have another hash today than when it was logged, and that hash may be in the download.
        var copy = savedSources.Read(past.Submission, past.Attempt.Hash);
        return (copy, downloaded.FindAll(version => version.Hash == copy?.Hash));
    }
}

/// <summary>The latest result of some sources.</summary>
/// <param name="IsOutdated">Whether a later release or suite has graded other work of the submission, or will with --regrade.</param>
internal sealed record EarlierResult(LabResult Result, bool IsOutdated);
