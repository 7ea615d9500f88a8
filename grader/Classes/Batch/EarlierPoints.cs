using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Decides which points the results of an earlier release get, so that an upgrade changes no score.</summary>
/// <remarks>Such a result keeps its stored points, because a new release may move points. But a change of <c>lab.json</c> rewrites no
/// stored result. After such a change, only today's <c>lab.json</c> knows the points that the earlier release gave last.</remarks>
/// <param name="results">The results folder.</param>
/// <param name="scenarios">The scenarios that this release grades.</param>
internal sealed class EarlierPoints(ResultsFolder results, IReadOnlyList<Scenario> scenarios)
{
    /// <summary>Whether a result gets the points of today's <c>lab.json</c>, instead of its stored points.</summary>
    public bool GetsTodaysPoints(LabResult result) => result.Framework == Release.Current || (MayBeOutdated(result) && Fits(result));

    /// <summary>Whether a result may get other points for the same verdicts than the last results of its release.</summary>
    public bool MayDifferFromLast(LabResult result)
    {
        if (LastOf(result) is not { } last || last.Suite == result.SuiteHash) return false;
        bool hasSameCode = results.Batches.Any(batch => batch.Suite == result.SuiteHash && batch.HasSameGrader(last));
        return !hasSameCode || !Fits(result);
    }

    /// <summary>Explains the points of the results whose stored points may be outdated, one sentence for each release.</summary>
    public IEnumerable<string> Explain(IEnumerable<LabResult> counted) =>
        counted.Where(MayBeOutdated).Select(Explain).Distinct().Order(StringComparer.Ordinal);

    private string Explain(LabResult result)
    {
        string cause = $"The suite or its lab.json was changed while release {result.Framework} graded this class";
        return Fits(result)
            ? $"{cause}, so that release's results get the points of today's lab.json."
            : $"{cause}. That release's results get the points with which they were first graded, because today's lab.json has scenarios "
                + $"that they lack. If you had changed any points, set them again in {ResultsLayout.Adjustments}, or pass --regrade.";
    }

    // The folder doesn't record in which order an instructor went back and forth between two files with the same code.
    private bool MayBeOutdated(LabResult result) =>
        LastOf(result) is { } last
        && (last.Suite != result.SuiteHash || results.Batches.Any(batch => batch.Suite != last.Suite && batch.HasSameGrader(last)));

    // If points have moved to a new scenario, today's points would cost a right solution some of its score.
    private bool Fits(LabResult result) =>
        scenarios.All(scenario => scenario.Points == 0 || result.Tests.Any(test => scenario.Names.Contains(test.Name)));

    private BatchSettings? LastOf(LabResult result) =>
        result.Framework == Release.Current ? null : results.Batches.LastOrDefault(batch => batch.Release == result.Framework);
}
