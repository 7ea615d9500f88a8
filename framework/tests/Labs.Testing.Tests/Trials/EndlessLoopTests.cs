using System.Globalization;
using Labs.Simulation;
using Labs.Toy.Tests;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Testing.Tests.Trials;

/// <summary>Checks how soon an endless loop is found, where it is reported, and what it leaves behind.</summary>
/// <remarks>The number of parked threads belongs to the whole process.</remarks>
[NonParallelizable]
public sealed class EndlessLoopTests
{
    private const int LineOfCode = 12;

    private static readonly string[] CostlyRounds =
    [
        "Node.Persister.Save(new Hello(round)); Node.Log($\"{Sum(3)}\");",
        "_ = Node.Others[0].CallAsync(new Hello(round));",
        "Node.Start(() => Task.CompletedTask);",
        "Node.Clock.GetTimestamp();",
        "await Task.CompletedTask;",
        "await Task.WhenAny(Task.CompletedTask, Node.Delay(1.Seconds()));",
        "await Task.Yield();",
        "await Node.Delay(TimeSpan.Zero);",
    ];

    private readonly Scenario _scenario =
        Suite.Load(typeof(ToyCluster).Assembly).Scenarios.Single(scenario => scenario.Name == "Servers_greet_each_other");

    [TestCaseSource(nameof(CostlyRounds))]
    public void A_loop_with_costly_rounds_is_found_early_and_replayed_briefly(string round)
    {
        var subject = Load($"for (int round = 0; ; round++) {{ if (round % 1000 == 0) Console.WriteLine(round);\n{round} }}");

        var plain = TrialRunner.Run(_scenario, subject, seed: 1);
        var replayed = Replays.Traced(_scenario, subject, plain);

        Assert.That(plain.Run.Failure?.Kind, Is.EqualTo(FailureKind.BusyLoop));
        Assert.That(plain.Run.Failure?.Place?.Line, Is.EqualTo(LineOfCode));
        Assert.That(LastRound(plain), Is.AtMost(2_000_000));
        Assert.That(replayed.Run.Failure, Is.EqualTo(plain.Run.Failure));
        Assert.That(LastRound(replayed), Is.LessThan(LastRound(plain) / 10));
        Assert.That(replayed.Run.Trace, Has.Count.LessThan(100));
    }

    [Test]
    public void The_deviations_before_a_loop_keep_their_texts()
    {
        var subject = Load("await Node.Delay(TimeSpan.Zero); while (true) Node.Clock.GetTimestamp();");

        var replayed = Replays.Traced(_scenario, subject, TrialRunner.Run(_scenario, subject, seed: 1));

        Assert.That(replayed.Run.Failure?.Kind, Is.EqualTo(FailureKind.BusyLoop));
        Assert.That(replayed.Run.Deviations.Select(deviation => deviation.Text), Is.Not.Empty.And.None.Empty);
    }

    [TestCase(OptimizationLevel.Debug)]
    [TestCase(OptimizationLevel.Release)]
    public void The_reported_loop_is_not_one_around_it_or_inside_it(OptimizationLevel level)
    {
        const string Code = """
            for (int outer = 0; outer < 5; outer++)
                while (outer == 3)
                    for (int inner = 0; inner < 10; inner++)
                        Sum(100);
            """;

        var result = TrialRunner.Run(_scenario, Load(Code, level), seed: 1);

        Assert.That(result.Run.Failure?.Place, Is.EqualTo(new CodePlace("Subject.cs", LineOfCode + 1, "Toy.RunAsync")));
    }

    [TestCase("for (int i = 0; i < 10_000; i++) Node.Persister.Save(new Hello(i));")]
    [TestCase("Sum(45_000_000); Sum(4_000_000);")]
    public void A_long_loop_that_ends_passes_in_a_traced_run_too(string code)
    {
        var subject = Load(code);

        var replayed = Replays.Traced(_scenario, subject, TrialRunner.Run(_scenario, subject, seed: 1));

        Assert.That(replayed.Verdict, Is.EqualTo(Verdict.Passed));
    }

