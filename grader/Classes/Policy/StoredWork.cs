using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Finds all work that a results folder has graded for some students, whether or not the download still has it.</summary>
/// <param name="import">The class.</param>
/// <param name="log">The attempts of earlier downloads.</param>
/// <param name="resultsOf">Reads all results of a submission.</param>
/// <param name="isCurrent">Whether a result is from this release and suite.</param>
internal sealed class StoredWork(
    ClassImport import, AttemptLog log, Func<string, IEnumerable<LabResult>> resultsOf, Func<LabResult, bool> isCurrent)
{
    private const int IdLength = 7;

    private readonly ILookup<string, ClassSubmission> _present = import.Listing.Submissions.ToLookup(submission => submission.Name);

    /// <summary>The attempts of earlier downloads.</summary>
    public AttemptLog Log => log;

    private bool IsOfFolders => import.Listing.Platform is FolderPlatform;

    /// <summary>Reads the work that has points. Each version has its <see cref="SubmittedVersion.Former"/>.</summary>
    /// <param name="own">The names of the submissions that count for the students, or may.</param>
    /// <param name="members">The students.</param>
    public List<SubmittedVersion> Read(IReadOnlyList<string> own, IEnumerable<RosterStudent> members)
    {
        var others = members.SelectMany(member => import.Authorship.OthersOf(member, counted: "")).Except(own).ToList();
        var removed = members.SelectMany(member => log.ByLogin[member.Login]).Where(name => !_present.Contains(name));
        var present = own.Concat(others).SelectMany(name => _present[name]).SelectMany(submission => submission.Versions).ToList();
        bool hasClone = present.Exists(version => version.Git is not null);
        var versions =
            from name in own.Union(others).Union(removed)
            from result in resultsOf(name).OrderByDescending(isCurrent).DistinctBy(result => result.SubmissionHash)
            where result.SubmissionHash.Length >= IdLength && result.Tests.Any(test => test.Verdict == TestVerdict.Passed)
            from attempt in log.BySubmission[name].Where(one => one.Hash == result.SubmissionHash).DefaultIfEmpty()
            let same = present.FindAll(version => version.IsSourceOf(result))
            let now = same.Find(version => attempt?.MayBe(version) != false)
            let isUpload = !hasClone || (attempt is not null && !IsOfFolders)
            select now is null
                ? Gone(attempt ?? Unlogged(name, result), result, same.FirstOrDefault(), mayCount: isUpload && !others.Contains(name))
                : now with { Former = new FormerWork(result) };
        return [.. versions.DistinctBy(version => version.Label)];
    }

    private static LoggedAttempt Unlogged(string name, LabResult result) =>
        new(name, Login: "", Label: "", result.SubmissionHash, result.HandedInAt is { } at ? Moment.Of(at) : null, IsLate: null);

    private SubmittedVersion Gone(LoggedAttempt attempt, LabResult result, SubmittedVersion? sameSources, bool mayCount)
    {
        var decisions = import.Settings.Decisions;
        string upload = attempt.Label.Length > 0 && result.Commit is null ? attempt.Label : attempt.Submission;
        string label = $"{upload}~{(result.Commit ?? attempt.Hash)[..IdLength]}";
        bool isIgnored = new[] { label, upload, upload.Split('/')[0], attempt.Submission }.Any(row => decisions.Ignoring(row) is not null);
        bool hasTime = attempt.At is not null || attempt.IsLate is not null;
        return new SubmittedVersion(label, sameSources?.Path ?? (UserPath)label, sameSources ?? new Inspection { Hash = attempt.Hash })
        {
            Age = int.MaxValue,
            At = attempt.At,
            DecidedAt = decisions.TimeOf(label),
            HasOwnRow = true,
            Former = new FormerWork(result)
            {
                IsGone = true,
                IsLate = attempt.At is null ? attempt.IsLate : null,
                IsIgnored = isIgnored,
                MayCount = mayCount && !isIgnored,
                // The instructor may have replaced a folder's files, or removed a submission, on purpose.
                NeedsAnswer = !hasTime || !isCurrent(result) || IsOfFolders || !_present.Contains(attempt.Submission),
                Choice = decisions.ChoiceOf(label),
            },
        };
    }
}
