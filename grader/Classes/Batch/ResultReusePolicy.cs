using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Decides which stored test results are still valid when a class is graded again, so that their trials needn't run
/// again.</summary>
/// <remarks>
/// <para>Between runs, the instructor may upgrade the grader, edit the tests, or change their points. A result is <i>current</i> if it is
/// from this run's release and test code. Points don't matter, because a result can be rescored. Other results are normally reused too, so
/// that an upgrade changes no score. For example, suppose that a class is graded four times:</para>
/// <code>
/// Run             Release   Test code       Its results   CanReuse
/// 1               1.18.0    A               not current   unless --regrade
/// 2               1.19.0    A               not current   unless --regrade
/// 3               1.19.0    B               current       if complete
/// 4 (this run)    1.19.0    B, new points   current       if complete
/// </code>
/// <para>A student's uploads or commits, called <i>versions</i>, each have their own result, and may compete for the score. So there are
/// two further checks against comparing results of different tests. If the result that counts is from run 3,
/// <see cref="IsLeftOverFromRegrade"/> has a version from run 2 graded again. If a version can't be graded again, <see cref="LatestOf"/>
/// tells whether its result is still comparable.</para>
/// <para>A stricter rule can change published scores, and a looser rule can keep wrong ones. Check either with <c>KeptResultsTests</c> and
/// <c>StoredAttemptsTests</c>, which use results folders of earlier releases.</para>
/// </remarks>
internal sealed class ResultReusePolicy(BatchOptions options, ResultsFolder results)
{
    private readonly BatchSettings _currentSettings = options.Settings();

    // One entry for each release and each edit of the suite that has graded the class, the oldest first. This run's settings must come
    // last, so they are appended even if the history already lists them.
    private IEnumerable<BatchSettings> AllSettings => results.SettingsHistory.Append(_currentSettings);

    /// <summary>Whether a stored result can be used for a version, instead of grading that version again.</summary>
    public bool CanReuse(LabResult result, SubmittedVersion version)
    {
        if (result.Lab != _currentSettings.Lab || result.BaseSeed != options.BaseSeed || !version.IsSourceOf(result))
            return false;

        // An older result can't be checked for completeness against today's scenarios. It must just come from a run in this folder. Even
        // the result of an unreadable version is kept, like any other older result.
        if (!IsCurrent(result))
            return !options.Regrade && results.SettingsHistory.Any(settings => WasGradedWith(result, settings));

        // A version without a hash could not be read. That may have been the machine's fault, so each run tries again.
        return version.Hash.Length > 0 && IsComplete(result);
    }

    /// <summary>Whether a result was graded by this release, with this suite's code.</summary>
    public bool IsCurrent(LabResult result) => WasGradedWithIgnoringPoints(result, _currentSettings);

    /// <summary>Whether a result of this release is from earlier test code, although the submission has since been regraded.</summary>
    /// <remarks>For example, the instructor fixes a test and passes <c>--regrade</c>. That regrades Ana's best commit, but skips a late
    /// commit that can't beat it. An extension then makes the late commit matter. Its result predates the fix, and must not be
    /// reused.</remarks>
    /// <param name="counted">The result that gave the submission its score in the last run; null if there is none.</param>
    public bool IsLeftOverFromRegrade(LabResult result, LabResult? counted) =>
        result.Framework == Release.Current && !IsCurrent(result) && counted is not null && IsCurrent(counted);

    /// <summary>Reads the latest result of each version of a submission, and marks those that aren't comparable with the newest as
    /// outdated.</summary>
    /// <remarks>The mark matters if a student has replaced an upload, and the results folder has no copy to grade again. An outdated result
    /// of such an upload counts only if the instructor chooses it.</remarks>
    public List<EarlierResult> LatestOf(string submission)
    {
        // The hash of the sources identifies a version, so a result without a hash can't be assigned to any.
        var latestFirst = new SubmissionFolder(results, submission).ReadAllResults()
            .Where(result => result.SubmissionHash.Length > 0)
            .OrderBy(AgeOf)
            .DistinctBy(result => result.SubmissionHash)
            .ToList();
        // --regrade is about to produce current results, so the newest age is 0 even if no such result exists yet.
        int newestAge = options.Regrade || latestFirst.Count == 0 ? 0 : AgeOf(latestFirst[0]);
        return [.. latestFirst.Select(result => new EarlierResult(result, IsOutdated: AgeOf(result) > newestAge))];
    }

    /// <summary>Reads each submission's <c>result.json</c>, if it exists, which is the result of the version that counted.</summary>
    public IEnumerable<LabResult> AllCounted() => options.Submissions.Select(one => results.FolderOf(one).ReadResult()).OfType<LabResult>();

    // Whether these are the very settings that produced the result. Framework is the release, and Suite is a hash of test code and points.
    private static bool WasGradedWith(LabResult result, BatchSettings settings) =>
        result.Framework == settings.Release && result.SuiteHash == settings.Suite;

    // Like WasGradedWith, but ignores the points. A result has no hash of the test code alone, so this looks up the entry that produced it.
    private bool WasGradedWithIgnoringPoints(LabResult result, BatchSettings settings) =>
        AllSettings.Any(gradedWith => WasGradedWith(result, gradedWith) && gradedWith.HasSameReleaseAndCode(settings));

    // Counts the entries after the last one with the result's release and test code. A current result has the age 0, and a result that fits
    // no entry is the oldest of all.
    private int AgeOf(LabResult result) =>
        AllSettings.Reverse().TakeWhile(later => !WasGradedWithIgnoringPoints(result, later)).Count();

    private bool IsComplete(LabResult result)
    {
        if (!result.Tests.Select(test => test.Name).SequenceEqual(options.Scenarios.Select(scenario => scenario.Name)))
            return false;

        // A refusal means that the submission could not be run, as after a compile error, so there are no trials to count.
        return result.Refusal is not null || result.Tests.Zip(options.Scenarios).All(pair => IsComplete(pair.First, pair.Second));
    }

    // A scenario normally has all its trials. But it ends early after CostlyMax costly failures, such as trials that hang or need too much
    // memory, and is then complete as well. This check is lenient: Failed counts failures of any kind.
    private bool IsComplete(TestResult test, Scenario scenario)
    {
        int trials = options.TrialsOf(scenario);
        return test.Trials == trials || (test.Trials < trials && test.Failed >= ScenarioProgress.CostlyMax);
    }
}
