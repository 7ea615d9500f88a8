using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Decides which points apply to results that an earlier release of Labs has graded, so that an upgrade in mid-term changes no
/// score.</summary>
/// <remarks>
/// <para>A stored result has each scenario's verdict, and the points that the scenario was worth at that time. A result of this release
/// gets the points that <c>lab.json</c> has today, so the instructor can change points without regrading. A result of an earlier release
/// usually keeps its stored points, because a new release may move points between scenarios.</para>
/// <para>There is one exception. Suppose that release 1.10.0 graded a class, and the instructor then raised a scenario from 2 to 5 points,
/// and resumed. The gradebook had 5, but the stored results still have 2. After an upgrade, only <c>lab.json</c> knows the 5. So such
/// results get today's points, provided that they contain every scenario that has points today.</para>
/// <para><see cref="ResultsFolder.SettingsHistory"/> reveals such an edit. It has an entry for each release and each version of the suite
/// that has graded the class. An entry's <c>Suite</c> is a hash that includes the points, whereas <c>HasSameReleaseAndCode</c> ignores
/// them. So if two entries pass that test but differ in <c>Suite</c>, only the points have changed. A result names the entry that graded it
/// by <c>Framework</c> (the release) and <c>SuiteHash</c>.</para>
/// </remarks>
/// <param name="scenarios">The scenarios that this release grades.</param>
internal sealed class EarlierPoints(ResultsFolder results, IReadOnlyList<Scenario> scenarios)
{
    /// <summary>Whether a result gets the points of today's <c>lab.json</c>, instead of its stored points.</summary>
    public bool GetsTodaysPoints(LabResult result) =>
        result.Framework == Release.Current || (MayHaveOutdatedPoints(result) && HasTodaysScenarios(result));

    /// <summary>Whether a result of an earlier release predates a change of the suite within that release.</summary>
    /// <remarks>A mere change of points doesn't count if today's points can be applied to the result.</remarks>
    public bool IsFromEarlierSuite(LabResult result)
    {
        if (LastSettingsOf(result) is not { } last || last.Suite == result.SuiteHash)
            return false;

        bool hasSameCode =
            results.SettingsHistory.Any(settings => settings.Suite == result.SuiteHash && settings.HasSameReleaseAndCode(last));
        return !hasSameCode || !HasTodaysScenarios(result);
    }

    /// <summary>Tells the instructor which points apply to the results whose stored points may be outdated, once for each
    /// release.</summary>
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

        // Even a result with the last entry's hash may be outdated. Each version of the suite is listed only once, so if the instructor
        // changed the points from A to B and back to A, the last entry is still B. Any change of points is therefore a reason for doubt.
        bool hadOtherPoints = results.SettingsHistory.Any(settings => settings.Suite != last.Suite && settings.HasSameReleaseAndCode(last));
        return last.Suite != result.SuiteHash || hadOtherPoints;
    }

    // Whether a result has every scenario that is worth points today, under its current or a former name. If points have moved to a
    // scenario that the result lacks, applying today's points would cost a correct solution some of its score.
    private bool HasTodaysScenarios(LabResult result) =>
        scenarios.All(scenario => scenario.Points == 0 || result.Tests.Any(test => scenario.Names.Contains(test.Name)));

    // Finds the last entry of the release that graded a result. Returns null if that is this release, or if it has no entry.
    private BatchSettings? LastSettingsOf(LabResult result) =>
        result.Framework == Release.Current
            ? null
            : results.SettingsHistory.LastOrDefault(settings => settings.Release == result.Framework);
}
