using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Gathers all versions of a submission (its uploads, folders and commits) and attaches a <see cref="Lateness"/> to each, so that
/// <see cref="CountedWork"/> can choose the version that counts. It grades nothing.</summary>
/// <remarks>The versions come from three places: the submission itself and its teammates' identical copies (<see cref="VersionFinder"/>),
/// the records of earlier runs (<see cref="WorkArchive"/>), and the same students' <i>overruled</i> submissions, which the instructor has
/// rejected in favor of this one.</remarks>
/// <param name="stored">The work that earlier runs recorded. It is null only in tests.</param>
/// <param name="seen">Tells whether a version arrived before or after a decision of the instructor.</param>
internal sealed class VersionCollector(Authorship authorship, TeamTimes times, WorkArchive? stored, VersionRounds seen, int maxScore)
{
    /// <summary>Whether a result was produced by grading this version's sources.</summary>
    /// <remarks>Tests import classes without opening any sources. Such a version has neither a hash nor a refusal (a reason why it couldn't
    /// be opened), and matches any result.</remarks>
    public static bool IsResultOf(LabResult? result, SubmittedVersion version) =>
        result is not null && (version is { Hash: "", Refusal: null } || version.IsSourceOf(result));

    /// <summary>Lists the versions of a submission.</summary>
    /// <param name="results">Grades the versions later, on demand, and caches their results.</param>
    /// <param name="lastResult">The result that counted in the last run, or null. It has the submission time used in that run.</param>
    public VersionList Collect(ClassSubmission submission, VersionResults results, LabResult? lastResult, AttemptPolicy policy)
    {
        ClassSubmission[] teamCopies = [.. authorship.CopiesOf(submission).OrderBy(copy => copy.Name, StringComparer.Ordinal)];
        var recorded = Recorded([.. teamCopies.Select(copy => copy.Name)], [.. teamCopies.SelectMany(authorship.StudentsOf)], results);
        // An upload that a newer download has replaced may still compete with the current ones. VersionFinder decides whether it does.
        var replaced = recorded.FindAll(version => version.PastRecord is { MayCount: true });

        var versions = new VersionFinder(submission, teamCopies, LatenessOf, results, seen).Find(replaced, policy);
        return versions with { Recorded = recorded, Answers = [.. versions.Answers, .. AnswersThatOverrule(submission, results)] };

        Lateness LatenessOf(SubmittedVersion version) =>
            times.LatenessOf(submission, teamCopies, version, TimeWhenGraded(submission, version, lastResult));
    }

    /// <summary>Lists the work that earlier runs recorded for some submissions and students. The versions are only for inspection: asking
    /// to grade one does nothing.</summary>
    public List<WorkVersion> RecordedWithoutGrading(IReadOnlyList<string> submissions, RosterStudent[] team) =>
        Recorded(submissions, team, new VersionResults(maxScore, grade: _ => null));

    // Returns the submission time that the last run used for this version, or null if that is unknown. A result is matched only by its
    // sources, so if there are several attempts or commits, its time could belong to another one with the same sources.
    private static DateTimeOffset? TimeWhenGraded(ClassSubmission submission, SubmittedVersion version, LabResult? lastResult)
    {
        bool isOnlyVersion = submission.Labels.Count < 2 && !version.IsCommitNotCheckedOut;
        return isOnlyVersion && IsResultOf(lastResult, version) ? lastResult?.HandedInAt : null;
    }

    private List<WorkVersion> Recorded(IReadOnlyList<string> submissions, RosterStudent[] team, VersionResults results) =>
    [
        .. from version in stored?.Read(submissions, team) ?? []
           select new WorkVersion(times.LatenessOfRecorded(version, team), () => version, results) { PastRecord = version.PastRecord },
    ];

    // Lists the instructor's decisions that prefer this submission to others of the same students, each with the versions that it leaves
    // out. If one of those versions arrived after the decision and could get more points, the instructor is asked again.
    private IEnumerable<InstructorAnswer> AnswersThatOverrule(ClassSubmission submission, VersionResults results)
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
