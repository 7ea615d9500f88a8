using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that each lab's histories are checked at any end, and that these checks allow for operations under way.</summary>
public sealed class StoppedRunTests
{
    private const int EventsMax = 3000;

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    [Category("Thorough")]
    public void A_reference_solution_that_is_stopped_at_any_event_has_a_right_history(BuiltLab lab)
    {
        foreach (var scenario in lab.Suite.Scenarios)
        {
            ulong seed = Seeds.Derive(1, scenario.SeedName, 0);
            var options = new TrialOptions { EventLimit = 1 + (long)(seed % EventsMax), Probing = Probing.Never };

            var run = TrialRunner.Run(scenario, lab.Subject, seed, options).Run;

            Assert.That(run.Failure?.Kind, Is.Null.Or.EqualTo(FailureKind.BusyLoop), $"{scenario.Name}: {run.Failure?.Reason}");
            Assert.That(run.HasUncheckedHistory, Is.False, scenario.Name);
        }
    }
}
