using System.Text.RegularExpressions;
using NUnit.Framework;
using NUnit.Framework.Interfaces;

namespace Labs.Testing.Tests.NUnit;

/// <summary>Checks that scenarios are NUnit tests, and that NUnit runs them.</summary>
public sealed class ScenarioTests
{
    private const string FailsSometimes = """
        using System;
        using System.Threading.Tasks;
        using Labs.Framework;

        namespace Labs.Toy;

        public sealed class Toy(INode node, IToyHost host) : ToyServer(node, host)
        {
            private readonly int _lot = node.Random.Next(24);

            public override string Ask(string question) => _lot == 0 ? throw new InvalidOperationException("drew a blank") : question;
        }
        """;

    private const string NotWritten = """
        using System;
        using Labs.Framework;

        namespace Labs.Toy;

        public sealed class Toy : ToyServer
        {
            public Toy(INode node, IToyHost host) : base(node, host) => throw new NotImplementedException("Toy: part A is not written yet");
        }
        """;

    private SuiteRun _run = null!;

    [SetUp]
    public void MakeRepository() => _run = new SuiteRun();

    [TearDown]
    public void RemoveRepository() => _run.Dispose();

    [TestCase("solutions-private", true)]
    [TestCase("labs", false)]
    public void A_test_of_the_reference_solution_names_the_way_for_learners(string submission, bool isTold)
    {
        using var run = new SuiteRun(submission);

        run.Run(Submissions.Toy(), "LABS_TRIALS=1");

        Assert.That(run.Output.ToString().Contains("handout ../my-labs", StringComparison.Ordinal), Is.EqualTo(isTold));
    }

    [Test]
    public void Each_scenario_is_one_test_whose_category_is_its_part()
    {
        var results = _run.Run(Submissions.Toy());

        Assert.That(
            results.Keys, Is.EquivalentTo(new[] { "Servers_greet_each_other", "A_server_answers", "A_restarted_server_greets_again" }));
        Assert.That(results.Values.Select(result => result.ResultState), Is.All.EqualTo(ResultState.Success));
        var restarted = results["A_restarted_server_greets_again"].Test;
        Assert.That(restarted.Properties.Get("Category"), Is.EqualTo("B"));
        Assert.That(restarted.FullName, Is.EqualTo("Labs.Toy.Tests.GreetingTests.A_restarted_server_greets_again"));
        Assert.That(Directory.Exists(Path.Combine(_run.Root, ".labs")), Is.False);
    }

    [Test]
    public void Scenarios_run_in_the_order_of_the_handout() =>
        Assert.That(
            _run.Run(Submissions.Toy()).Keys,
            Is.EqualTo(["Servers_greet_each_other", "A_server_answers", "A_restarted_server_greets_again"]));

    [Test]
    public void A_single_trial_that_is_left_out_is_named_in_the_singular()
    {
        var result = _run.Run(Submissions.Toy("ThrowsInACall"), "LABS_TRIALS=4")["A_server_answers"];

        Assert.That(result.Message, Does.Contain("3 of 3 trials failed (the other one was not run)"));
    }

    [Test]
    public void A_failure_is_reported_with_its_seed_and_the_commands_that_repeat_it()
    {
        var result = _run.Run(Submissions.Toy("ThrowsInACall"), "LABS_TRIALS=7", "LABS_SEED=0x2a")["A_server_answers"];

        Assert.That(result.ResultState, Is.EqualTo(ResultState.Failure));
        Assert.That(result.Message, Does.StartWith("A server answers (part A)\n  exception: server 0 threw InvalidOperationException"));
        Assert.That(result.Message, Does.Contain("\n  3 of 3 trials failed (the other 4 were not run), at "));
        Assert.That(result.Message, Does.Match(@"\n  code     Subject\.cs:\d+ in Toy\.Ask\n"));
        Assert.That(result.Message, Does.Contain(
            "\n  run      ./lab replay toy --scenario A_server_answers --seed 0x000000000000002a --submission answers"));
    }

