using Labs.Grader.Grading;

namespace Labs.Grader.Tests;

/// <summary>Checks that a submission pays for its trials, and not for the start of each worker.</summary>
public sealed class StartupCostTests
{
    [Test]
    public void The_trials_cost_the_same_with_any_number_of_workers([Values(1, 2, 16)] int jobs)
    {
        double total = 0;
        for (int job = 0; job < jobs; job++)
        {
            var worker = new StartupCost();
            total += Cost(worker, used: 1 + 2 + 4, jit: 4);
            // A later scenario has code that the worker has not compiled yet.
            total += Cost(worker, used: 1 + 3, jit: 3);
            for (int trial = 2; trial < 64 / jobs; trial++) total += Cost(worker, used: 1, jit: 0);
        }

        Assert.That(total, Is.EqualTo(64));
    }

    [Test]
    public void A_start_on_a_busy_machine_gives_no_credit_for_later_trials()
    {
        var worker = new StartupCost();

        Assert.That(Cost(worker, used: 5, jit: 40), Is.Zero);
        Assert.That(Cost(worker, used: 5, jit: 0), Is.EqualTo(5));
    }

    [Test]
    public void A_trial_that_leaves_a_thread_behind_pays_for_the_start_of_its_worker()
    {
        var worker = new StartupCost();

        Assert.That(Cost(worker, used: 6, jit: 4), Is.Zero);
        Assert.That(Cost(worker, used: 1, jit: 1, hasLeftovers: true), Is.EqualTo(7));
    }

    [Test]
    public void A_submission_that_keeps_the_compiler_busy_pays_after_a_minute()
    {
        var worker = new StartupCost();

        double[] costs = [.. Enumerable.Range(0, 4).Select(_ => Cost(worker, used: 25, jit: 25))];

        Assert.That(costs, Is.EqualTo([0, 0, 15, 25]));
    }

    private static double Cost(StartupCost worker, int used, int jit, bool hasLeftovers = false)
    {
        var report = new TrialReport { JitTime = TimeSpan.FromSeconds(jit), HasLeftovers = hasLeftovers };
        return worker.Deduct(TimeSpan.FromSeconds(used), report).TotalSeconds;
    }
}
