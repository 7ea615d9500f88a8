using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Decides which stored results are still valid when the grading of a class is resumed, so that their trials needn't run
/// again.</summary>
/// <remarks>
/// <para>A submission may have several <i>versions</i> (uploads or commits), each with its own result. A result is <i>current</i> if this
/// release of Labs has graded it with this suite's code, whatever the points were. A current result is kept if it has all scenarios and
/// trials. A result that is not current is kept unless the instructor passes <c>--regrade</c>, so that an upgrade changes no score.</para>
/// <para>A result names its release in <c>Framework</c>. <see cref="ResultsFolder.SettingsHistory"/> has the settings of each release and
/// each version of the suite that has graded into the folder.</para>
/// </remarks>
internal sealed class ResultReusePolicy(BatchOptions options, ResultsFolder results)
{
    private readonly BatchSettings _currentSettings = options.Settings();

    // The oldest first. This run's settings are appended, because the folder may not have them yet, or may list them before newer ones.
    private IEnumerable<BatchSettings> AllSettings => results.SettingsHistory.Append(_currentSettings);

    /// <summary>Whether a stored result can be used for a version, instead of grading that version again.</summary>
    public bool CanReuse(LabResult result, SubmittedVersion version)
    {
        if (result.Lab != _currentSettings.Lab || result.BaseSeed != options.BaseSeed || !version.IsSourceOf(result))
            return false;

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
    public bool IsLeftOverFromRegrade(LabResult other, LabResult? counted) =>
        other.Framework == Release.Current && !IsCurrent(other) && counted is not null && IsCurrent(counted);

    /// <summary>Reads the latest result of each version of a submission.</summary>
    /// <remarks>A result is marked as outdated if a later release or suite has graded another version of the submission. With
    /// <c>--regrade</c>, every result that is not current is outdated.</remarks>
    public List<EarlierResult> LatestOf(string submission)
    {
        var latestFirst = new SubmissionFolder(results, submission).ReadAllResults()
            .Where(result => result.SubmissionHash.Length > 0)
            .OrderBy(ChangesSince)
            .DistinctBy(result => result.SubmissionHash)
            .ToList();
        int changesAllowed = options.Regrade || latestFirst.Count == 0 ? 0 : ChangesSince(latestFirst[0]);
        return [.. latestFirst.Select(result => new EarlierResult(result, IsOutdated: ChangesSince(result) > changesAllowed))];
    }

    /// <summary>Reads each submission's <c>result.json</c>, if it exists, which is the result of the version that counted.</summary>
    public IEnumerable<LabResult> AllCounted() => options.Submissions.Select(one => results.FolderOf(one).ReadResult()).OfType<LabResult>();

    private static bool WasGradedWith(LabResult result, BatchSettings settings) =>
        result.Framework == settings.Release && result.SuiteHash == settings.Suite;

    // A result has only the hash of the whole suite, including its points. To compare just the code, first find the settings with which the
    // result was graded, because they also have a hash without the points.
    private bool HasReleaseAndCodeOf(LabResult result, BatchSettings settings) =>
        AllSettings.Any(gradedWith => WasGradedWith(result, gradedWith) && gradedWith.HasSameReleaseAndCode(settings));

    // Measures a result's age: the number of settings after the last ones with the result's release and code. It is 0 for a current result.
    private int ChangesSince(LabResult result) => AllSettings.Reverse().TakeWhile(later => !HasReleaseAndCodeOf(result, later)).Count();

    private bool IsComplete(LabResult result)
    {
        if (!result.Tests.Select(test => test.Name).SequenceEqual(options.Scenarios.Select(scenario => scenario.Name)))
            return false;

        // A refusal means that the submission could not be run, as after a compile error, so there are no trials to count.
        return result.Refusal is not null || result.Tests.Zip(options.Scenarios).All(pair => IsComplete(pair.First, pair.Second));
    }

    // A scenario normally has all its trials. But it ends early after a few costly failures, such as trials that hang or need too much
    // memory, and is then complete as well.
    private bool IsComplete(TestResult test, Scenario scenario)
    {
        int trials = options.TrialsOf(scenario);
        return test.Trials == trials || (test.Trials < trials && test.Failed >= ScenarioProgress.CostlyMax);
    }
}
