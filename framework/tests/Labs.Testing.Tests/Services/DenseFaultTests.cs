using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Tests the plans with many faults, on a service with three Paxos acceptors.</summary>
public sealed class DenseFaultTests
{
    private static readonly string Source =
        File.ReadAllText(Path.Combine(Submissions.Root, "framework/tests/Labs.Testing.Tests/Services/Tickets.cs.txt"));

    private static readonly string[] Listed = ["The_service_works_with_all_faults", "Search_in_all_situations"];
    private static readonly Suite Correct = Submissions.LoadSuite(Source, Listed);
    private static readonly Subject Any = Submissions.Load(Submissions.Toy());

    [Test]
    [Category("Long")]
    public void A_correct_solution_passes_and_its_saved_plans_give_the_same_runs()
    {
        ulong[] seeds = [.. Enumerable.Range(0, 10).Select(seed => (ulong)seed)];

        Assert.That(seeds.Select(seed => TrialRunner.Run(Correct.Scenarios[0], Any, seed).Verdict), Is.All.EqualTo(Verdict.Passed));
        Assert.That(new PlanRoundTripCheck(Correct.Scenarios[0], Any).Run(seeds), Is.Null);
    }

    [Test, Category("Thorough")]
    [Category("Long")]
    public void An_unsaved_promise_is_found_and_its_plan_shrinks()
    {
        string forgetful = Source.Replace("SavesPromises = true", "SavesPromises = false", StringComparison.Ordinal);
        var scenario = Submissions.LoadSuite(forgetful, Listed).Scenarios[0];
        var failed = Enumerable.Range(0, 300).Select(seed => TrialRunner.Run(scenario, Any, (ulong)seed))
            .First(trial => trial.Verdict == Verdict.Failed);
        var shrinker = new Shrinker(attempts => attempts.Select(Run), attemptsMax: 400);

        shrinker.Run(failed.Seed, servers: 3);

        Assert.That(failed.Run.Failure!.Rule, Is.EqualTo("linearizable"));
        Assert.That(shrinker.Best.Keys, Has.Count.AtMost(30).And.Some.Contains("crash server/"));

        TrialResult Run(Attempt attempt) => TrialRunner.Run(scenario, Any, attempt.Seed, new TrialOptions { Schedule = attempt.Schedule });
    }

    [Test]
    public void Servers_stay_away_only_after_the_time_to_catch_up_but_crash_at_any_time()
    {
        var plan = new Schedule(["step 1 crash server/0 forever", "step 2 at the end, these nodes stay down: server/1"]);

        var run = TrialRunner.Run(Correct.Scenarios[0], Any, seed: 1, new TrialOptions { Schedule = plan, KeepTrace = true }).Run;

        Assert.That(run.Trace.Where(one => one.Kind == "crash").Select(one => one.At.Seconds), Is.EqualTo([0, 7]));
        Assert.That(Correct.Rules.Single(rule => rule.Id == "servers-away").Sentence, Does.Contain("after 7 s without any fault"));
    }
}
