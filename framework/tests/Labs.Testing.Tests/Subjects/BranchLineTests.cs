using Labs.Framework;
using Labs.Simulation;
using Labs.Testing.Tests.States;
using Labs.Toy;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Testing.Tests.Subjects;

/// <summary>Checks that no event gets the line of a branch that did not run, such as another arm of a switch expression.</summary>
[TestFixture(OptimizationLevel.Debug)]
[TestFixture(OptimizationLevel.Release)]
public sealed class BranchLineTests(OptimizationLevel level)
{
    private const string Source = """
        using System; using System.Threading.Tasks; using Labs.Framework; using Labs.Toy;
        public sealed record Ping(int Kind) : IRequest<Pong>;
        public sealed record Pong(int Value);
        public sealed class Toy : IToy
        {
            private readonly INode _node;
            private readonly int _one = 1;

            public Toy(INode node)
            {
                _node = node;
                node.Handle((Ping ping) => OnPing(ping));
            }

            public string Ask(string question)
            {
                if (question == "send")
                    _ = SendAsync();
                if (question == "throw")
                    Throw();
                string x = "result";
                return question switch
                {
                    "never" => "",
                    _ when _one > 1 => "",
                    _ => x, // short arm
                };
            }

            private void Throw() =>
                int.Parse(_one switch // throw
                {
                    1 => "no number",
                    _ => "1",
                });

            private async Task SendAsync()
            {
                await _node.Others[0].CallAsync(_one switch // switch in a send
                {
                    1 => new Ping(1),
                    _ => new Ping(0),
                });
                await (_one switch
                {
                    1 => _node.Others[0].CallAsync(new Ping(2)), // send in an arm
                    _ => _node.Others[0].CallAsync(new Ping(0)),
                });
                await _node.Others[0].CallAsync(_one == 1 // conditional in a send
                    ? new Ping(3)
                    : new Ping(0));
                Save(_one switch // switch in a call
                {
                    1 => 4,
                    _ => 0,
                });
            }

            private void Save(int value) =>
                _node.Persister.Save(new Ping(value));

            private Pong OnPing(Ping ping)
            {
                if (ping.Kind == 1)
                {
                    return new Pong(_one switch // switch in a reply
                    {
                        1 => 1,
                        _ => 0,
                    });
                }

                if (ping.Kind == 2)
                {
                    return _one switch
                    {
                        1 => new Pong(2), // reply in an arm
                        _ => new Pong(0),
                    };
                }

                return _one == 1 // conditional reply
                    ? new Pong(3)
                    : new Pong(0);
            }
        }
        """;

    private Subject Toy => field ??= Load();

    private RunResult Sent => field ??= Run("send");

    [TestCase("send", "Kind = 1", "switch in a send")]
    [TestCase("send", "Kind = 2", "send in an arm")]
    [TestCase("send", "Kind = 3", "conditional in a send")]
    [TestCase("reply", "Value = 1", "switch in a reply")]
    [TestCase("reply", "Value = 2", "reply in an arm")]
    [TestCase("reply", "Value = 3", "conditional reply")]
    [TestCase("exit", "result", "short arm")]
    public void An_event_has_its_statement_or_the_arm_that_ran(string kind, string text, string line) =>
        Assert.That(Find(kind, text).Source, Is.EqualTo(SourceLines.Of(Source, line)));

    [Test]
    public void A_caller_is_its_statement() =>
        Assert.That(Find("save", "Kind = 4").Caller, Is.EqualTo(SourceLines.Of(Source, "switch in a call")));

    [Test]
    public void An_exception_has_its_statement() =>
        Assert.That(Run("throw").Failure!.Place!.Line, Is.EqualTo(SourceLines.Of(Source, "throw").Line));

    private TraceEvent Find(string kind, string text) =>
        Sent.Trace.First(happened => happened.Kind == kind && happened.Text.Contains(text, StringComparison.Ordinal));

    // The exact lines of exceptions come from unoptimized code, as in a report.
    private Subject Load()
    {
        string[] references = [typeof(INode).Assembly.Location, typeof(World).Assembly.Location, typeof(IToy).Assembly.Location];
        var woven = Subject.Weave([Submissions.Compile("Labs.Toy", level, [Source])], references);
        return Submissions.Load(Subject.AddUnoptimized(woven, references, libraries: [])[0].Unoptimized!);
    }

    private RunResult Run(string question) => FieldLab.Run(Toy, async trial =>
    {
        var servers = trial.World.AddGroup("toy", 2, (node, _) => trial.Subject.Create<IToy>(node));
        await servers[0].InvokeAsync((IToy toy) => toy.Ask(question));
        await trial.World.Tester.Delay(1.Seconds());
    }).Run;
}
