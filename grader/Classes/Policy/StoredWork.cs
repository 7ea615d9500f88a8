using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Finds all work of some students that a results folder has seen, whether or not the download still has it.</summary>
/// <param name="import">The class.</param>
/// <param name="log">The attempts of earlier downloads.</param>
/// <param name="copies">Their sources.</param>
/// <param name="resultsOf">Reads the latest result of each version of a submission.</param>
internal sealed class StoredWork(ClassImport import, AttemptLog log, AttemptCopies copies, Func<string, List<EarlierResult>> resultsOf)
{
    private readonly ILookup<string, ClassSubmission> _present = import.Listing.Submissions.ToLookup(submission => submission.Name);

    /// <summary>The attempts of earlier downloads.</summary>
    public AttemptLog Log => log;

    private bool IsOfFolders => import.Listing.Platform is FolderPlatform;

    private Decisions Decisions => import.Settings.Decisions;

    /// <summary>Copies the attempts of some submissions into the results folder. A clone has its own history.</summary>
    /// <exception cref="GraderException">A copy can't be written.</exception>
    public void Keep(IEnumerable<ClassSubmission> submissions) => copies.Write(
        from submission in submissions
        from version in submission.Versions
        where version.Hash.Length > 0 && (version.Git is null || !IsOfFolders)
        select (submission.Name, (Inspection)version),
        import.Settings.Cancel);

    /// <summary>Returns the copy of an upload to a platform; null for a student's own folder or commit.</summary>
    public UserPath? CopyOf(ClassSubmission submission, SubmittedVersion version)
    {
        var copy = copies.PathOf(submission.Name, version.Hash);
        return !IsOfFolders && Directory.Exists(copy) ? copy : null;
    }

    /// <summary>Reads the work that has points, or may. Each version has its <see cref="SubmittedVersion.Former"/>.</summary>
    /// <param name="own">The names of the submissions that count for the students, or may.</param>
    /// <param name="members">The students.</param>
    public List<SubmittedVersion> Read(IReadOnlyList<string> own, IEnumerable<RosterStudent> members)
    {
        var others = members.SelectMany(member => import.Authorship.OthersOf(member, counted: "")).Except(own).ToList();
        var removed = members.SelectMany(member => log.ByLogin[member.Login]).Where(name => !_present.Contains(name));
        var present = own.Concat(others).SelectMany(name => _present[name]).SelectMany(submission => submission.Versions).ToList();
        bool hasClone = present.Exists(version => version.Git is not null);
        List<SubmittedVersion> versions = [];
        foreach (var seen in own.Union(others).Union(removed).SelectMany(SeenOf))
        {
            var (attempt, result) = seen;
            var same = present.FindAll(version => result is null ? version.Hash == attempt.Hash : version.IsSourceOf(result));
            var sources = same.FirstOrDefault() ?? copies.Read(attempt.Submission, attempt.Hash);
            if (same.Count == 0) same = present.FindAll(version => version.Hash == sources?.Hash);

            bool isUpload = !hasClone || (seen.IsLogged && !IsOfFolders);
            if (same.Find(version => !seen.IsLogged || attempt.MayBe(version)) is { } now)
                versions.Add(now with { Former = new FormerWork(result) });
            else if (sources?.MayHaveWork ?? seen.MayHavePoints)
                versions.Add(Gone(seen, sources, mayCount: isUpload && !others.Contains(attempt.Submission)));
        }

        return [.. versions.OrderBy(version => version.Former?.Result is null).DistinctBy(version => version.Label)];
    }

    /// <summary>Lists the names by which a decision can ignore the submissions that only earlier downloads had.</summary>
    public IEnumerable<string> NamesOfRemoved() =>
        log.BySubmission.Select(same => same.Key).Where(name => !_present.Contains(name)).SelectMany(SeenOf).SelectMany(seen => seen.Rows);

    private static LoggedAttempt Unlogged(string name, LabResult result) =>
        new(name, Login: "", Label: "", result.SubmissionHash, result.HandedInAt is { } at ? Moment.Of(at) : null, IsLate: null);

