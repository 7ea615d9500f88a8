using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.States;

/// <summary>Checks that a report shows the write that has lost or doubled an append, however a server stores its values.</summary>
public sealed class AppendFactTests
{
    // Besides its store, the server keeps the last text and the last reply, which correct code replaces all the time.
    private const string Source = """
        public sealed record Append(string Key, string Text) : IRequest<Done>;
        public sealed record Install(string Value) : IRequest<Done>;
        public sealed record Get : IRequest<Done>;
        public sealed record Done(string Value);
        public sealed record Name(string Text);

        public sealed class Toy : IToy
        {
            private readonly INode _node;
            private string _lastText = "";
            private string _lastReply = "";
            DESIGN

            public Toy(INode node)
            {
                _node = node;
                node.Handle((Append append) => { Add(append.Key, _lastText = append.Text); return new Done(""); });
                node.Handle((Install install) => { Ask($"set {install.Value}"); return new Done(""); });
                node.Handle((Get get) => new Done(_lastReply = Read("k")));
            }

            public string Ask(string command)
            {
                if (command == "copy")
                    _ = _node.Connect("toy/0").CallAsync(new Install(Read("k")));
                if (!command.StartsWith("set "))
                    return "";
                Clear("k");
                foreach (string piece in command[4..].Split(';', StringSplitOptions.RemoveEmptyEntries))
                    Add("k", piece + ";");
                return "";
            }

            public async Task<string> SendAsync(int server, string key, string text) => text is null
                ? (await _node.Connect($"toy/{server}").CallAsync(new Get())).Value
                : (await _node.Connect($"toy/{server}").CallAsync(new Append(key, text))).Value;
        }
        """;

    private static readonly Dictionary<string, string> Designs = new()
    {
        ["strings"] = Table("string", "string", "key", "old + text", "value"),
        ["tuples"] = Table("string", "(string Text, int Version)", "key", "(old + text, old.Length)", "value.Text"),
        ["two copies"] = Table("string", "(string Sure, string Tentative)", "key", "(old + text, old + text)", "value.Sure"),
        ["builders"] = Table("string", "System.Text.StringBuilder", "key", "new(old + text)", "value.ToString()"),
        ["bytes"] = Table(
            "string", "byte[]", "key", "System.Text.Encoding.UTF8.GetBytes(old + text)", "System.Text.Encoding.UTF8.GetString(value)"),
        ["pieces"] = Table("string", "string[]", "key", "[.. _store.GetValueOrDefault(key, []), text]", "string.Concat(value)"),
        ["wrapped keys"] = Table("Name", "string", "new Name(key)", "old + text", "value"),
        ["log"] = """
            private readonly List<Append> _store = [];
            private string Read(string key) => string.Concat(_store.Where(one => one.Key == key).Select(one => one.Text));
            private void Add(string key, string text) => _store.Add(new Append(key, text));
            private void Clear(string key) => _store.RemoveAll(one => one.Key == key);
            """,
    };

    private static readonly Dictionary<string, Lazy<Subject>> Toys = Designs.ToDictionary(
        design => design.Key,
        design => new Lazy<Subject>(() =>
            Subject.Load([FieldLab.Compile(Source.Replace("DESIGN", design.Value, StringComparison.Ordinal))])));

    private static IEnumerable<string> DesignNames => Designs.Keys;

    [Test]
    public void A_lost_append_has_the_mark_on_its_overwrite([ValueSource(nameof(DesignNames))] string design, [Values(2, 60)] int others)
    {
        var diagnosis = Diagnose(design, async run =>
        {
            string before = await run.AppendManyAsync(100, others);
            await run.AppendAsync("[0.1];", isMarked: true);
            string after = await run.AppendManyAsync(200, others);
            await run.AskAsync(0, $"set {before}{after}");
            await run.AppendManyAsync(300, others);
        });

        Assert.That(diagnosis.Lead?.Text, Does.StartWith("runs Ask(command: \"set"));
        Assert.That(diagnosis.Lead!.Details[0], Does.Match(@"^loses ""\[0\.1\];"": .*_store.*\[0\.1\]"));
    }

