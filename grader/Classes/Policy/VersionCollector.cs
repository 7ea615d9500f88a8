using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Gathers all versions of a submission (its uploads, folders and commits) and attaches a <see cref="Lateness"/> to each, so that
/// <see cref="CountedWork"/> can choose the version that counts. It grades nothing.</summary>
/// <remarks>The versions come from three places:
/// <list type="bullet">
/// <item>The submission itself, and its <i>copies</i>: the teammates' submissions with identical sources.</item>
/// <item>The records of earlier runs, which may have uploads that the current download of the class's submissions lacks.</item>
/// <item>The same students' <i>overruled</i> submissions, which the instructor has rejected in favor of this one. Their versions don't
/// compete, and are kept only to notice better work among them.</item>
/// </list>
/// </remarks>
/// <param name="times">Calculates a version's lateness from the submission times and extensions of the whole team.</param>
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
        // CopiesOf includes the submission itself.
        ClassSubmission[] teamCopies = [.. authorship.CopiesOf(submission).OrderBy(copy => copy.Name, StringComparer.Ordinal)];
        var recorded = Recorded([.. teamCopies.Select(copy => copy.Name)], [.. teamCopies.SelectMany(authorship.StudentsOf)], results);
        // MayCount marks an upload that a newer one has replaced, but that may still compete. VersionFinder decides whether it does, and
        // applies the instructor's choices and the policy (the option --attempts).
        var replaced = recorded.FindAll(version => version.PastRecord is { MayCount: true });

        var versions = new VersionFinder(submission, teamCopies, LatenessOf, results, seen).Find(replaced, policy);
        // An "answer" is a choice of the instructor, together with the versions that it excludes.
        return versions with { Recorded = recorded, Answers = [.. versions.Answers, .. AnswersThatOverrule(submission, results)] };

        Lateness LatenessOf(SubmittedVersion version) =>
            times.LatenessOf(submission, teamCopies, version, TimeWhenGraded(submission, version, lastResult));
    }

    /// <summary>Lists the work that earlier runs recorded for some submissions and students. The versions are only for inspection: asking
    /// to grade one does nothing.</summary>
    public List<WorkVersion> RecordedWithoutGrading(IReadOnlyList<string> submissions, RosterStudent[] team) =>
        Recorded(submissions, team, new VersionResults(maxScore, grade: _ => null));

    // Returns the submission time that the last run used for this version, or null if that is unknown. A result is matched to a version
    // only by its sources. So if there are several uploads, folders or commits, the time could belong to another version with the same
    // sources. Labels has one entry for each upload or folder that was found.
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

    // Returns an answer for each submission that this submission overrules, with all versions of the overruled submission. If such a
    // version arrived after the instructor's decision and could get more points, the instructor is asked again.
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
