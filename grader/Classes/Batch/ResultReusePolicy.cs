using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Decides which stored results are still valid when the grading of a class is resumed, so that their trials needn't run
/// again.</summary>
/// <remarks>
/// <para>A submission may have several <i>versions</i> (uploads or commits), each with its own result. A result is <i>current</i> if this
/// release of Labs has graded it with this suite's code, even if the scenarios were then worth other points. A current result is reused if
/// it has all scenarios and trials. A result that is not current is reused unless the instructor passes <c>--regrade</c>, so that an
/// upgrade changes no score.</para>
/// <para><see cref="ResultsFolder.SettingsHistory"/> has an entry for each release and each state of the suite that has graded into the
/// folder. A result names the entry that graded it by <c>Framework</c> (the release) and <c>SuiteHash</c>.</para>
/// </remarks>
internal sealed class ResultReusePolicy(BatchOptions options, ResultsFolder results)
{
    private readonly BatchSettings _currentSettings = options.Settings();

    // The oldest first. This run's settings must come last, so they are appended even if the history already lists them.
    private IEnumerable<BatchSettings> AllSettings => results.SettingsHistory.Append(_currentSettings);

    /// <summary>Whether a stored result can be used for a version, instead of grading that version again.</summary>
    public bool CanReuse(LabResult result, SubmittedVersion version)
    {
        if (result.Lab != _currentSettings.Lab || result.BaseSeed != options.BaseSeed || !version.IsSourceOf(result))
            return false;

        // An older result can't be checked for completeness against today's scenarios. It must just come from a run in this folder.
        if (!IsCurrent(result))
            return !options.Regrade && results.SettingsHistory.Any(settings => WasGradedWith(result, settings));

        // A version without a hash could not be read. That may have been the machine's fault, so each run tries again.
        return version.Hash.Length > 0 && IsComplete(result);
    }

    /// <summary>Whether a result was graded by this release, with this suite's code.</summary>
    public bool IsCurrent(LabResult result) => HasReleaseAndCodeOf(result, _currentSettings);

    /// <summary>Whether a version's result predates a change of the suite within this release, although the submission has since been
    /// regraded.</summary>
    /// <remarks>A regrade skips the versions that can't beat the best one, so their old results remain. If such a version matters later, it
    /// must be graded again.</remarks>
    /// <param name="counted">The result of the version that counted in the last run; null if there is none.</param>
    public bool IsLeftOverFromRegrade(LabResult result, LabResult? counted) =>
        result.Framework == Release.Current && !IsCurrent(result) && counted is not null && IsCurrent(counted);

    /// <summary>Reads the latest result of each version of a submission.</summary>
    /// <remarks>A result is marked as outdated if a later release or suite has graded another version of the submission. With
    /// <c>--regrade</c>, every result that is not current is outdated. The mark matters for a version whose sources are lost, since its
    /// points then count as unknown.</remarks>
    public List<EarlierResult> LatestOf(string submission)
    {
        var latestFirst = new SubmissionFolder(results, submission).ReadAllResults()
            .Where(result => result.SubmissionHash.Length > 0)
            .OrderBy(AgeOf)
            .DistinctBy(result => result.SubmissionHash)
            .ToList();
        int maxAge = options.Regrade || latestFirst.Count == 0 ? 0 : AgeOf(latestFirst[0]);
        return [.. latestFirst.Select(result => new EarlierResult(result, IsOutdated: AgeOf(result) > maxAge))];
    }

    /// <summary>Reads each submission's <c>result.json</c>, if it exists, which is the result of the version that counted.</summary>
    public IEnumerable<LabResult> AllCounted() => options.Submissions.Select(one => results.FolderOf(one).ReadResult()).OfType<LabResult>();

    private static bool WasGradedWith(LabResult result, BatchSettings settings) =>
        result.Framework == settings.Release && result.SuiteHash == settings.Suite;

    // A result has only the hash of the whole suite, including its points. To compare just the code, first find the settings with which the
    // result was graded, because they also have a hash without the points.
    private bool HasReleaseAndCodeOf(LabResult result, BatchSettings settings) =>
        AllSettings.Any(gradedWith => WasGradedWith(result, gradedWith) && gradedWith.HasSameReleaseAndCode(settings));

    // Counts the entries that follow the last entry with the result's release and suite code. A current result has the age 0.
    private int AgeOf(LabResult result) => AllSettings.Reverse().TakeWhile(later => !HasReleaseAndCodeOf(result, later)).Count();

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
