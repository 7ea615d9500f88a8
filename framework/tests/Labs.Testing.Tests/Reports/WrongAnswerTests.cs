using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks the report's rows about a wrong answer. A clerk answers each question in another way, and the scenario refuses
/// all answers.</summary>
[TestFixture(OptimizationLevel.Debug)]
[TestFixture(OptimizationLevel.Release)]
public sealed class WrongAnswerTests(OptimizationLevel level)
{
    private const string Contract = """
        using System;
        using System.Threading.Tasks;
        using Labs.Framework;
        public sealed record Entry(ReadOnlyMemory<byte> Command);
        public interface IClerk { Task<object> GetAsync(string way); }
        public interface IGroup { Task<ReadOnlyMemory<byte>?> SubmitAsync(); ReadOnlyMemory<byte> Apply(); }
        public interface IStore { Task<string> PutAsync(); Task<int> ReadAsync(string key, long version); }
        public sealed record Private : IRequest<Entry>;
        public sealed class Store(INode node) : IStore
        {
            [System.Runtime.CompilerServices.MethodImpl(System.Runtime.CompilerServices.MethodImplOptions.NoInlining)]
            public static int Share(int parts) => 12 / parts;
            public static void Serve(INode server) => server.Handle((Private _) => new Entry(default));
            public async Task<string> PutAsync() { await node.Delay(5.Milliseconds()); return "Maybe"; }
            public async Task<int> ReadAsync(string key, long version)
            {
                await node.Connect("toy/0").CallAsync(new Private(), TimeSpan.FromTicks(1));
                return (await node.Connect("toy/0").CallAsync(new Private())).Command.Length;
            }
        }
        """;

    private const string Source = """
        using System;
        using System.Linq;
        using System.Text.Json;
        using System.Threading.Tasks;
        using Labs.Framework;
        public sealed record Get(string Way, int Number) : IRequest<Got>;
        public sealed record Got(string Value);
        public sealed record Result(int Code);
        public sealed class Inner(INode node)
        {
            public Task RefuseAsync() => throw new TimeoutException();
            public async Task<Got> AskAsync()
            {
                await node.Delay(1.Milliseconds());
                return await node.Connect("toy/0").CallAsync(new Get("", 0));
            }
        }
        public sealed class Toy : Labs.Toy.IToy, IClerk, IGroup
        {
            private readonly INode _node;
            private readonly AsyncLock _lock = new();
            public Toy(INode node) { _node = node; node.Handle((Get get) => OnGetAsync(get)); Store.Serve(node); }
            public string Ask(string question)
            {
                if (question == "early")
                {
                    return "no"; // early
                }
                return "yes";
            }
            public Task<object> GetAsync(string way)
            {
                if (way == "at-once")
                    return Task.FromResult<object>(null); // at-once
                if (way == "block")
                {
                    var given = new TaskCompletionSource<object>(); _node.Start(async () => given.SetResult(1));
                    return given.Task;
                }
                if (way != "promised")
                    return WorkAsync(way);
                var promise = new TaskCompletionSource<object>();
                _node.Start(async () => promise.SetResult(7)); // promised
                return promise.Task;
            }
            private async Task<object> WorkAsync(string way)
            {
                using var turn = await _lock.EnterAsync();
                await _node.Delay(10.Milliseconds());
                if (way == "locked")
                    return null; // locked
                if (way == "stored")
                    return await ((IStore)new Store(_node)).PutAsync(); // stored
                if (way == "outer")
                    await new Inner(_node).AskAsync(); // outer
                if (way == "thrown")
                    try { await new Inner(_node).RefuseAsync(); } catch (TimeoutException) { }
                if (way == "private")
                    return await ((IStore)new Store(_node)).ReadAsync("k", 3); // private
                if (way == "text")
                    return new Entry("put k"u8.ToArray()); // text
                if (way == "json")
                    return ("a\"b", JsonSerializer.Serialize(new Result(3))); // json
                if (way == "lazy")
                    return Enumerable.Range(0, 1).Select(zero => 1 / zero); // lazy
                var server = _node.Connect("toy/0");
                if (way == "divided")
                    return Store.Share((await server.CallAsync(new Get(way, 0))).Value.Length - 3);
                if (way is "retried" or "resent")
                    await server.CallAsync(new Get(way, way == "resent" ? 2 : 1), TimeSpan.FromTicks(1));
                await _node.Delay(100.Milliseconds());
                return (await server.CallAsync(new Get(way, 2))).Value;
            }
            private async Task<Got> OnGetAsync(Get get)
            {
                try { _ = get.Way == "caught" ? int.Parse(get.Way) : 0; } // caught
                catch (FormatException) { }
                if (get.Way == "applied")
                    await SubmitAsync();
                return new Got("old"); // retried
            }
            public async Task<ReadOnlyMemory<byte>?> SubmitAsync() { await _node.Delay(1.Milliseconds()); return Apply().ToArray(); }
            public ReadOnlyMemory<byte> Apply() => JsonSerializer.SerializeToUtf8Bytes(Execute());
            static Result Execute() => new Result(3); // applied
        }
        """;