    // An outdated result says nothing about today's points, so it stands in for the sources only if the instructor chooses it.
    private static Inspection WithoutSources(Seen seen, bool isChosen)
    {
        string points = seen.Result is { } old ? $"an earlier release or suite gave it {Count(old.Score, "point")}" : "it was never graded";
        string? refusal = seen.NeedsGrade && !isChosen ? $"the results folder lacks its sources, and {points}" : null;
        return new Inspection { Hash = seen.Attempt.Hash, Refusal = refusal };
    }

    private IEnumerable<Seen> SeenOf(string name)
    {
        var results = resultsOf(name);
        var logged = log.BySubmission[name].ToList();
        var unlogged = results.Select(one => Unlogged(name, one.Result)).ExceptBy(logged.Select(one => one.Hash), one => one.Hash);
        return
            from one in unlogged.Concat(logged).Index()
            let earlier = results.Find(stored => stored.Result.SubmissionHash == one.Item.Hash)
            select new Seen(one.Item, earlier?.Result)
            {
                Age = int.MaxValue - one.Index,
                IsLogged = logged.Contains(one.Item),
                IsOutdated = earlier is not { IsOutdated: false },
            };
    }

    private SubmittedVersion Gone(Seen seen, Inspection? sources, bool mayCount)
    {
        var (attempt, result) = seen;
        string name = attempt.Submission;
        string label = seen.Label;
        bool isIgnored = seen.Rows.Any(row => Decisions.Ignoring(row) is not null);
        var choice = sources is null && result is null ? null : Decisions.ChoiceOf(label);
        var decided = Decisions.TimeOf(label) is { } own ? new TimeOwner(attempt.Hash, own, TimeBasis.Sources) : TimeBesideName(attempt);
        bool hasTime = attempt.At is not null || attempt.IsLate is not null || decided is not null;
        return new SubmittedVersion(label, copies.PathOf(name, attempt.Hash), sources ?? WithoutSources(seen, isChosen: choice is not null))
        {
            Age = seen.Age,
            At = attempt.At,
            DecidedAt = decided?.At,
            TimeBasis = decided?.Basis ?? TimeBasis.Entry,
            HasOwnRow = true,
            Former = new FormerWork(result)
            {
                IsGone = true,
                IsLate = attempt.At is null ? attempt.IsLate : null,
                IsIgnored = isIgnored,
                MayCount = mayCount && !isIgnored,
                // The instructor may have replaced a folder's files, or removed a submission, on purpose.
                NeedsAnswer = !hasTime || IsOfFolders || !_present.Contains(name) || (sources is null && seen.IsOutdated),
                Choice = choice,
            },
        };
    }

    private TimeOwner? TimeBesideName(LoggedAttempt attempt) => _present[attempt.Submission]
        .Where(submission => submission.First.TimeOfReplaced is not null && attempt.IsLate != false)
        .Select(submission => submission.TimeOwner).FirstOrDefault(owner => owner?.Hash == attempt.Hash);

    // An attempt of the record, or other work that has a result.
    private sealed record Seen(LoggedAttempt Attempt, LabResult? Result)
    {
        public int Age { get; init; }

        public bool IsLogged { get; init; }

        public bool IsOutdated { get; init; }

        public string Label => Result?.Commit is { } commit ? SubmittedVersion.NameWithHash(Attempt.Submission, commit) : Attempt.Name;

        // The names beside which a decision can ignore it.
        public string[] Rows => [Label, Attempt.Upload, Attempt.Upload.Split('/')[0], Attempt.Submission];

        public bool NeedsGrade => IsLogged && IsOutdated && Result?.Refusal is null;

        public bool MayHavePoints => NeedsGrade || Result?.Tests.Any(test => test.Verdict == TestVerdict.Passed) == true;
    }
}

/// <summary>The latest result of some sources.</summary>
/// <param name="Result">The result.</param>
/// <param name="IsOutdated">Whether a later release or suite has graded other work of the submission, or is asked to.</param>
internal sealed record EarlierResult(LabResult Result, bool IsOutdated);
