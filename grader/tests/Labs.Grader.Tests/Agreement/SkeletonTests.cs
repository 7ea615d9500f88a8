using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that every scenario first names code that is not written yet, instead of failing because the server does
/// nothing.</summary>
[Category("Thorough")]
public sealed class SkeletonTests
{
    private const ulong Seed = 1;

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void Every_scenario_of_a_skeleton_fails_because_of_unwritten_code(BuiltLab lab)
    {
        var skeleton = lab.LoadSkeleton();

        var reports = lab.Suite.Scenarios.Select(scenario => FailureReport.Of(scenario, TrialRunner.Run(scenario, skeleton, Seed)));

        Assert.That(reports.Where(report => !report.IsUnwritten).Select(report => $"{report}"), Is.Empty);
    }
}
