using Labs.Simulation;
using Labs.Toy.Tests;
using NUnit.Framework;

namespace Labs.Testing.Tests.Trials;

/// <summary>Checks that a trial depends only on suite, scenario, submission and seed.</summary>
public sealed class TrialRunnerTests
{
    private readonly Suite _suite = Suite.Load(typeof(ToyCluster).Assembly);

    [Test]
    public void Keeping_the_trace_and_weaving_do_not_change_the_outcome()
    {
        var image = Submissions.Toy();
        var (woven, unwoven) = (Submissions.Load(image), Submissions.Load(image, weave: false));
        foreach (var scenario in _suite.Scenarios)
        {
            for (int trial = 0; trial < 10; trial++)
            {
                ulong seed = Seeds.Derive(5, scenario.Name, trial);
                var plain = TrialRunner.Run(scenario, woven, seed);
                var traced = TrialRunner.Run(scenario, woven, seed, new TrialOptions { KeepTrace = true });
                var debugged = TrialRunner.Run(scenario, unwoven, seed);

                Assert.That(plain.Verdict, Is.EqualTo(Verdict.Passed));
                Assert.That(plain.Run.Trace, Is.Empty);
                Assert.That(traced.Run.Trace, Is.Not.Empty);
                Assert.That(new[] { traced.Run.TraceHash, debugged.Run.TraceHash }, Is.All.EqualTo(plain.Run.TraceHash));
            }
        }
    }

    [Test]
    public void A_log_statement_with_side_effects_is_reported_as_nondeterministic()
    {
        var subject = Submissions.Load(Submissions.Toy("../side-effects/LogsWithASideEffect"));

        var untraced = TrialRunner.Run(_suite.Scenarios[0], subject, 3);
        var traced = Replays.Traced(_suite.Scenarios[0], subject, untraced);

        Assert.That(traced.Verdict, Is.EqualTo(Verdict.Failed));
        Assert.That(traced.Run.Failure!.Kind, Is.EqualTo(FailureKind.Nondeterministic));
        Assert.That(traced.Run.Failure.Reason, Does.Contain("a Log statement has side effects"));
        Assert.That(traced.Run.Failure.Details, Is.EqualTo("Without the log it did not fail."));
    }

    [Test]
    public void A_replay_lists_the_faults_for_the_picture()
    {
        var scenario = _suite.Scenarios.First(scenario => scenario.Name == "A_restarted_server_greets_again");
        var subject = Submissions.Load(Submissions.Toy());

        var result = Replays.Traced(scenario, subject, TrialRunner.Run(scenario, subject, 3));

        Assert.That(Story.Sentences(result.Run).Select(sentence => sentence.Text), Does.Contain("server 0 crashes"));
    }

    [Test]
    public void An_exception_in_a_log_statement_is_reported()
    {
        const string LogsLengthOfNull = """
            using System.Threading.Tasks;
            using Labs.Framework;

            namespace Labs.Toy;

            public sealed class Toy(INode node, IToyHost host) : ToyServer(node, host)
            {
                protected override Task BeforeGreetingAsync()
                {
                    string leader = null;
                    Node.Log($"the leader's name has {leader.Length} letters");
                    return Task.CompletedTask;
                }
            }
            """;
        var subject = Submissions.Load(Submissions.Compile(LogsLengthOfNull, Submissions.ToyServer));

        var untraced = TrialRunner.Run(_suite.Scenarios[0], subject, 3);
        var traced = Replays.Traced(_suite.Scenarios[0], subject, untraced);

        Assert.That(untraced.Verdict, Is.EqualTo(Verdict.Passed));
        Assert.That(traced.Run.Failure!.Details, Does.Match(@"^With the log it failed with: toy/\d threw NullReferenceException"));
    }

    [Test]
    public void An_error_in_a_suite_makes_the_trial_inconclusive()
    {
        var suite = Submissions.LoadSuite(
            """
            using System;
            using System.Threading.Tasks;
            using Labs.Testing;
            using Labs.Toy.Tests;

            public sealed class Broken
            {
                [Scenario(Part = "A")]
                public async Task Throws(ToyCluster cluster)
                {
                    await cluster.World.Tester.Delay(TimeSpan.FromSeconds(1));
                    throw new InvalidOperationException("a bug in the suite");
                }

                [Scenario(Part = "A")]
                public Task Undecided(ToyCluster cluster) => throw new Labs.Simulation.InconclusiveException("too many states");

                [Scenario(Part = "A")]
                public async Task Misuses(ToyCluster cluster) => await Task.FromResult(cluster.World.RandomFor(null!));
            }
            """,
            ["Throws", "Undecided", "Misuses"]);
        var subject = Submissions.Load(Submissions.Toy());

        var broken = TrialRunner.Run(suite.Scenarios[0], subject, 1);
        var undecided = TrialRunner.Run(suite.Scenarios[1], subject, 1);

        Assert.That(broken.Verdict, Is.EqualTo(Verdict.Inconclusive));
        Assert.That(
            broken.Run.Inconclusive,
            Does.StartWith("the suite threw an exception; ").And.Contains("a bug in the suite"));
        Assert.That(broken.Run.Inconclusive, Does.Match(@"a bug in the suite, at [^/\n]+:\d+").And.Not.Contains("\n"));
        Assert.That(undecided.Verdict, Is.EqualTo(Verdict.Inconclusive));
        Assert.That(undecided.Run.Inconclusive, Is.EqualTo("too many states"));
        Assert.That(
            TrialRunner.Run(suite.Scenarios[2], subject, 1).Run.Inconclusive,
            Does.Contain("ArgumentNullException").And.Match(@", at [^/\n]+:\d+").And.Not.Contains("World.cs"));
    }

    [Test]
    public void The_report_mentions_an_exception_in_a_task_that_was_never_awaited()
    {
        var subject = Submissions.Load(Submissions.Toy("ThrowsInADroppedTask"));

        var result = Replays.Traced(_suite.Scenarios[0], subject, TrialRunner.Run(_suite.Scenarios[0], subject, 3));

        Assert.That(FailureReport.Of(_suite.Scenarios[0], result).ToString(), Does.Match(
            @"server \d  throws InvalidOperationException, which is caught or never awaited\s+Subject.cs:\d+"));
    }
}
