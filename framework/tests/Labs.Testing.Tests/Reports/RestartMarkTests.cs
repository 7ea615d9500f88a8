using Labs.Framework;
using Labs.Simulation;
using Labs.Testing.Tests.States;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks that a restart gets the mark only if it has lost something that correct code would have kept.</summary>
public sealed class RestartMarkTests
{
    private const string Value = "the value";

    // A server takes each step that a command names. A step that ends in 'later' comes after the command has returned, so nobody sees it.
    private const string Source = """
        public sealed record Vote(int Candidate) : IRequest<Answer>;
        public sealed record Get : IRequest<Answer>;
        public sealed record Answer(bool Agrees);
        public sealed record Saved(int? VotedFor, string[] Log);

        public sealed class Toy : IToy
        {
            private readonly INode _node;
            private readonly Action _decides;
            private readonly List<string> _log;
            private readonly Dictionary<string, string> _table = [];
            private string _proposal = "";
            private int? _votedFor;
            private int _timeout;

            public Toy(INode node, Action decides)
            {
                (_node, _decides, _timeout) = (node, decides, node.Random.Next());
                var saved = node.Persister.Load<Saved>() ?? new Saved(null, []);
                (_votedFor, _log) = (saved.VotedFor, [.. saved.Log]);
                node.Handle((Get get) => new Answer(_table.ContainsKey("k")));
                node.Handle((Vote vote) =>
                {
                    (_votedFor, _timeout) = (vote.Candidate, node.Random.Next());
                    return new Answer(true);
                });
            }

            public string Ask(string command)
            {
                if (command.EndsWith(" later"))
                    _node.Start(async () => { await _node.Delay(1.Milliseconds()); Do(command[..^6]); });
                else
                    Do(command);
                return "";
            }

            public async Task GetAsync() => await _node.Connect("toy/0").CallAsync(new Get());

            private void Do(string step)
            {
                if (step == "stand")
                    _node.Start(async () => { await _node.Connect("toy/0").CallAsync(new Vote(_node.Id)); _decides(); });
                if (step == "decide") _decides();
                if (step == "save") _node.Persister.Save(new Saved(_votedFor, [.. _log]));
                if (step == "accept") _log.Add("the value");
                if (step == "propose") _proposal = "the value";
                if (step == "drop") _log.Clear();
                if (step == "put") _table["k"] = "the value";
            }
        }
        """;

    private static readonly Subject Toy = Subject.Load([FieldLab.Compile(Source)]);

    // In each case, server 0 has saved an empty log, and loses the value before it votes for server 2.
    [TestCase("0 accept, 1 accept, 1 decide", true)]
    [TestCase("1 accept, 1 decide, 0 accept later", false)]
    [TestCase("1 accept, 1 decide, 0 accept later, 0 wait", true)]
    [TestCase("0 propose, 1 accept, 3 accept, 4 accept, 1 decide", false)]
    [TestCase("1 accept, 3 accept, 4 accept, 1 decide, 0 accept", false)]
    [TestCase("0 accept, 1 accept, 3 accept, 4 accept, 1 decide", true)]
    public void A_restart_has_the_mark_only_if_others_have_relied_on_the_lost_value(string steps, bool isMarked) =>
        Assert.That(IsRestart(Decide($"0 save, {steps}, 0 restart, 2 stand", Value).Lead), Is.EqualTo(isMarked));

    [TestCase("0 drop", true)]
    [TestCase("0 drop later", false)]
    public void A_restart_that_brings_a_value_back_has_the_mark_only_if_others_could_know_of_its_removal(string drop, bool isMarked)
    {
        var diagnosis = Decide($"0 accept, 0 save, {drop}, 0 restart, 0 decide", Value, citesOwnValue: true);

        Assert.That(IsRestart(diagnosis.Lead), Is.EqualTo(isMarked));
    }

    [Test]
    public void A_voter_has_held_a_value_until_its_crash_and_not_until_its_restart()
    {
        var diagnosis = Decide("0 save, 0 accept, 1 accept, 1 decide, 0 restart, 2 stand", Value);

        var crash = diagnosis.Scene.Index.Last(EventKind.Crash)!;
        Assert.That(DetailsOf(diagnosis), Has.Member($"it held \"{Value}\" until its crash at {PhraseFormatter.FormatTime(crash)}"));
    }