    [Test]
    public void A_doubled_append_shows_its_second_write_without_the_mark(
        [ValueSource(nameof(DesignNames))] string design, [Values(2, 60)] int others)
    {
        var diagnosis = Diagnose(design, async run =>
        {
            await run.AppendManyAsync(100, others);
            await run.AppendAsync("[0.1];", isMarked: true);
            await run.SendAsync(0, "other key", "[0.1];", isOperation: true);
            await run.AppendManyAsync(200, others);
            await run.SendAsync(0, "k", "[0.1];");
            await run.AppendManyAsync(300, others);
        });

        Assert.That(diagnosis.Lead, Is.Null);
        Assert.That(diagnosis.ChooseRows()[0].Text, Does.StartWith("gets Append(Key=\"k\", Text=\"[0.1];\")"));
        Assert.That(diagnosis.ChooseRows()[0].Details[0], Does.Match(@"^now has ""\[0\.1\];"" twice: .*_store.*\[0\.1\]"));
        Assert.That(DetailsOf(diagnosis), Has.One.StartsWith("stores \"[0.1];\""));
    }

    [Test]
    public void An_append_is_found_although_no_check_has_marked_it([Values] bool isDoubled)
    {
        var diagnosis = Diagnose("strings", async run =>
        {
            await run.AppendAsync("11;");
            await run.AppendAsync("1;");
            await run.AskAsync(0, isDoubled ? "set 11;1;1;" : "set 11;");
            await run.AppendAsync("21;");
        });

        Assert.That(diagnosis.Cause?.Details[0], Does.StartWith(isDoubled ? "now has \"1;\" twice" : "loses \"1;\""));
        Assert.That(diagnosis.Lead, Is.EqualTo(isDoubled ? null : diagnosis.Cause));
    }

    [Test]
    public void A_text_that_clients_append_twice_has_its_third_write_without_the_mark()
    {
        var diagnosis = Diagnose("strings", async run =>
        {
            await run.AppendAsync("a;", isMarked: true);
            await run.AppendAsync("a;");
            await run.SendAsync(0, "k", "a;");
            await run.AppendAsync("b;");
        });

        Assert.That(DetailsOf(diagnosis), Has.One.StartsWith("now has \"a;\" 3 times"));
        Assert.That(diagnosis.Lead, Is.Null);
    }

    [Test]
    public void A_loss_that_another_server_has_passed_on_has_the_mark_at_its_origin()
    {
        var diagnosis = Diagnose("strings", async run =>
        {
            await run.AppendAsync("a;");
            await run.AppendAsync("b;", isMarked: true);
            await run.AskAsync(1, "set a;b;");
            await run.AskAsync(2, "set a;b;");
            await run.AskAsync(1, "set a;");
            await run.AskAsync(2, "set ");
            await run.AskAsync(1, "copy");
            await run.AppendAsync("c;");
        });

        Assert.That(diagnosis.Lead?.Node, Is.EqualTo("toy/1"));
        Assert.That(DetailsOf(diagnosis), Has.Exactly(2).StartsWith("loses \"b;\""));
    }

    [Test]
    public void An_append_that_never_reached_the_answering_server_has_the_write_that_went_on_without_it()
    {
        var diagnosis = Diagnose("strings", async run =>
        {
            await run.AppendAsync("a;");
            await run.AppendAsync("b;", isMarked: true, server: 1);
            await run.AppendAsync("c;");
            await run.AskAsync(1, "set ");
            await run.AppendAsync("d;");
        });

        Assert.That(DetailsOf(diagnosis), Has.Member("has never stored \"b;\": _store[\"k\"]: \"a;\" -> \"a;c;\""));
        Assert.That(diagnosis.Lead?.Kind, Is.Not.EqualTo(FactKind.Loss));
    }

