using Labs.Framework;
using Labs.Simulation;
using Labs.Testing.Tests.States;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks which row has the mark after a wrong election. Server 0 votes, and has a timer that counts in a field.</summary>
public sealed class ElectionMarkTests
{
    private const string Source = """
        public sealed record Vote(int Candidate) : IRequest<Answer>;
        public sealed record Append(string Entry) : IRequest<Answer>;
        public sealed record Answer(bool Agrees);

        public sealed class Toy : IToy
        {
            private readonly INode _node;
            private readonly Action _wins;
            private readonly List<string> _log = [];
            private int? _votedFor;
            private int _ticksLeft = 500;

            public Toy(INode node, Action wins)
            {
                (_node, _wins) = (node, wins);
                _votedFor = node.Persister.Load<Vote>()?.Candidate;
                node.Every(10.Milliseconds(), () => { _ticksLeft--; return Task.CompletedTask; });
                node.Handle((Append append) => new Answer(false));
                node.Handle((Vote vote) =>
                {
                    _votedFor ??= vote.Candidate;
                    _ticksLeft = 1000;
                    return new Answer(_votedFor == vote.Candidate);
                });
            }

            public string Ask(string command)
            {
                if (command == "stand")
                    _node.Start(async () => { await _node.Connect("toy/0").CallAsync(new Vote(_node.Id)); _wins(); });
                if (command == "save")
                    _node.Persister.Save(new Vote(_votedFor.Value));
                if (command == "forget")
                    _votedFor = null;
                if (command == "store")
                    _log.Add("the entry");
                if (command == "offer")
                    _ = _node.Connect("toy/2").CallAsync(new Append(_log[0]));
                return "";
            }
        }
        """;

    private static readonly Subject Toy = Subject.Load([FieldLab.Compile(Source)]);

    [Test]
    public void A_restart_that_loses_the_vote_has_the_mark_and_not_a_later_tick() =>
        Assert.That(Elect(value: null, (1, "stand"), (0, "restart")).Lead?.Text, Is.EqualTo("restarts with an empty disk"));

    [Test]
    public void A_restart_that_loses_the_vote_needs_no_rows_about_counting_votes() =>
        Assert.That(Elect(value: null, (1, "stand"), (0, "restart")).ShownRows.Select(row => row.Node), Is.All.EqualTo("toy/0"));

    [Test]
    public void A_restart_that_keeps_the_vote_is_shown_without_the_mark()
    {
        var diagnosis = Elect(value: null, (1, "stand"), (0, "save"), (0, "restart"), (0, "forget"));

        Assert.That(diagnosis.Lead?.DetailLines, Has.Member("_votedFor: 1 -> null"));
        Assert.That(diagnosis.ShownRows.Select(row => row.Text), Has.Member("restarts"));
    }

    [Test]
    public void The_vote_of_a_server_that_knew_better_has_the_mark_and_not_an_earlier_refusal() =>
        Assert.That(Elect("the entry", (0, "store"), (0, "offer")).Lead?.Text, Does.StartWith("gets Vote"));

    // After the steps, server 2 wins. The check cites the win of server 1, or else a value that server 0 holds.
    private static Diagnosis Elect(string? value, params (int Server, string Command)[] steps)
    {
        int earlier = 0;
        var result = FieldLab.Run(Toy, async trial =>
        {
            var servers = trial.World.AddGroup("toy", 3, (node, self) => trial.Subject.Create<IToy>(node, () => Wins(self)));
            earlier = value is null ? 0 : trial.World.NoteOperation(servers[0], "invoke", "commits", "");
            foreach (var (id, command) in steps.Append((2, "stand")))
            {
                if (command == "restart")
                {
                    servers[id].Crash();
                    servers[id].Start();
                }

                await servers[id].InvokeAsync((IToy toy) => toy.Ask(command));
                await trial.World.Tester.Delay(205.Milliseconds());
            }
        });
        return Diagnosis.Of(result.Run)!;

        void Wins(SimulatedNode server)
        {
            if (server.Id == 1)
            {
                earlier = server.CurrentEvent;
                return;
            }

            server.Cite(server.CurrentEvent);
            server.Cite(earlier, value);
            server.World.Fail(FailureKind.Safety, "the wrong server leads");
        }
    }
}
