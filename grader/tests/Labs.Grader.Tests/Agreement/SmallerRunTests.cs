using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a correct solution never fails in shrunk runs, which have fewer faults.</summary>
/// <remarks>Otherwise, <c>shrink</c> would show students a bug that they don't have. <c>labs phantoms LAB</c> checks the
/// same with the mutants.</remarks>
[Category("Thorough")]
public sealed class SmallerRunTests
{
    [TestCaseSource(typeof(GateSample), nameof(GateSample.OfLabs))]
    public void The_reference_never_fails_with_fewer_faults(BuiltLab lab)
    {
        var results = lab.Suite.Scenarios.Select((scenario, index) => RunSmaller(lab, scenario, (ulong)index)).ToList();

        Assert.That(results.Where(result => result.Verdict == Verdict.Failed).Select(result => result.Run.Failure), Is.Empty);
        // Many of these runs lack a fault that the scenario needs. They are inconclusive, and prove nothing.
        Assert.That(results.Count(result => result.Verdict == Verdict.Passed), Is.GreaterThan(results.Count / 10), "too few runs passed");
    }

    private static TrialResult RunSmaller(BuiltLab lab, Scenario scenario, ulong seed)
    {
        var options = new TrialOptions { Schedule = Schedule.Everything };
        var complete = TrialRunner.Run(scenario, lab.Subject, seed, options);
        var random = new Random((int)seed);
        string[] kept = [.. complete.Run.Deviations.Select(deviation => deviation.Key).Where(_ => random.Next(2) == 0)];
        return complete.Verdict == Verdict.Failed
            ? complete
            : TrialRunner.Run(scenario, lab.Subject, seed, options with { Schedule = new Schedule(kept), MayCutPlanShort = true });
    }
}
