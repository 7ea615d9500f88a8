using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Decides which points the results of an earlier release get, so that an upgrade changes no score.</summary>
/// <remarks>
/// <para>A result of this release gets the points that <c>lab.json</c> has today. A result of an earlier release usually keeps the points
/// that are stored in it, because a new release may move points between scenarios.</para>
/// <para>There is one exception. Suppose that release 1.10.0 graded a class, and the instructor then raised a scenario from 2 to 5 points,
/// and resumed. The gradebook had 5, but the stored results still have 2. After an upgrade, only <c>lab.json</c> knows the 5. So such
/// results get today's points, provided that they contain every scenario that has points today.</para>
/// <para>A suite's hash covers its points and its code. <see cref="BatchSettings"/> also has a hash of the code alone.</para>
/// </remarks>
/// <param name="scenarios">The scenarios that this release grades.</param>
internal sealed class EarlierPoints(ResultsFolder results, IReadOnlyList<Scenario> scenarios)
{
    /// <summary>Whether a result gets the points of today's <c>lab.json</c>, instead of its stored points.</summary>
    public bool GetsTodaysPoints(LabResult result) =>
        result.Framework == Release.Current || (MayHaveOutdatedPoints(result) && HasTodaysScenarios(result));

    /// <summary>Whether the instructor must be told that a result is from another suite than the last one of its release.</summary>
    public bool IsFromEarlierSuite(LabResult result)
    {
        if (LastSettingsOf(result) is not { } last || last.Suite == result.SuiteHash)
            return false;

        // If only the points have changed, and today's points can be applied, then the result is as good as a later one.
        bool hasSameCode = results.Batches.Any(settings => settings.Suite == result.SuiteHash && settings.HasSameReleaseAndCode(last));
        return !hasSameCode || !HasTodaysScenarios(result);
    }

    /// <summary>Explains the points of the results whose stored points may be outdated, one sentence for each release.</summary>
    public IEnumerable<string> Explain(IEnumerable<LabResult> counted) =>
        counted.Where(MayHaveOutdatedPoints).Select(Explain).Distinct().Order(StringComparer.Ordinal);

    private string Explain(LabResult result)
    {
        string cause = $"The suite or its lab.json was changed while release {result.Framework} graded this class";
        return HasTodaysScenarios(result)
            ? $"{cause}, so that release's results get the points of today's lab.json."
            : $"{cause}. That release's results get the points with which they were first graded, because today's lab.json has scenarios "
                + $"that they lack. If you had changed any points, set them again in {ResultsLayout.Adjustments}, or pass --regrade.";
    }

    // Whether the instructor may have changed the points after an earlier release had stored this result.
    private bool MayHaveOutdatedPoints(LabResult result)
    {
        if (LastSettingsOf(result) is not { } last)
            return false;

        // The folder lists each version of the suite only once, so it doesn't show whether the instructor went back to earlier points.
        bool hadOtherPoints = results.Batches.Any(settings => settings.Suite != last.Suite && settings.HasSameReleaseAndCode(last));
        return last.Suite != result.SuiteHash || hadOtherPoints;
    }

    // If points have moved to a scenario that the result lacks, today's points would cost a right solution some of its score.
    private bool HasTodaysScenarios(LabResult result) =>
        scenarios.All(scenario => scenario.Points == 0 || result.Tests.Any(test => scenario.Names.Contains(test.Name)));

    // The last settings of the earlier release that has graded a result; null for a result of this release.
    private BatchSettings? LastSettingsOf(LabResult result) =>
        result.Framework == Release.Current ? null : results.Batches.LastOrDefault(settings => settings.Release == result.Framework);
}
