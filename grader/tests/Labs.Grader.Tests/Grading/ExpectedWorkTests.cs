using Labs.Grader.Grading;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks which commands get the workers for long runs.</summary>
public sealed class ExpectedWorkTests
{
    [TestCase(47, 2400, ExpectedResult = true)]
    [TestCase(4, 2400, ExpectedResult = false)]
    [TestCase(47, 35, ExpectedResult = false)]
    [TestCase(30_000, int.MaxValue, ExpectedResult = true)]
    [TestCase(null, 2400, ExpectedResult = false)]
    [TestCase(null, 12_000, ExpectedResult = true)]
    public bool A_run_is_long_if_its_trials_cost_much_together(int? milliseconds, int trials)
    {
        var lab = new LabCatalog(LabsProcess.Root).LabOf("echo") with { TrialCost = TimeSpan.FromMilliseconds(1) * milliseconds };

        return WorkerWarmUp.PaysOff(lab, trials);
    }
}
