using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks what a run shows without any code in its suite: the suite's calls, late messages, and who has used a budget.</summary>
public sealed class ShownCallTests
{
    private const string Source = """
        using Labs.Framework;
        public sealed record Ping : IRequest<Pong>;
        public sealed record Load(string Text) : IRequest<Pong>;
        public sealed record Pong;
        public sealed class Toy : Labs.Toy.IToy
        {
            public Toy(INode node)
            {
                node.Handle((Ping _) => new Pong());
                node.Handle(async (Load _) => { await node.Delay(200.Milliseconds()); return new Pong(); });
                if (node.Id == 0) node.Every(10.Milliseconds(), () => node.Others[0].CallAsync(new Ping()));
                if (node.Id == 1) node.Every(300.Milliseconds(), () => node.Others[0].CallAsync(new Load(new string('x', 9000))));
            }
            public string Ask(string question) => question[0] == 'o' ? "" : Ask("own") + _layer.Ask(1);
            private readonly ILayer<int> _layer = new Layer();
        }
        public interface ILayer<T> { string Ask(T number); }
        public sealed class Layer : ILayer<int> { public string Ask(int number) => ""; }
        """;

    private readonly Subject _toy = Submissions.Load(Submissions.Compile(Source));

    [Test]
    public void A_call_of_the_suite_is_an_event_but_neither_a_look_nor_an_own_call_is()
    {
        static async Task AskAsync(World world, IReadOnlyList<SimulatedNode> nodes)
        {
            await nodes[1].InvokeAsync((IToy toy) => toy.Ask("why"));
            nodes[1].Inspect((IToy toy) => toy.Ask("polled"));
        }

        var run = Run(AskAsync);

        var entry = run.Trace.Single(happened => happened.Event == EventKind.Enter);
        Assert.That((entry.Node, entry.Text), Is.EqualTo(("toy/1", "Ask(question: \"why\")")));
        Assert.That(run.TraceHash, Is.EqualTo(Run(AskAsync, isTraced: false).TraceHash));
    }

    [Test]
    public void The_report_of_an_exception_shows_the_call_that_led_to_it()
    {
        var run = Run((_, nodes) => nodes[1].InvokeAsync((IToy toy) => toy.Ask("")));

        var report = new FailureReport("A", "Asks", "exception", new("")).WithEventsOf(new TrialResult(1, Verdict.Failed, run));

        Assert.That($"{report}", Does.Contain("server 1  runs Ask(question: \"\")\n  code     Subject.cs:14 in Toy.Ask"));
    }

    [Test]
    public void Only_a_late_reply_says_when_its_request_was_sent()
    {
        var index = RunIndex.Of(Run((_, _) => Task.CompletedTask));

        var slow = index.Calls.First(call => call.Send.Type == "Load");
        Assert.That(slow.ReplyArrival!.Text, Does.EndWith($"(the request was sent at {slow.Send.At.TotalSeconds:0.000} s)"));
        Assert.That(index.Calls.First(call => call.Send.Type == "Ping").ReplyArrival!.Text, Does.EndWith("from toy/1"));
    }

    [TestCase("calls", 1, "server 0  sends Ping.*\n.* in all.* from 1.000 s to 4.000 s\n +Subject.cs:11")]
    [TestCase("calls", 3, "server 0  sends Ping.*\n.* in all.* from 1.000 s to 4.000 s\n +Subject.cs:11")]
    [TestCase("bytes", 1, "server 1  sends Load.*\n.* in all.* from 1.000 s to 4.000 s\n +Subject.cs:12")]
    [TestCase("calls of one", 1, "server 1  sends Load.*\n.* in all.* from 1.000 s to 4.000 s\n +Subject.cs:12")]
    public void A_budget_lists_exactly_the_messages_that_it_has_counted(string counter, int divisor, string firstRow)
    {
        long used = 0;
        var run = Run(async (world, nodes) =>
        {
            long before = Read();
            await world.Tester.Delay(3.Seconds());
            used = Read() - before;
            Expect.Budget(world, used / divisor, limit: 1, counter);

            long Read() => counter switch { "calls" => world.Network.Calls, "bytes" => world.Network.Bytes, _ => nodes[1].Calls };
        });

        var report = new FailureReport("A", "Quiet", "budget", run.Failure!.Violation)
            .WithEventsOf(new TrialResult(1, Verdict.Failed, run));
        Assert.That(run.Traffic!.Rows.Sum(row => counter == "bytes" ? row.Bytes : row.Count), Is.EqualTo(used));
        Assert.That($"{report}", Does.Match($"\n> .*{firstRow}"));
    }

    [Test]
    public void A_budget_of_something_else_lists_no_messages()
    {
        var run = Run((world, _) =>
        {
            Expect.Budget(world, world.Network.Calls, limit: 1000, "calls");
            Expect.Budget(world, 7, limit: 1, "saves");
            return Task.CompletedTask;
        });

        Assert.That(run.Failure!.Reason, Does.StartWith("7 saves"));
        Assert.That(run.Traffic, Is.Null);
    }

    private RunResult Run(Func<World, IReadOnlyList<SimulatedNode>, Task> scenario, bool isTraced = true)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = isTraced });
        return world.Run(async () =>
        {
            var nodes = world.AddGroup("toy", 2, (node, _) => _toy.Create<IToy>(node));
            await world.Tester.Delay(1.Seconds());
            await scenario(world, nodes);
        });
    }
}
