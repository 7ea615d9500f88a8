using Labs.Reporting;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Tells the instructor when an upgrade of the grader or an edit of the tests means that a class's students were not all graded in
/// the same way.</summary>
/// <remarks>
/// <para>For example, release 1.18.0 grades Ana. The instructor upgrades to 1.19.0, and resumes the grading because Bo has handed in late.
/// Ana's result is kept, but is no longer <i>current</i>: it is not from this run's release and test code. The run then reports:</para>
/// <list type="number">
/// <item><see cref="BeforeGrading"/>: there is one result of 1.18.0, which will be kept.</item>
/// <item><see cref="AfterGrading"/>: 1.18.0 graded Ana and 1.19.0 graded Bo, and <c>--regrade</c> would treat them alike.</item>
/// <item><see cref="AboutDefaultForClones"/>: whose score has changed because 1.19.0 picks another Git commit to grade, if anyone's.</item>
/// </list>
/// <para>This class only words the notices, so no change here affects a score. <see cref="ResultReusePolicy"/> decides which results are
/// kept, and <see cref="EarlierPoints"/> decides what they are worth.</para>
/// </remarks>
internal sealed class ReleaseNotices(BatchRequest request, ResultsFolder results)
{
    // Since this release, the best commit of a Git clone counts by default. Before it, the latest commit did.
    private const string BestCommitSince = "1.19.0";

    private readonly ResultReusePolicy _reusePolicy = request.ReusePolicy;

    // Knows whether an earlier release's result keeps its stored points, or gets those of today's lab.json.
    private readonly EarlierPoints _earlierPoints = new(results, request.Scenarios);

    /// <summary>Says whether this run will keep or replace the results that are not current; null if there are none.</summary>
    public string? BeforeGrading()
    {
        // Skip reading the results if only this release and this test code have ever graded the class.
        if (results.SettingsHistory.All(request.Settings().HasSameReleaseAndCode))
            return null;

        // Only the result that gave each submission its score matters, and not those of its other uploads or commits.
        LabResult[] older = [.. _reusePolicy.AllCounted().Where(result => !_reusePolicy.IsCurrent(result))];
        if (older.Length == 0)
            return null;

        string found = $"{results.Folder} has {Count(older.Length, "result")} of {string.Join(" and ", older.Select(OriginOf).Distinct())}";
        return request.Regrade
            ? $"{found}. Release {Release.Current} grades these submissions again, and keeps each old result as NAME/result-RELEASE.json."
            : $"{found}. Release {Release.Current} keeps existing results, and grades only new and changed submissions.";
    }

    /// <summary>Says which release graded which results, and which points apply to them. Returns nothing if all results are
    /// current.</summary>
    public IEnumerable<string> AfterGrading(IReadOnlyList<GradedSubmission> rows)
    {
        // A stand-in result is all that is left of work whose sources are lost. These are listed apart, because --regrade can't help.
        var withoutSources = rows.Where(row => row.CountedVersion.StandInResult is { } standIn && !_reusePolicy.IsCurrent(standIn))
            .ToList();
        var aboutLostSources = NameList.SentenceIfAny(
            "These results are from an earlier release or suite, and can't be regraded, because the folder lacks their sources",
            withoutSources.Select(row => row.Submission.Name));
        var aboutOrigins = DescribeOrigins([.. rows.Except(withoutSources).Where(row => row.Result is not null)]);
        var aboutPoints = _earlierPoints.Explain(rows.Select(row => row.Result).OfType<LabResult>());
        return aboutOrigins.Concat(aboutLostSources).Concat(aboutPoints);
    }

    /// <summary>Names the Git clones whose scores have changed because the best commit now counts by default, and no longer the
    /// latest.</summary>
    /// <remarks>For example, Ana committed a full solution on time, and an edit after the deadline. Release 1.18.0 graded the edit, with a
    /// late penalty. A run after the upgrade picks the on-time commit, so her score rises although she has handed in nothing new.
    /// <c>CloneDefaultTests</c> checks this notice.</remarks>
    /// <param name="rescored">The submissions whose final scores this run has changed.</param>
    public IEnumerable<string> AboutDefaultForClones(IReadOnlyList<GradedSubmission> rows, IEnumerable<string> rescored)
    {
        if (results.SettingsHistory.All(settings => ReleaseOrder.OldestFirst.Compare(settings.Release, BestCommitSince) >= 0)) return [];

        // A score may have changed for other reasons, so blame the new default only if both filters pass:
        // 1. The default applies to the submission. Only then does the submission's policy differ from the option --attempts.
        // 2. The default may have made a difference: the score now waits for the instructor to answer a question, or the sources that count
        //    differ from the latest ones (HandedIn[0]). ResultKey compares sources by hash or, if they weren't read, by name.
        var affected = rows.Where(row => request.Rules.AttemptPolicyFor(row.Submission) != request.Rules.AttemptsOption)
            .Where(row => row.Question is not null || row.CountedVersion.ResultKey != row.HandedIn[0].LoadSources().ResultKey);
        return NameList.SentenceIfAny(
                $"Since release {BestCommitSince}, a clone's best commit counts by default, which has changed the scores of",
                affected.Select(row => row.Submission.Name).Intersect(rescored))
            .Select(note => $"{note} To count the latest commits again, add --attempts latest.");
    }

    private IEnumerable<string> DescribeOrigins(GradedSubmission[] graded)
    {
        if (graded.All(row => _reusePolicy.IsCurrent(row.Result!)))
            return [];

        var byOrigin = graded.GroupBy(row => OriginOf(row.Result!))
            .OrderBy(origin => origin.First().Result!.Framework, ReleaseOrder.OldestFirst)
            .ThenBy(origin => origin.Key, StringComparer.Ordinal)
            .ToList();
        string origins = byOrigin is [var only]
            ? $"All results are from {only.Key}, and this is release {Release.Current}; --regrade grades them again."
            : "These results are mixed, so the students were not all graded in the same way: "
                + string.Join(", and ", byOrigin.Select(origin => $"{origin.Key} graded {NameList.JoinShortened(origin.Select(row => row.Submission.Name))}"))
                + $". --regrade grades all of them with release {Release.Current}.";
        var aboutMissingHashes = NameList.SentenceIfAny(
            "Release 1.0.0 didn't record the files of submissions that it could not run; if these students have resubmitted, add --only NAME",
            graded.Where(row => SubmittedVersion.LacksHash(row.Result!)).Select(row => row.Submission.Name));
        return aboutMissingHashes.Prepend(origins);
    }

    // Names what graded a result, as a phrase for a message. Results with the same phrase are listed together. The phrases are:
    // - "an earlier version of the suite": the running release (Framework is a result's release), before the test code was edited.
    // - "release 1.10.0 with the earlier suite 9c1e04b7": an earlier release, before the suite was edited under that release.
    // - "release 1.10.0": any other result.
    private string OriginOf(LabResult result)
    {
        if (result.Framework == Release.Current && !_reusePolicy.IsCurrent(result))
            return "an earlier version of the suite";

        string release = $"release {result.Framework}";
        return _earlierPoints.IsFromEarlierSuite(result)
            ? $"{release} with the earlier suite {string.Concat(result.SuiteHash.Take(8))}"
            : release;
    }
}