    [Test]
    public void A_value_that_a_voter_got_just_before_its_crash_has_no_row() => Assert.That(
        DetailsOf(Decide("0 save, 1 accept, 1 decide, 0 accept later, 0 restart, 2 stand", Value)), Has.None.Match("it held|loses"));

    [TestCase("0 save, 1 stand", true)]
    [TestCase("1 stand, 0 save", false)]
    public void A_restart_between_two_votes_has_the_mark_only_if_it_has_lost_the_first(string steps, bool isMarked) =>
        Assert.That(IsRestart(Decide($"{steps}, 0 restart, 2 stand", value: null).Lead), Is.EqualTo(isMarked));

    // Server 0 answers a get without the key.
    [TestCase("0 save, 0 put, 0 restart", true)]
    [TestCase("0 save, 0 put later, 0 restart", false)]
    [TestCase("0 accept, 0 save, 0 put, 0 restart", false)]
    [TestCase("1 save, 1 put, 2 put, 1 restart", false)]
    public void A_restart_that_loses_a_key_counts_only_if_the_key_had_to_be_saved(string steps, bool isLoss)
    {
        var result = FieldLab.Run(Toy, async trial =>
        {
            var world = trial.World;
            var servers = world.AddGroup("toy", 3, (node, _) => trial.Subject.Create<IToy>(node, () => { }));
            var client = world.AddClients("client", 1, (node, _) => trial.Subject.Create<IToy>(node, () => { }))[0];
            await OperateAsync(new OperationDetail { Kind = "Put", Value = Value, Result = "Ok" }, () => Task.CompletedTask);
            await TakeAsync(steps, servers);
            var (began, ended) = await OperateAsync(
                new OperationDetail { Kind = "Get", Value = "" },
                () => client.InvokeAsync((IToy toy) => (Task)toy.GetType().GetMethod("GetAsync")!.Invoke(toy, [])!));
            world.NoteOperation(client, "conflict", "is wrong", "k", began, ended);
            world.Fail(FailureKind.Safety, "the key is missing");

            async Task<(int Began, int Ended)> OperateAsync(OperationDetail detail, Func<Task> call)
            {
                int id = world.NoteOperation(new TraceEvent(world.Now, client.Address, "invoke", "") { Type = "k", Operation = detail });
                await call();
                return (id, world.NoteOperation(new TraceEvent(world.Now, client.Address, "return", "") { Call = id, Operation = detail }));
            }
        });

        Assert.That(Diagnosis.Of(result.Run)!.Evidence.Any(row => row.Kind == FactKind.Loss && IsRestart(row)), Is.EqualTo(isLoss));
    }

    private static bool IsRestart(Evidence? row) => row?.Input?.Event == EventKind.Start;

    private static IEnumerable<string> DetailsOf(Diagnosis diagnosis) => diagnosis.Evidence.SelectMany(row => row.Details);

    private static async Task TakeAsync(string steps, IReadOnlyList<SimulatedNode> servers)
    {
        foreach (string step in steps.Split(", "))
        {
            var server = servers[step[0] - '0'];
            if (step[2..] == "restart")
            {
                server.Crash();
                await server.World.Tester.Delay(5.Milliseconds());
                server.Start();
            }
            else
            {
                await server.InvokeAsync((IToy toy) => toy.Ask(step[2..]));
            }

            await server.World.Tester.Delay(50.Milliseconds());
        }
    }

    // The check fails at the first decision of a server other than 1. It cites the value at that decision, or at the one of server 1.
    private static Diagnosis Decide(string steps, string? value, bool citesOwnValue = false)
    {
        int earlier = 0;
        var result = FieldLab.Run(Toy, trial =>
            TakeAsync(steps, trial.World.AddGroup("toy", 5, (node, self) => trial.Subject.Create<IToy>(node, () => Decides(self)))));
        Assert.That(result.Run.Failure?.Reason, Is.EqualTo("the decision is wrong"));
        return Diagnosis.Of(result.Run)!;

        void Decides(SimulatedNode server)
        {
            // A decision after a vote is a part of the reply's turn. Any other decision needs an event of its own.
            bool followsVote = value is null || server.Id == 2;
            int decision = followsVote ? server.CurrentEvent : server.World.NoteOperation(server, "invoke", "decides", "");
            if (server.Id == 1)
            {
                earlier = decision;
                return;
            }

            server.Cite(decision, citesOwnValue ? value : null);
            if (!citesOwnValue)
                server.Cite(earlier, value);
            server.World.Fail(FailureKind.Safety, "the decision is wrong");
        }
    }
}