    [Test]
    public void The_output_says_which_of_several_failures_to_look_at_first()
    {
        _run.Run(Submissions.Toy("ThrowsInACall"), "LABS_TRIALS=1");

        Assert.That(_run.Output.ToString(), Does.Contain("\nStart here: Servers greet each other (part A)\n  liveness: "));
        Assert.That(_run.Output.ToString(), Does.Match("For later:\n  A  A server answers\n     exception at (?s:.*)\n\nStart here"));
    }

    [Test]
    public void A_part_that_is_not_written_fails_once()
    {
        var subject = Submissions.Compile(NotWritten, Submissions.ToyServer);

        var results = _run.Run(subject, "LABS_TRIALS=1").Values
            .Where(result => Equals(result.Test.Properties.Get("Category"), "A"))
            .ToList();

        Assert.That(results.Count(result => result.ResultState == ResultState.Failure), Is.EqualTo(1));
        Assert.That(results.Count(result => result.ResultState == ResultState.Ignored), Is.EqualTo(results.Count - 1).And.Positive);
        Assert.That(results.Select(result => result.Message), Has.One.Contains("Toy: part A is not written yet"));
    }

    [Test]
    public void An_optional_part_that_is_not_written_is_ignored()
    {
        string lab = Path.Combine(_run.Root, "labs", "toy", "tests", "bin", Lab.FileName);
        File.WriteAllText(lab, Regex.Replace(File.ReadAllText(lab), "\"points\": [0-9]+", "\"points\": 0"));

        var unwritten = _run.Run(Submissions.Compile(NotWritten, Submissions.ToyServer), "LABS_TRIALS=1");
        var missing = _run.Run(Submissions.Compile("public class Other { }"), "LABS_TRIALS=1");
        var unsuitable = _run.Run(
            Submissions.Compile("public class Mine : Labs.Toy.IToy { public string Ask(string q) => q; }"), "LABS_TRIALS=1");
        var wrong = _run.Run(Submissions.Toy("ThrowsInACall"), "LABS_TRIALS=1");

        Assert.That(unwritten.Values.Concat(missing.Values).Select(result => result.ResultState), Is.All.EqualTo(ResultState.Ignored));
        Assert.That(missing["A_server_answers"].Message, Is.EqualTo("Part A is optional, and not written yet."));
        Assert.That(unsuitable["A_server_answers"].Message, Does.StartWith("Mine has no public constructor"));
        Assert.That(wrong["A_server_answers"].ResultState, Is.EqualTo(ResultState.Failure));
        Assert.That(_run.Output.ToString().Split("Start here"), Has.Length.EqualTo(3), "only the two faulty submissions fail");
    }

    [Test]
    public void Parallel_trials_always_report_the_first_that_fails()
    {
        var subject = Submissions.Compile(FailsSometimes, Submissions.ToyServer);
        var suite = Suite.Load(typeof(Labs.Toy.Tests.ToyCluster).Assembly);
        var scenario = suite.Scenarios.First(s => s.Name == "A_server_answers");
        var loaded = Submissions.Load(subject);
        var bad = Enumerable.Range(0, 200)
            .Select(trial => (Trial: trial, Seed: Seeds.Derive(9, scenario.Name, trial)))
            .Where(each => TrialRunner.Run(scenario, loaded, each.Seed).Verdict == Verdict.Failed)
            .Take(3)
            .ToList();
        Assert.That(bad[0].Trial, Is.GreaterThan(0), "This test needs trials that pass before the first failure.");

        string[] messages =
        [
            .. Enumerable.Range(0, 3).Select(_ => _run.Run(subject, "LABS_TRIALS=200", "LABS_SEED=0x9")[scenario.Name].Message),
        ];

        Assert.That(messages, Is.All.Contains($"seed {Seeds.Format(bad[0].Seed)}"));
        Assert.That(messages, Is.All.Contains($"3 of {bad[2].Trial + 1} trials failed (the other {199 - bad[2].Trial} were not run)"));
        Assert.That(messages.Distinct(), Has.Exactly(1).Items);
    }