    [Test]
    public void A_piece_that_only_leaves_the_recorded_part_of_a_list_is_not_called_lost()
    {
        var diagnosis = Diagnose("pieces", async run =>
        {
            await run.AppendAsync("[0.1];", isMarked: true);
            string rest = await run.AppendManyAsync(1000, 310);
            await run.AskAsync(0, $"set {rest}");
        });

        Assert.That(DetailsOf(diagnosis), Has.None.StartsWith("loses").And.None.StartsWith("has never"));
    }

    private static string Table(string keyType, string valueType, string key, string added, string read) => $$"""
        private readonly Dictionary<{{keyType}}, {{valueType}}> _store = [];
        private string Read(string key) => _store.TryGetValue({{key}}, out var value) ? {{read}} : "";
        private void Add(string key, string text) { string old = Read(key); _store[{{key}}] = {{added}}; }
        private void Clear(string key) => _store.Remove({{key}});
        """;

    // The details of the rows that a short report has.
    private static IEnumerable<string> DetailsOf(Diagnosis diagnosis) => diagnosis.ChooseRows().SelectMany(row => row.Details);

    // After the steps, a client reads the key "k" at server 0, and the check refuses the result.
    private static Diagnosis Diagnose(string design, Func<Script, Task> steps)
    {
        var result = FieldLab.Run(Toys[design].Value, async trial =>
        {
            var servers = trial.World.AddGroup("toy", 3, (node, _) => trial.Subject.Create<IToy>(node));
            var script = new Script(servers, trial.World.AddClients("client", 1, (node, _) => trial.Subject.Create<IToy>(node))[0]);
            await trial.World.Tester.Delay(1.Milliseconds());
            await steps(script);
            await script.OperateAsync(0, "k", text: null, isMarked: true);
            trial.World.Fail(FailureKind.Safety, "it went wrong");
        });
        var diagnosis = Diagnosis.Of(result.Run)!;
        Assert.That((result.Run.Failure?.Reason, diagnosis.Error), Is.EqualTo(("it went wrong", (string?)null)));
        return diagnosis;
    }

    private sealed class Script(IReadOnlyList<SimulatedNode> servers, SimulatedNode client)
    {
        public Task AppendAsync(string text, bool isMarked = false, int server = 0) => OperateAsync(server, "k", text, isMarked);

        // Returns the appended texts. The client also reads in between, which fills the server's last reply.
        public async Task<string> AppendManyAsync(int first, int count)
        {
            string[] texts = [.. Enumerable.Range(first, count).Select(number => $"[1.{number}];")];
            foreach (string text in texts)
                await AppendAsync(text);
            await OperateAsync(0, "k", text: null, isMarked: false);
            return string.Concat(texts);
        }

        public async Task AskAsync(int server, string command)
        {
            await servers[server].InvokeAsync((IToy toy) => toy.Ask(command));
            await client.World.Tester.Delay(50.Milliseconds());
        }

        public Task SendAsync(int server, string key, string text, bool isOperation = false) =>
            isOperation ? OperateAsync(server, key, text, isMarked: false) : CallAsync(server, key, text);

        // Without a text, the operation is a get.
        public async Task OperateAsync(int server, string key, string? text, bool isMarked)
        {
            var world = client.World;
            var detail = new OperationDetail { Kind = $"{(text is null ? OperationKind.Get : OperationKind.Append)}", Value = text };
            int began = Note("invoke", call: 0, cause: 0);
            string told = await CallAsync(server, key, text);
            detail = detail with { Value = text ?? told, Result = nameof(OperationResult.Ok) };
            int ended = Note("return", began, cause: 0);
            if (isMarked)
                Note("conflict", began, ended);

            int Note(string kind, int call, int cause) => world.NoteOperation(
                new TraceEvent(world.Now, client.Address, kind, kind) { Type = key, Call = call, Cause = cause, Operation = detail });
        }

        private Task<string> CallAsync(int server, string key, string? text) =>
            client.InvokeAsync((IToy toy) => (Task<string>)toy.GetType().GetMethod("SendAsync")!.Invoke(toy, [server, key, text])!);
    }
}