    private readonly Subject _toy = Load(level);

    [TestCase("at-once", "client 0  GetAsync returns null at once")]
    [TestCase("promised", "returns 7")]
    [TestCase("locked", "returns null after 10 ms")]
    [TestCase("stored", "its call of PutAsync returns \"Maybe\" after 5 ms")]
    [TestCase("outer", "called from")]
    [TestCase("text", "returns (Command=\"put k\")")]
    [TestCase("json", """returns ("a\"b", {Code=3})""")]
    [TestCase("lazy", "returns ... after")]
    [TestCase("retried", "server 0  answers Get with Got(Value=\"old\")")]
    [TestCase("retried", "sends Get(Way=\"retried\", Number=1) to server 0; no reply")]
    [TestCase("applied", "server 0  answers Get with Got")]
    public void A_wrong_answer_has_its_line_and_keeps_the_hash(string way, string words)
    {
        var run = Run(client => GetAsync(client, way));

        using var scope = Assert.EnterMultipleScope();
        Assert.That(AnswerOf(run), Does.Contain(words).And.Contain($" {SourceLines.Of(Source, way)}\n"));
        Assert.That(run.TraceHash, Is.EqualTo(Run(client => GetAsync(client, way), isTraced: false).TraceHash));
    }

    [TestCase("resent", true)]
    [TestCase("retried", false)]
    public void A_request_is_the_same_only_after_an_equal_one(string way, bool isSame) => Assert.That(
        AnswerOf(Run(client => GetAsync(client, way))), isSame ? Does.Contain("sends the same Get") : Does.Not.Contain("the same Get"));

    [Test]
    public void A_harmless_exception_keeps_its_line_but_is_not_marked()
    {
        var diagnosis = Diagnosis.Of(Run(client => GetAsync(client, "caught")))!;

        using var scope = Assert.EnterMultipleScope();
        Assert.That(diagnosis.Lead?.Kind, Is.Not.EqualTo(FactKind.CaughtException));
        Assert.That(diagnosis.ShownRows.Select(row => row.Source), Has.Member(SourceLines.Of(Source, "caught")));
    }

    [Test]
    public void A_client_that_only_passes_an_answer_on_is_no_cause() => Assert.That(
        Diagnosis.Of(Run(client => GetAsync(client, "caught")))!.Evidence
            .Where(row => row is { Kind: FactKind.Result, Node: "client/0" }),
        Is.Not.Empty.And.All.Property(nameof(Evidence.IsCause)).False);

    [Test]
    public void A_client_gets_the_mark_only_after_a_resend([Values("once", "resent")] string way) =>
        Assert.That(Diagnosis.Of(Run(client => GetAsync(client, way)))!.Lead?.Node == "client/0", Is.EqualTo(way == "resent"));

    [Test]
    public void A_call_of_the_suite_is_shown_as_it_was_written() => Assert.That(
        AnswerOf(Run(client => GetAsync(client, "private"))),
        Does.Contain("calls ReadAsync(\"k\", 3) on server 0; ReadAsync returns 0").And.Not.Contain("no reply").And.Not.Contain("Private"));

