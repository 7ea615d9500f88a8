using Labs.Grader.Grading;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks the time that all trials of a submission share.</summary>
public sealed class TimeBudgetTests
{
    [TestCase(null, 850)]
    [TestCase(13, 850)]
    [TestCase(164, 2240)]
    public void Each_trial_adds_ten_times_its_labs_cost_and_at_least_a_quarter_of_a_second(int? milliseconds, int seconds)
    {
        var cost = milliseconds is { } known ? TimeSpan.FromMilliseconds(known) : (TimeSpan?)null;
        var lab = new LabCatalog(LabsProcess.Root).LabOf("echo") with { TrialCost = cost };

        Assert.That(TimeBudget.TotalFor(lab, trials: 1000, TimeSpan.FromSeconds(30)), Is.EqualTo(TimeSpan.FromSeconds(seconds)));
    }

    [TestCase(30, false, false)]
    [TestCase(31, false, true)]
    [TestCase(11, true, true)]
    public void The_time_may_run_out_once_a_twentieth_is_used(int seconds, bool isLarge, bool expected)
    {
        var budget = new TimeBudget(TimeSpan.FromSeconds(600));

        budget.Charge(TimeSpan.FromSeconds(seconds), isLarge);

        Assert.That(budget.MayRunOut, Is.EqualTo(expected));
    }
}