    [TestCase("for (int i = 0; i < 120_000; i++) Node.Persister.Save(new Hello(i));", "100,000 sends, saves")]
    [TestCase("for (int i = 0; i < 2_100_000; i++) Node.Clock.GetTimestamp();", "2,000,000 awaits and reads")]
    public void A_turn_that_exceeds_a_limit_is_told_that_limit(string code, string limit)
    {
        var result = TrialRunner.Run(_scenario, Load(code), seed: 1);

        Assert.That(result.Run.Failure?.Reason, Does.Contain($"/0 exceeded the limit of {limit}"));
        Assert.That(result.Run.Failure?.Place?.Line, Is.EqualTo(LineOfCode));
    }

    [Test]
    public void A_turn_that_ends_just_above_its_limit_is_not_blamed_on_the_next_node()
    {
        var world = new World(new WorldOptions { Seed = 1 });
        world.AddGroup("n", 2, (node, _) =>
        {
            if (node.Id == 1)
                node.Start(TakeStepAsync);
            for (int i = 0; node.Id == 0 && i <= 100_000; i++)
                node.Persister.Save(new Mark(i));
            return node;
        });

        var result = world.Run(() => world.Tester.Delay(TimeSpan.FromSeconds(1)));

        Assert.That(result.Failure?.Reason, Does.StartWith("n/0 exceeded the limit of 100,000 "));

        static async Task TakeStepAsync()
        {
            await Task.Yield();
            StepBudget.Tick();
        }
    }

    [TestCase("while (true) Node.Clock.GetTimestamp();")]
    [TestCase("while (true) try { Sum(int.MaxValue); } catch { } finally { Sum(int.MaxValue); }")]
    [TestCase("async Task Step() => await Task.CompletedTask; while (true) await Step();")]
    [TestCase("int Deeper() => Deeper() + 1; Deeper();")]
    public void The_thread_of_a_loop_ends_with_its_trial(string code)
    {
        int before = StepBudget.ParkedThreads;

        var result = TrialRunner.Run(_scenario, Load(code), seed: 1);

        Assert.That(result.Run.Failure?.Kind, Is.EqualTo(FailureKind.BusyLoop));
        Assert.That(StepBudget.ParkedThreads, Is.EqualTo(before));
    }

    [TestCase("while (true) try { while (true) Sum(9); } catch { }", ExpectedResult = 0)]
    [TestCase("void Deeper() { try { Deeper(); } catch { throw; } } Deeper();", ExpectedResult = 1)]
    public int Only_a_thread_that_cannot_unwind_stays_parked(string code)
    {
        int before = StepBudget.ParkedThreads;
        TrialRunner.Run(_scenario, Load(code), seed: 1);
        return StepBudget.ParkedThreads - before;
    }

    private static int LastRound(TrialResult result) => int.Parse(result.Console.TrimEnd().Split('\n')[^1], CultureInfo.InvariantCulture);

    // The code runs once, on one server.
    private static Subject Load(string code, OptimizationLevel level = OptimizationLevel.Debug)
    {
        string source = $$"""
            using System;
            using System.Threading.Tasks;
            using Labs.Framework;
            namespace Labs.Toy;
            public sealed class Toy(INode node, IToyHost host) : ToyServer(node, host)
            {
                int _greetings;
                static int Sum(int count) { int sum = 0; for (int i = 0; i < count; i++) sum += i; return sum; }
                protected override Task BeforeGreetingAsync() => Node.Id == 0 && _greetings++ == 0 ? RunAsync() : Task.CompletedTask;
                async Task RunAsync()
                {
                    {{code}}
                }
            }
            """;
        return Submissions.Load(Submissions.Compile("Labs.Toy", level, [source, Submissions.ToyServer]));
    }

    private sealed record Mark(int Number);
}
