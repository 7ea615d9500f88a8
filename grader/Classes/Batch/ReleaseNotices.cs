using Labs.Reporting;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Tells the instructor if some results of a class were graded by another release of Labs, or with an earlier version of the
/// suite.</summary>
/// <remarks>After an upgrade, a resumed batch keeps the old results and grades only new work (see <see cref="ResultReusePolicy"/>).
/// Students may then have been graded by different tests, which the instructor should know, and can fix with <c>--regrade</c>. A result
/// names its release in <c>Framework</c>, and is <i>current</i> if both its release and its suite's code are those of this run.</remarks>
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
        // SettingsHistory has an entry for each release and each version of the suite that has graded into the folder.
        if (results.SettingsHistory.All(request.Settings().HasSameReleaseAndCode))
            return null;

        // AllCounted reads the stored result of each submission.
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
        var withoutSources = rows.Where(row => row.CountedVersion.StandInResult is { } only && !_reusePolicy.IsCurrent(only)).ToList();
        var aboutLostSources = NameList.SentenceIfAny(
            "These results are from an earlier release or suite, and can't be regraded, because the folder lacks their sources",
            withoutSources.Select(row => row.Submission.Name));
        var aboutOrigins = DescribeOrigins([.. rows.Except(withoutSources).Where(row => row.Result is not null)]);
        var aboutPoints = _earlierPoints.Explain(rows.Select(row => row.Result).OfType<LabResult>());
        return aboutOrigins.Concat(aboutLostSources).Concat(aboutPoints);
    }

    /// <summary>Names the Git clones whose scores have changed because the best commit counts by default, while the release that began this
    /// batch took the latest commit. Returns nothing for most batches.</summary>
    /// <param name="rescored">The submissions whose final scores this run has changed.</param>
    public IEnumerable<string> AboutDefaultForClones(IReadOnlyList<GradedSubmission> rows, IEnumerable<string> rescored)
    {
        if (results.SettingsHistory.All(settings => ReleaseOrder.OldestFirst.Compare(settings.Release, BestCommitSince) >= 0)) return [];

        // The first filter selects the clones to which the default applies: only for them does the policy differ from --attempts. The
        // second keeps those for which the default has raised a question, or chosen other sources than the latest ones (HandedIn[0]).
        // ResultKey is normally the hash of the sources.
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
            .OrderBy(rows => rows.First().Result!.Framework, ReleaseOrder.OldestFirst)
            .ThenBy(rows => rows.Key, StringComparer.Ordinal)
            .ToList();
        string origins = byOrigin is [var only]
            ? $"All results are from {only.Key}, and this is release {Release.Current}; --regrade grades them again."
            : "These results are mixed, so the students were not all graded in the same way: "
                + string.Join(", and ", byOrigin.Select(rows => $"{rows.Key} graded {NameList.JoinShortened(rows.Select(row => row.Submission.Name))}"))
                + $". --regrade grades all of them with release {Release.Current}.";
        var aboutMissingHashes = NameList.SentenceIfAny(
            "Release 1.0.0 didn't record the files of submissions that it could not run; if these students have resubmitted, add --only NAME",
            graded.Where(row => SubmittedVersion.LacksHash(row.Result!)).Select(row => row.Submission.Name));
        return aboutMissingHashes.Prepend(origins);
    }

    // Names what graded a result, as a phrase for a message, such as "release 1.10.0".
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
