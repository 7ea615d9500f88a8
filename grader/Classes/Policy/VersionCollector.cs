using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Collects all work of a submission's students, and gives each version its time. It grades nothing.</summary>
/// <remarks>The work has three origins: the submission and its teammates' copies (<see cref="VersionFinder"/>), the records of earlier
/// runs (<see cref="StoredWork"/>), and other submissions that the instructor has overruled in favor of this one.</remarks>
/// <param name="stored">Null only in tests.</param>
internal sealed class VersionCollector(Authorship authorship, TeamTimes times, StoredWork? stored, SeenWork seen, int maxScore)
{
    /// <summary>Whether a result is that of a version's sources.</summary>
    /// <remarks>Tests import classes without opening any sources. Such a version has no hash, and any result counts as its own.</remarks>
    public static bool IsFor(LabResult? result, SubmittedVersion version) =>
        result is not null && (version is { Hash: "", Refusal: null } || version.IsSourceOf(result));

    /// <summary>Lists the versions of a submission.</summary>
    /// <param name="lastResult">The result that counted in the last run, which has the time that its sources had then; or null.</param>
    public VersionList Of(ClassSubmission submission, VersionResults results, LabResult? lastResult, AttemptPolicy policy)
    {
        ClassSubmission[] teamCopies = [.. authorship.CopiesOf(submission).OrderBy(copy => copy.Name, StringComparer.Ordinal)];
        var recorded = Recorded([.. teamCopies.Select(copy => copy.Name)], [.. teamCopies.SelectMany(authorship.StudentsOf)], results);
        var replaced = recorded.FindAll(version => version.Recorded is { MayCount: true });

        var versions = new VersionFinder(submission, teamCopies, LatenessOf, results, seen).Find(replaced, policy);
        return versions with { Recorded = recorded, Answers = [.. versions.Answers, .. AnswersThatOverrule(submission, results)] };

        Lateness LatenessOf(SubmittedVersion version) =>
            times.LatenessOf(submission, teamCopies, version, TimeWhenGraded(submission, version, lastResult));
    }

    /// <summary>Lists the recorded work of some submissions and students, as versions that can't be graded.</summary>
    public List<WorkVersion> RecordedWithoutGrading(IReadOnlyList<string> submissions, RosterStudent[] team) =>
        Recorded(submissions, team, new VersionResults(maxScore, grade: _ => null));

    // With several attempts, the result's time may be that of another attempt with the same sources.
    private static DateTimeOffset? TimeWhenGraded(ClassSubmission submission, SubmittedVersion version, LabResult? lastResult)
    {
        bool isOnlyVersion = submission.Labels.Count < 2 && !version.IsOtherCommit;
        return isOnlyVersion && IsFor(lastResult, version) ? lastResult?.HandedInAt : null;
    }

    private List<WorkVersion> Recorded(IReadOnlyList<string> submissions, RosterStudent[] team, VersionResults results) =>
    [
        .. from version in stored?.Read(submissions, team) ?? []
           select new WorkVersion(times.LatenessOfRecorded(version, team), () => version, results) { Recorded = version.Recorded },
    ];

    // The answers by which the instructor has preferred this submission to other ones of its authors.
    private IEnumerable<Answer> AnswersThatOverrule(ClassSubmission submission, VersionResults results)
    {
        RosterStudent[] team = [.. authorship.StudentsOf(submission)];
        foreach (var overruled in authorship.OverruledBy(submission))
        {
            var other = overruled.Submission;
            var finder = new VersionFinder(other, [other], version => times.LatenessOfOverruled(overruled, version, team), results, seen);
            yield return finder.LeftOutBy(overruled.Decision);
        }
    }
}