    [Test]
    public void A_call_that_has_thrown_is_not_the_caller_of_later_requests() =>
        Assert.That(AnswerOf(Run(client => GetAsync(client, "thrown"))), Does.Contain("sends Get").And.Not.Contain("called from"));

    [Test]
    public void An_exception_inside_the_contract_has_the_calls_before_it() =>
        Assert.That(AnswerOf(Run(client => GetAsync(client, "divided"))), Does.Contain("gets Got(Value=\"old\")"));

    [Test]
    public void A_return_is_quoted_with_its_condition() => Assert.That(
        AnswerOf(Run(client => client.InvokeAsync((IToy toy) => toy.Ask("early")))),
        Does.Contain("| if (question == \"early\") return \"no\";"));

    [Test]
    public void The_first_line_of_a_longer_block_is_quoted_with_its_brace() =>
        Assert.That(AnswerOf(Run(client => GetAsync(client, "block"))), Does.Contain("""| if (way == "block") { var given """));

    [Test]
    public void A_later_failure_is_about_a_result_only_if_the_suite_says_so([Values] bool isNoted)
    {
        var run = Run(async client =>
        {
            var call = GetAsync(client, "locked");
            await call;
            await client.World.Tester.Delay(1.Seconds());
            if (isNoted)
                client.NoteWrongResult(call);
        });

        Assert.That(AnswerOf(run), isNoted ? Does.Contain("returns null") : Does.Not.Contain("GetAsync"));
    }

    [Test]
    public void A_check_in_a_background_task_is_about_the_result_that_it_has_followed([Values] bool isOperation, [Values] bool isAwaited)
    {
        var run = Run(async client =>
        {
            var checks = Task.WhenAll(CheckAsync(client, "locked"), CheckAsync(client, "resent"));
            await client.World.Tester.Delay(60.Seconds());
            if (isAwaited)
                await checks;
        });

        Assert.That(AnswerOf(run), isAwaited ? Does.Contain("returns null") : Does.Not.Contain("GetAsync"));

        async Task CheckAsync(SimulatedNode client, string way)
        {
            int begin = isOperation ? client.World.NoteOperation(client, "invoke", "gets", way) : 0;
            await GetAsync(client, way);
            if (isOperation)
                client.World.NoteOperation(client, "return", "an answer", way, begin);
            throw new FailureException(FailureKind.Safety, $"the answer for {way} is wrong");
        }
    }

    [Test]
    public void A_call_of_a_plain_object_is_named_by_its_class() => Assert.That(
        Run(client => client.InvokeAsync((object _) => Task.FromException(new FormatException()))).Failure?.Reason,
        Does.Contain("from a call of Toy:"));

    private static Subject Load(OptimizationLevel level)
    {
        var contract = Submissions.Compile("Clerk.Api", level, [Contract]);
        var reference = MetadataReference.CreateFromImage(contract.Assembly);
        return Subject.Load([Submissions.Compile("Labs.Toy", level, [Source], reference), contract with { Symbols = null }]);
    }

    private static Task GetAsync(SimulatedNode client, string way) =>
        client.InvokeAsync((IToy toy) => (Task)toy.GetType().GetMethod("GetAsync")!.Invoke(toy, [way])!);

    private static string AnswerOf(RunResult run)
    {
        var report = new FailureReport("A", "Gets", "safety", new("")) { TextOf = place => Source.Split('\n')[place.Line - 1] };
        return report.WithEventsOf(new TrialResult(1, Verdict.Failed, run)) + "\n";
    }

    private RunResult Run(Func<SimulatedNode, Task> ask, bool isTraced = true)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = isTraced });
        world.AddGroup("toy", 1, (node, _) => _toy.Create<IToy>(node));
        var client = world.AddClients("client", 1, (node, _) => _toy.Create<IToy>(node))[0];
        return world.Run(async () =>
        {
            await world.Tester.Delay(1.Milliseconds());
            await ask(client);
            throw new FailureException(FailureKind.Safety, "the answer is wrong");
        });
    }
}
