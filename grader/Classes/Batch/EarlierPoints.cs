using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Decides whether a stored test result is scored with the points saved in it or with those in today's <c>lab.json</c>, so that
/// upgrading the grader in mid-term changes no score.</summary>
/// <remarks>
/// <para>A result of the running release gets today's points, so the instructor can change points without regrading. A result of an earlier
/// release normally keeps its stored points, because a new release may move points between scenarios.</para>
/// <para>But the stored points can be stale. Suppose that release 1.10.0 graded a class, and the instructor then raised a scenario from 2
/// to 5 points. The gradebook had 5, but the stored results still have 2. After an upgrade, only <c>lab.json</c> knows the 5.</para>
/// <para>To detect such edits, this class reads <see cref="ResultsFolder.SettingsHistory"/>, which gets an entry whenever a new release or
/// an edited suite grades the class. For a result of an earlier release, only that release's entries matter:</para>
/// <code>
/// Edit during that release          Points that apply   IsFromEarlierSuite
/// none                              stored              no
/// only of points                    today's             no, except as below
/// of test code, before the result   stored              no
/// of test code, after the result    today's             yes
/// </code>
/// <para>If such a result lacks a scenario that has points today, it always keeps its stored points, and a later edit of either kind makes
/// <see cref="IsFromEarlierSuite"/> true. These rules can change published scores, so check a change with <c>EarlierPointsTests</c>.</para>
/// </remarks>
/// <param name="scenarios">The scenarios that the running release grades.</param>
internal sealed class EarlierPoints(ResultsFolder results, IReadOnlyList<Scenario> scenarios)
{
    /// <summary>Whether a result gets the points of today's <c>lab.json</c>, instead of its stored points.</summary>
    /// <remarks>A result's <c>Framework</c> is the release that graded it.</remarks>
    public bool GetsTodaysPoints(LabResult result) =>
        result.Framework == Release.Current || (MayHaveOutdatedPoints(result) && HasTodaysScenarios(result));

    /// <summary>Whether an earlier release graded this result, and later switched to a suite whose results aren't comparable with
    /// it.</summary>
    /// <remarks>This affects no score. It lets the notice about mixed results list such a result apart from the release's later
    /// results.</remarks>
    public bool IsFromEarlierSuite(LabResult result)
    {
        if (LastEntryOfRelease(result) is not { } lastEntry || lastEntry.Suite == result.SuiteHash)
            return false;

        // Suite and SuiteHash are the same hash, which covers the test code and the points. HasSameReleaseAndCode ignores the points. If
        // only the points differ, rescoring makes the result comparable, provided that it has the scenarios for that.
        bool differsOnlyInPoints =
            results.SettingsHistory.Any(settings => settings.Suite == result.SuiteHash && settings.HasSameReleaseAndCode(lastEntry));
        return !differsOnlyInPoints || !HasTodaysScenarios(result);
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

    // Whether the instructor may have changed the points after an earlier release had stored this result. A later edit of the test code
    // counts too, because the hashes can't show whether the points changed along with the code.
    private bool MayHaveOutdatedPoints(LabResult result)
    {
        if (LastEntryOfRelease(result) is not { } lastEntry)
            return false;

        // Even a result with the last entry's hash may be outdated, because the history lists each hash only once. If the points went from
        // A to B and back to A, the last entry is still B. So an edit of only the points casts doubt on that entry's results too.
        bool hadOtherPoints =
            results.SettingsHistory.Any(settings => settings.Suite != lastEntry.Suite && settings.HasSameReleaseAndCode(lastEntry));
        return lastEntry.Suite != result.SuiteHash || hadOtherPoints;
    }

    // Whether a result has every scenario that is worth points today, under its current or a former name. If points have moved to a
    // scenario that the result lacks, applying today's points would cost a correct solution some of its score.
    private bool HasTodaysScenarios(LabResult result) =>
        scenarios.All(scenario => scenario.Points == 0 || result.Tests.Any(test => scenario.Names.Contains(test.Name)));

    // Finds the last history entry of the release that graded a result. Returns null for the running release, or if there is no entry.
    private BatchSettings? LastEntryOfRelease(LabResult result) =>
        result.Framework == Release.Current
            ? null
            : results.SettingsHistory.LastOrDefault(settings => settings.Release == result.Framework);
}