    [Test]
    public void A_seed_that_failed_is_tried_first_until_it_passes()
    {
        const string Name = "A_server_answers";
        string file = Path.Combine(_run.Root, ".labs", "failures");

        _run.Run(Submissions.Toy("ThrowsInACall"), "LABS_SEED=0x2a", "LABS_TRIALS=1");
        Assert.That(File.ReadAllLines(file), Does.Contain($"toy {Name} 0x000000000000002a"));

        string again = _run.Run(Submissions.Toy("ThrowsInACall"), "LABS_TRIALS=2")[Name].Message;
        Assert.That(again, Does.Contain("seed 0x000000000000002a").And.Contains("3 of 3 trials failed"));

        var corrected = _run.Run(Submissions.Toy(), "LABS_TRIALS=2");
        Assert.That(corrected[Name].ResultState, Is.EqualTo(ResultState.Success));
        Assert.That(File.ReadAllText(file), Does.Not.Contain("2a"));
    }

    [Test]
    public void A_seed_that_failed_is_kept_if_its_trial_is_not_checked()
    {
        _run.Replace(
            """
            public class S
            {
                [Scenario(Part = "A")] public Task Open(ToyCluster cluster) => throw new Labs.Simulation.InconclusiveException("who knows");
            }
            """,
            "A Open 1");
        var remembered = new RememberedSeeds(_run.Root);
        remembered.Update("toy", "Open", failed: [42], passed: []);

        var result = _run.Run(Submissions.Toy())["Open"];

        Assert.That(result.Message, Does.Contain("who knows").And.Contain("0x000000000000002a"));
        Assert.That(remembered.Of("toy", "Open"), Is.EqualTo([42UL]));
    }

    [Test]
    [Category("Long")]
    public void A_trial_that_hangs_is_ended_and_does_not_affect_other_scenarios()
    {
        const string SleepsForever = """
            using System.Threading;
            using Labs.Framework;

            namespace Labs.Toy;

            public sealed class Toy(INode node, IToyHost host) : ToyServer(node, host)
            {
                private readonly int _lot = node.Random.Next(4);

                public override string Ask(string question)
                {
                    if (_lot == 0)
                        Thread.Sleep(Timeout.Infinite);
                    return question;
                }
            }
            """;
        var subject = Submissions.Compile(SleepsForever, Submissions.ToyServer);

        var results = _run.Run(subject, "LABS_TRIALS=4", "LABS_TIME_LIMIT=5");

        Assert.That(
            results["A_server_answers"].Message, Does.StartWith("A server answers (part A)\n  hang: was still running after 5 s of real time"));
        Assert.That(results["A_server_answers"].Message, Does.Contain("./lab replay ").And.Not.Contain("./lab shrink "));
        Assert.That(results["Servers_greet_each_other"].ResultState, Is.EqualTo(ResultState.Success));
    }

    [TestCase("LABS_SEED=12", "LABS_SEED: '12' is not a seed; write 0x and up to 16 hexadecimal digits, or 'random'.")]
    [TestCase("LABS_TRIALS=none", "LABS_TRIALS is 'none'; it must be a whole number, at least 1.")]
    [TestCase("LABS_TIME_LIMIT=0", "LABS_TIME_LIMIT is '0'; it must be a whole number, at least 1.")]
    public void An_invalid_setting_is_explained_once(string setting, string message) =>
        Assert.That(_run.Run(Submissions.Toy(), setting).Values.Select(result => result.Message), Has.One.EqualTo(message));

    [Test]
    public void The_error_for_a_missing_submission_or_class_says_what_to_do()
    {
        var missing = _run.Run(subject: null);
        var empty = _run.Run(Submissions.Compile("public class Other { }"));

        Assert.That(
            missing.Values.Select(result => result.Message),
            Has.One.EqualTo($"The submission's assembly {_run.Subject} doesn't exist; build the submission first."));
        Assert.That(
            empty.Values.Select(result => result.Message),
            Is.All.Match("^No public class implements IToy; write `public sealed class Toy : IToy`. Part [AB] needs it.$"));
    }
}
