using System.Text.RegularExpressions;
using Labs.Simulation;
using Labs.Toy.Tests;
using NUnit.Framework;
using NUnit.Framework.Interfaces;

namespace Labs.Testing.Tests.NUnit;

/// <summary>Checks that a debugged test runs the trial that was shown, once, and stops at the chosen event.</summary>
public sealed class DebugTests
{
    private const string Name = "A_server_answers";

    // It stands for a debugger. Both it and the toy note what happens in a list that all load contexts share.
    private const string Suite = """
        public class Attached : DebugEntryAttribute
        {
            public override bool IsAttached => System.Environment.GetEnvironmentVariable("ATTACHED") == "yes";
            public override void StopBefore(string comingUp) =>
                ((System.Collections.Generic.List<string>)System.AppContext.GetData("debugged")).Add(comingUp);
        }

        public class Asking
        {
            [Scenario(Part = "A")] public Task A_server_answers(ToyCluster c) => new GreetingTests().A_server_answers(c);
        }
        """;

    private const string Toy = """
        using System;
        using System.Collections.Generic;
        using Labs.Framework;

        namespace Labs.Toy;

        public sealed class Toy : ToyServer
        {
            public Toy(INode node, IToyHost host) : base(node, host)
            {
                node.Log("a line that a debugged run doesn't keep");
                ((List<string>)AppContext.GetData("debugged"))?.Add($"start {node.Id}");
            }

            public override string Ask(string question) => throw new InvalidOperationException("no answer");
        }
        """;

    private static readonly SubmissionAssembly Subject = Submissions.Compile(Toy, Submissions.ToyServer);

    private readonly List<string> _seen = [];
    private SuiteRun _run = null!;

    private ShownTrialStore Shown => new(_run.Root);

    [SetUp]
    public void FailOnce()
    {
        _run = new SuiteRun();
        _run.ReplaceWith("[assembly: Other.Attached]", Suite, "A A_server_answers 1");
        _run.Run(Subject, "LABS_SEED=0x2a", "LABS_TRIALS=1");
        _seen.Clear();
        AppContext.SetData("debugged", _seen);
    }

    [TearDown]
    public void RemoveRepository()
    {
        AppContext.SetData("debugged", null);
        _run.Dispose();
    }

    [Test]
    public void The_shown_trial_runs_once_and_its_picture_stays()
    {
        string picture = Path.Combine(_run.Root, ".labs", "toy", $"{Name}.html");
        byte[] drawn = File.ReadAllBytes(picture);

        var result = Debug();

        Assert.That(_run.Output.ToString(), Does.EndWith(
            $"Debugging the trial with seed 0x000000000000002a of 'A server answers' (toy). Its picture is .labs/toy/{Name}.html."
            + Environment.NewLine));
        Assert.That(_seen, Is.EquivalentTo(["start 0", "start 1", "start 2"]));
        Assert.That(File.ReadAllBytes(picture), Is.EqualTo(drawn));
        Assert.That(result.ResultState, Is.EqualTo(ResultState.Failure));
        Assert.That(result.StackTrace, Does.Match(@"^ +at Labs\.Toy\.Toy\.Ask\(String question\) in Subject\.cs:line 15"));
    }

    [Test]
    public void The_debugger_stops_just_before_the_code_of_an_event()
    {
        var scenario = Testing.Suite.Load(typeof(ToyCluster).Assembly).Find(Name)!;
        var trace = TrialRunner.Run(scenario, Submissions.Load(Subject), 0x2a, new() { KeepTrace = true, Schedule = Schedule.Everything })
            .Run.Trace;
        var logged = trace.Last(happened => happened.Event == EventKind.Log);
        Shown.MarkAsLatest(Shown.Last()!, logged.Id);
        _seen.Clear();

        Debug();

        Assert.That(_seen.Skip(2), Is.EqualTo([$"event {logged.Id}: {logged.Node} at 0.000000 s", $"start {logged.Node[^1]}"]));
    }

    [Test]
    public void A_shrunk_run_is_preferred_until_another_run_is_shown()
    {
        var last = Shown.Last()!;
        var shrunk = last with { Attempt = new Attempt(0x7, 3, new Schedule([])), ShrunkFrom = last.TraceHash, TraceHash = 1 };
        Shown.MarkAsLatest(Shown.Save(shrunk));

        _run.Run(Subject, "LABS_SEED=0x2a", "LABS_TRIALS=1");
        Debug();
        _run.Run(Subject, "LABS_SEED=0x2b", "LABS_TRIALS=1");
        Debug();

        Assert.That(
            Regex.Matches(_run.Output.ToString(), "Debugging the .*? of|This run differed").Select(said => said.Value),
            Is.EqualTo(
            [
                "Debugging the shrunk run with seed 0x0000000000000007 of", "This run differed",
                "Debugging the trial with seed 0x000000000000002b of",
            ]));
    }

    [TestCase("")]
    [TestCase("null")]
    [TestCase("{\"schema\": \"labs-trial/1\"}")]
    public void Without_a_readable_trial_the_seed_that_failed_last_is_debugged(string damaged)
    {
        File.WriteAllText(Path.Combine(_run.Root, ".labs", "toy", $"{Name}.trial.json"), damaged);

        Debug();

        Assert.That(_run.Output.ToString(), Does.Contain("the trial with seed 0x000000000000002a").And.Not.Contain("Its picture"));
    }

    private ITestResult Debug() => _run.Run(Subject, "ATTACHED=yes")[Name];
}
