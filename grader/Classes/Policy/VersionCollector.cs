using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Gathers everything that a student has handed in for a lab (uploads, folders and commits), and works out how late each is, so
/// that <see cref="CountedWork"/> can choose the version that counts.</summary>
/// <remarks>
/// <para>The input is <see cref="SubmittedVersion"/>s, which only describe sources. Each is wrapped in a <see cref="WorkVersion"/>, which
/// adds its lateness and can be graded on demand. Nothing is graded here.</para>
/// <para>For example, Ana uploads on Monday, and a run saves that work. On Wednesday she uploads again, which replaces Monday's work on the
/// platform. Her teammate Bo has uploaded different sources, but the instructor has chosen Ana's submission. The resulting
/// <see cref="VersionList"/> has:</para>
/// <list type="bullet">
/// <item><c>HandedIn</c>, the uploads that may count: Wednesday's, and normally also Monday's, the <i>replaced</i> upload.</item>
/// <item><c>Recorded</c>, all work that earlier runs saved, whether or not it may count. This is where Monday's upload comes from.</item>
/// <item><c>Answers</c>, the instructor's choices, each with the versions that it excludes. Here that is Bo's <i>overruled</i> submission.
/// It can't count, but the instructor is asked again if Bo later uploads better work.</item>
/// </list>
/// <para>The roster has only the time of each student's latest upload, so the three kinds of work use different <see cref="TeamTimes"/>
/// methods. Wednesday's upload gets Ana's time, Bo's upload gets his, and recorded work gets neither. Check a change with
/// <c>NewDownloadTests</c>, <c>AnswerTests</c> and <c>TermTruthTests</c>.</para>
/// </remarks>
/// <param name="archive">The work that earlier runs recorded. It is null only in tests.</param>
/// <param name="seen">Tells whether a version arrived before or after a choice of the instructor.</param>
internal sealed class VersionCollector(Authorship authorship, TeamTimes times, WorkArchive? archive, VersionRounds seen, int maxScore)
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
        // The submission itself, and any submissions of teammates with identical sources.
        ClassSubmission[] teamCopies = [.. authorship.CopiesOf(submission).OrderBy(copy => copy.Name, StringComparer.Ordinal)];
        var recorded = ReadArchive([.. teamCopies.Select(copy => copy.Name)], [.. teamCopies.SelectMany(authorship.StudentsOf)], results);
        // Of the recorded work, offer the replaced uploads that are still eligible. VersionFinder merges them with today's download, adds
        // the commits of clones, and applies the instructor's choices and the policy (the option --attempts).
        var replaced = recorded.FindAll(version => version.PastRecord is { MayCount: true });

        var versions = new VersionFinder(submission, teamCopies, LatenessOf, results, seen).Find(replaced, policy);
        return versions with { Recorded = recorded, Answers = [.. versions.Answers, .. AnswersThatOverrule(submission, results)] };

        Lateness LatenessOf(string holder, SubmittedVersion version) =>
            times.LatenessOf(submission, teamCopies, holder, version, SubmissionTimeInLastRun(submission, version, lastResult));
    }

    /// <summary>Lists the work that earlier runs recorded for some submissions and students. The versions are only for inspection: asking
    /// to grade one does nothing.</summary>
    public List<WorkVersion> RecordedWithoutGrading(IReadOnlyList<string> submissions, RosterStudent[] team) =>
        ReadArchive(submissions, team, new VersionResults(maxScore, grade: _ => null));

    // If the same sources had an earlier time in the last run, they were handed in again or the Git history was rewritten. Passing that
    // time on lets the grader ask before it raises the penalty.
    // Returns null if there are several uploads or folders (Labels), or for a commit that is not checked out. A result is matched only by
    // its sources, so its time could then belong to another version with the same sources.
    private static DateTimeOffset? SubmissionTimeInLastRun(ClassSubmission submission, SubmittedVersion version, LabResult? lastResult)
    {
        bool isOnlyVersion = submission.Labels.Count < 2 && !version.IsCommitNotCheckedOut;
        return isOnlyVersion && IsResultOf(lastResult, version) ? lastResult?.HandedInAt : null;
    }

    private List<WorkVersion> ReadArchive(IReadOnlyList<string> submissions, RosterStudent[] team, VersionResults results) =>
    [
        .. from version in archive?.Read(submissions, team) ?? []
           select new WorkVersion(times.LatenessOfRecorded(version, team), () => version, results) { PastRecord = version.PastRecord },
    ];

    // Returns an entry of Answers for each overruled submission, such as Bo's. The entry excludes all versions of that submission.
    private IEnumerable<InstructorAnswer> AnswersThatOverrule(ClassSubmission submission, VersionResults results)
    {
        RosterStudent[] team = [.. authorship.StudentsOf(submission)];
        foreach (var overruled in authorship.OverruledBy(submission))
        {
            var other = overruled.Submission;
            var finder = new VersionFinder(
                other, [other], (_, version) => times.LatenessOfOverruled(overruled, version, team), results, seen);
            yield return finder.LeftOutBy(overruled.Decision);
        }
    }
}
