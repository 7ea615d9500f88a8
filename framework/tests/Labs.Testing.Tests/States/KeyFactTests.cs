using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.States;

/// <summary>Checks the facts about a key after a client's request to server 0.</summary>
public sealed class KeyFactTests
{
    private const string Source = """
        public sealed record Set(string Text) : IRequest<Done>;
        public sealed record Done;

        public sealed class Registry : IDisposable
        {
            private int _requests;
            public Registry(INode node) => node.Handle((Set set) => { _requests++; return new Done(); });
            public void Dispose() { }
        }

        public sealed class Toy : IToy
        {
            private readonly INode _node;
            private readonly Dictionary<string, string> _table = [];

            public Toy(INode node)
            {
                _node = node;
                node.Handle((Set set) => { Ask(set.Text); return new Done(); });
            }

            public string Ask(string text)
            {
                if (text == "") _table.Clear();
                else if (text == "many") for (int i = 0; i < 500; i++) _table[$"{i}"] = "";
                else _table["k"] = text;
                return "";
            }

            public async Task SendAsync(string text) => await _node.Connect("toy/0").CallAsync(new Set(text));
        }
        """;

    private static readonly Subject Toy = Subject.Load([FieldLab.Compile(Source)]);

    [TestCase(0)]
    [TestCase(300)]
    public void An_append_that_was_executed_twice_has_its_second_write(int laterWrites)
    {
        string report = Report(async (servers, client) =>
        {
            await OperateWronglyAsync(client, OperationKind.Append, "a");
            // The first two steps are a restart and a transfer, which bring the same text back.
            string[] texts = ["", "a", "ab", "aba", .. Enumerable.Range(0, laterWrites).Select(number => $"aba{number}")];
            foreach (string text in texts)
                await servers[0].InvokeAsync((IToy toy) => toy.Ask(text));
            await OperateWronglyAsync(client, OperationKind.Get, texts[^1]);
        });

        Assert.That(report, Does.Contain("_table[\"k\"]: \"ab\" -> \"aba\""));
    }

    [Test]
    public void A_key_that_never_reached_the_answering_server_has_its_lost_request([Values] bool isLost)
    {
        string report = Report(async (servers, client) =>
        {
            await servers[1].InvokeAsync((IToy toy) => toy.Ask("a"));
            if (isLost)
                client.World.Network.Isolate(servers[1]);
            await SendAsync(servers[1], "");
            await OperateWronglyAsync(client, OperationKind.Get, "");
        });

        const string Loss = "server 1  sends Set.* to server 0; no reply .*: the link is cut";
        Assert.That(report, Does.Contain("_table[\"k\"] is absent on server 0"));
        Assert.That(report, isLost ? Does.Match(Loss) : Does.Not.Match(Loss));
    }

    [Test]
    public void A_lost_append_has_the_change_that_overwrote_it()
    {
        string report = Report(async (servers, client) =>
        {
            await OperateWronglyAsync(client, OperationKind.Append, "[1]");
            foreach (string text in new[] { "[2]", "[2][3]", "[2][3][4]" })
                await servers[0].InvokeAsync((IToy toy) => toy.Ask(text));
            await OperateWronglyAsync(client, OperationKind.Get, "[2][3][4]");
        });

        Assert.That(report, Does.Contain("_table[\"k\"]: \"[1]\" -> \"[2]\""));
    }

    [Test]
    public void A_refused_put_has_the_turn_that_executed_it([Values] bool isExecutedLate)
    {
        string report = Report(async (servers, client) =>
        {
            var world = client.World;
            var put = new OperationDetail { Kind = "Put", Value = "mine", Result = "VersionMismatch" };
            int began = world.NoteOperation(new TraceEvent(world.Now, client.Address, "invoke", "puts") { Type = "k", Operation = put });
            foreach (string text in new[] { "old", isExecutedLate ? "other" : "mine", "later", "latest" })
                await SendAsync(client, text);
            int ended = world.NoteOperation(new TraceEvent(world.Now, client.Address, "return", "fails") { Call = began, Operation = put });
            await SendAsync(servers[1], isExecutedLate ? "mine" : "last");
            world.NoteOperation(client, "conflict", "is wrong", "k", began, ended);
        });

        Assert.That(report, Does.Contain("\" -> \"mine\""));
    }

    [Test]
    public void A_table_that_was_read_only_in_part_gets_no_claim_about_its_entries()
    {
        string report = Report(async (servers, client) =>
        {
            await servers[0].InvokeAsync((IToy toy) => toy.Ask("a"));
            await servers[0].InvokeAsync((IToy toy) => toy.Ask("many"));
            await OperateWronglyAsync(client, OperationKind.Get, "b");
        });

        Assert.That(report, Does.Contain("it went wrong").And.Not.Contain("_table["));
    }

    [Test]
    public void A_service_that_is_asked_last_neither_answers_the_operation_nor_lacks_its_key()
    {
        var result = FieldLab.Run(Toy, async trial =>
        {
            trial.World.AddGroup("toy", 1, (node, _) => trial.Subject.Create<IDisposable>(node));
            var store = trial.World.AddGroup("store", 1, (node, _) => trial.Subject.Create<IToy>(node))[0];
            var client = trial.World.AddClients("client", 1, (node, _) => trial.Subject.Create<IToy>(node))[0];
            await store.InvokeAsync((IToy toy) => toy.Ask("a"));
            await OperateWronglyAsync(client, OperationKind.Append, "a");
            await OperateWronglyAsync(client, OperationKind.Get, "b");
            trial.World.Fail(FailureKind.Safety, "it went wrong");
        });

        string report = FailureReport.Of(FieldLab.Scenario, result).ToString();

        Assert.That(report, Does.Not.Contain("absent on toy/0").And.Contain("answers an earlier Set"), report);
    }

    private static Task SendAsync(SimulatedNode node, string text) =>
        node.InvokeAsync((IToy toy) => (Task)toy.GetType().GetMethod("SendAsync")!.Invoke(toy, [text])!);

    private static async Task OperateWronglyAsync(SimulatedNode client, OperationKind kind, string value)
    {
        var world = client.World;
        var detail = new OperationDetail { Kind = $"{kind}", Value = value };
        int began = world.NoteOperation(new TraceEvent(world.Now, client.Address, "invoke", "asks") { Type = "k", Operation = detail });
        await SendAsync(client, value);
        var told = new TraceEvent(world.Now, client.Address, "return", "is told") { Type = "k", Call = began, Operation = detail };
        int ended = world.NoteOperation(told);
        var mark = new TraceEvent(world.Now, client.Address, "conflict", "is wrong") { Type = "k", Call = began, Operation = detail };
        world.NoteOperation(mark with { Cause = ended });
    }

    private static string Report(Func<IReadOnlyList<SimulatedNode>, SimulatedNode, Task> steps)
    {
        var result = FieldLab.Run(Toy, async trial =>
        {
            var servers = trial.World.AddGroup("toy", 2, (node, _) => trial.Subject.Create<IToy>(node));
            var clients = trial.World.AddClients("client", 1, (node, _) => trial.Subject.Create<IToy>(node));
            await trial.World.Tester.Delay(1.Milliseconds());
            await steps(servers, clients[0]);
            trial.World.Fail(FailureKind.Safety, "it went wrong");
        });
        return FailureReport.Of(FieldLab.Scenario, result).ToString();
    }
}
