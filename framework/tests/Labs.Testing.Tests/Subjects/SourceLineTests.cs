using Labs.Simulation;
using Labs.Toy.Tests;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Testing.Tests.Subjects;

/// <summary>Checks what a submission's code adds to the events of a run: its lines, its output and its state.</summary>
[TestFixture(OptimizationLevel.Debug)]
[TestFixture(OptimizationLevel.Release)]
public sealed class SourceLineTests(OptimizationLevel level)
{
    private const string Source = """
        using System;
        using System.Collections.Generic;
        using System.Threading.Tasks;
        using Labs.Framework;

        namespace Labs.Toy;

        public sealed record Hello(int From) : IRequest<Answer>;
        public sealed record Slow(int From) : IRequest<Answer>;
        public sealed record Answer(int Count);
        public sealed record Tally(string Name, List<int> Senders);

        public sealed class Toy : IToy
        {
            private static readonly Answer Constant = new(-1);
            private readonly Dictionary<int, Tally> _tallies = new();
            private readonly INode _node;
            private readonly IToyHost _host;
            private int _count;

            public Toy(INode node, IToyHost host)
            {
                (_node, _host) = (node, host);
                node.Handle((Hello hello) => OnHello(hello));
                node.Handle((Slow slow) => OnSlowAsync());
                node.Show("tallies", () => _tallies);
                node.Show("broken", () => _tallies[99]);
                node.Show("noisy", () => node.Others[0].CallAsync(new Hello(0)));
                node.Every(50.Milliseconds(), () => GreetAsync(node.Others));
            }

            public string Ask(string question) => question;

            private async Task GreetAsync<T>(IEnumerable<T> peers) where T : IPeer
            {
                foreach (var peer in peers)
                {
                    await peer.CallAsync(new Hello(_node.Id), _count > 1 ? 1.Seconds() : 2.Seconds()); // hello
                    await peer.CallAsync(new Slow(_node.Id)); // slow
                }
            }

            private Answer OnHello(Hello hello)
            {
                _host.Greeted(hello.From); // callback
                _tallies[0] = new Tally("last", [hello.From, 7]);
                if (++_count == 1)
                    return Constant; // constant
                if (_count == 2)
                    return Refuse(); // refusal
                Persist(); // persist
                Console.Write("count ");
                Console.WriteLine(_count); // print
                Console.Write("unfinished");
                return new Answer(_count); // answer
            }

            private async Task<Answer> OnSlowAsync()
            {
                await _node.Delay(1.Milliseconds());
                _node.Log($"waited"); // log
                return Constant with { Count = -3 }; // later
            }

            private static Answer Refuse() => new(-2); // helper

            private void Persist() => _node.Persister.Save(new Answer(_count)); // save
        }
        """;

    private TrialResult _plain = null!;
    private TrialResult _traced = null!;

    [OneTimeSetUp]
    public void Run()
    {
        var subject = Submissions.Load(Submissions.Compile("Labs.Toy", level, [Source]));
        var scenario = Suite.Load(typeof(ToyCluster).Assembly).Scenarios.Single(one => one.Name == "Servers_greet_each_other");
        _plain = TrialRunner.Run(scenario, subject, 1);
        _traced = Replays.Traced(scenario, subject, _plain);
    }

    [Test]
    public void Lines_output_and_state_do_not_change_the_run() => Assert.That(
        (_traced.Verdict, _traced.Run.TraceHash, _traced.Console), Is.EqualTo((Verdict.Passed, _plain.Run.TraceHash, _plain.Console)));

    [TestCase("send", "Hello", "hello", null)]
    [TestCase("send", "Slow", "slow", null)]
    [TestCase("call", "Greeted", "callback", null)]
    [TestCase("reply", "Count = -1", "constant", null)]
    [TestCase("reply", "Count = -2", "helper", "refusal")]
    [TestCase("reply", "Count = -3", "later", null)]
    [TestCase("reply", "Count = 3", "answer", null)]
    [TestCase("save", "Count = 3", "save", "persist")]
    [TestCase("log", "waited", "log", null)]
    [TestCase("log", "count 3", "print", null)]
    public void An_event_has_the_line_that_caused_it(string kind, string text, string line, string? caller)
    {
        var happened = _traced.Run.Trace.First(one => one.Kind == kind && one.Text.Contains(text, StringComparison.Ordinal));

        Assert.That(happened.Source, Is.EqualTo(LineOf(line)));
        if (caller is not null)
            Assert.That(happened.Caller, Is.EqualTo(LineOf(caller)));
    }

    [Test]
    public void Printed_lines_have_their_time_and_node_even_without_a_line_break()
    {
        var save = _traced.Run.Trace.First(one => one.Kind == "save");

        var printed = _traced.Run.Trace.Where(one => one.Kind == "log" && one.Cause == save.Cause)
            .Select(one => (one.At, one.Node, one.Text));

        Assert.That(printed, Is.EqualTo(new[] { (save.At, save.Node, "count 3"), (save.At, save.Node, "unfinished") }));
    }

    [TestCase("tallies", """[0: (Name="last", Senders=[1, 7])]""")]
    [TestCase("broken", "(threw KeyNotFoundException)")]
    [TestCase("noisy", "(not shown, because reading it has an effect)")]
    public void The_state_that_a_server_shows_is_in_the_trace(string name, string text) =>
        Assert.That(_traced.Run.Trace.SelectMany(one => one.State ?? []), Has.Member(new StateValue(name, text, StateRole.Own)));

    [Test]
    public void A_trial_without_code_has_no_lines_and_no_frames()
    {
        var scenario = Suite.Load(typeof(ToyCluster).Assembly).Scenarios[0];
        var thrown = TrialRunner.Run(scenario, Submissions.Load(Submissions.Toy("ThrowsInAHandler")), 1, new() { KeepTrace = true });

        Assert.That(Everything(thrown), Does.Contain("Subject.cs").And.Contain("OnHello"));
        Assert.That(Everything(thrown.WithoutCode()), Does.Contain("Exception").And.Not.Contain(".cs").And.Not.Contain("OnHello"));

        static string Everything(TrialResult result) => $"{result.Run.Failure} {string.Join('\n', result.Run.Trace)}";
    }

    private static SourceLine LineOf(string comment) => SourceLines.Of(Source, comment);
}
