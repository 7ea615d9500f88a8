using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>An already graded version of a student's work (an upload, a folder or a commit) that would beat the student's score.</summary>
/// <remarks>
/// <para>This is a safety net for the rules that choose which version counts. For example, Bob's late upload counts with 24 points because
/// it is the latest, but an earlier run gave 28 to the upload that it replaced. The score stays 24, and its explanation names the better
/// version.</para>
/// <para>The same sources can appear twice. The <i>recorded</i> version comes from the results folder, and has a stored result. The
/// <i>current</i> version is the one that this run has found, and has the more exact submission time. <see cref="Find"/> takes each
/// recorded version, looks for its current counterparts, and applies their late penalty. Without a counterpart, it uses the recorded
/// time.</para>
/// <para>The search must start from the recorded versions, and not from those that may count, so that no rule or decision can hide better
/// work. <c>TermTruthTests</c> checks on random semesters that all such work is named.</para>
/// </remarks>
/// <param name="Points">The version's points after the late penalty. If its time is unclear, the most favorable time is assumed.</param>
/// <param name="Text">A clause for the explanation, which names the version and says what it would get.</param>
/// <param name="IsLeftOutOnPurpose">Whether the instructor excluded the version: chose another version, wrote 'ignore' beside this one in
/// <c>decisions.csv</c>, or passed <c>--attempts latest</c>.</param>
internal sealed record BetterWork(decimal Points, string Text, bool IsLeftOutOnPurpose)
{
    /// <summary>The clause to use if the instructor has set the score for this very version; null if the version doesn't count, or if it
    /// arrived after other work of the student, and so may be newer than the set score.</summary>
    public string? TextIfReplaced { get; private init; }

    /// <summary>Lists the versions that would get more than the given points, the best first. It runs no trials.</summary>
    /// <param name="pointsToBeat">The student's points after the late penalty, or the score that the instructor has set.</param>
    /// <param name="allRecorded">The student's recorded versions. Those that were never graded are skipped.</param>
    /// <param name="submission">The student's submission and the choice among its current versions; null if there is none.</param>
    public static List<BetterWork> Find(
        decimal pointsToBeat, IEnumerable<WorkVersion> allRecorded, (string Name, CountedWork Work)? submission, CourseRules rules)
    {
        var versions = submission?.Work.Versions;
        List<BetterWork> found = [];
        foreach (var recorded in allRecorded)
        {
            if (recorded.PastRecord is not { LatestResult: { } result, IsIgnored: var isIgnored }) continue;

            // Count the stored result with the scenarios' current points. If it doesn't win even without a penalty, skip the search for
            // counterparts, which may run Git.
            int recordedScore = rules.Rubric.Rescore(result).Score;
            if (recordedScore <= pointsToBeat) continue;

            foreach (var current in CurrentVersionsOf(recorded, result, versions).DefaultIfEmpty(recorded))
            {
                // Prefer the result that was used to choose the version that counts, if there is one. It is usually the recorded result,
                // but may differ if the same sources were graded twice, as under two submission names.
                int score = current.Recall() is { HasResult: true } grade ? grade.Score : recordedScore;

                // The term's shared late days are spent later. pointsToBeat includes none, so none are granted here either.
                decimal afterPenalty = current.Lateness.ScoreUpperBound(score, lateDays: 0);
                if (afterPenalty <= pointsToBeat) continue;

                bool isOnPurpose = isIgnored || WasPassedOverKnowingly(current, versions, rules.AttemptsOption);
                bool isFirstWork = submission is var (name, work) && current == work.Counted
                    && rules.Seen.RoundsOf(name).All(round => round >= rules.Seen.RoundOf(name, current.Fingerprint()));
                found.Add(new BetterWork(afterPenalty, VersionText.WouldGet(current, score, afterPenalty), isOnPurpose)
                {
                    TextIfReplaced = isFirstWork ? VersionText.Replaced(current, score, afterPenalty) : null,
                });
            }
        }

        // The same version may have been reached more than once.
        return [.. found.Distinct().OrderByDescending(better => better.Points).ThenBy(better => better.Text, StringComparer.Ordinal)];
    }

    // True if the instructor asked for the latest attempt, or made a choice (an answer) in decisions.csv after this version had arrived.
    // This doesn't check what was chosen: a version that beats the score is taken to be one of the others.
    private static bool WasPassedOverKnowingly(WorkVersion version, VersionList? versions, AttemptPolicy policy) =>
        versions is not null && (policy == AttemptPolicy.Latest || versions.Answers.Any(answer => !answer.Predates(version)));

    // Finds the current versions that have the same sources as the recorded version.
    private static IEnumerable<WorkVersion> CurrentVersionsOf(WorkVersion recorded, LabResult result, VersionList? versions)
    {
        if (versions is null)
            return [];

        // Also search the versions that the instructor's choices have excluded. HandedIn has a list's uploads and folders, or a chosen
        // commit.
        VersionList[] lists = [versions, .. versions.Answers.Select(answer => answer.ExcludedVersions)];
        var handedIn = lists.SelectMany(list => list.HandedIn);
        // The class's latest download still has the work. The recorded version is then a copy of a downloaded one, so their hashes match.
        if (recorded.PastRecord is { IsMissingFromDownload: false })
            return handedIn.Where(version => version.LoadSources().ResultKey == recorded.LoadSources().ResultKey);

        // The work is not among the downloaded versions, which include a clone's checked-out commit. So only another commit can match, and
        // it is compared with the hash in the stored result. LoadSources runs Git for each commit, so stop at the first match, and try the
        // likely ones first: a chosen commit, then those that compete for the score, and then the rest.
        var commits = handedIn.Concat(lists.SelectMany(list => list.CompetingCommits)).Concat(lists.SelectMany(list => list.AllCommits));
        return commits.Where(version => version.LoadSources().IsCommitNotCheckedOut && version.LoadSources().IsSourceOf(result)).Take(1);
    }
}
