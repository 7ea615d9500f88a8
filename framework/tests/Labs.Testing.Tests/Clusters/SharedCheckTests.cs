using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;
using static Labs.Checking.OperationResult;

namespace Labs.Testing.Tests.Clusters;

/// <summary>Gives each check that the labs share a case that is just wrong, and each limit one that is just right.</summary>
[Category("Thorough")]
public sealed class SharedCheckTests
{
    private const OperationResult Mismatch = OperationResult.Version;

    private static readonly AmountRule AtMost = Rule.AtMost("most", "A", "At most {}.", 3);
    private static readonly AmountRule AtLeast = Rule.AtLeast("least", "A", "At least {}.", 3);
    private static readonly TimeRule InTime = Rule.Within("in-time", "A", "Within {}.", 1.Seconds());

    private static readonly Dictionary<string, Action<Client>> WrongHistories = new()
    {
        ["Ok with the value null"] = client => client.Get(null, 1),
        ["finds no such key, but earlier"] = client => client.Put("a", 0, Ok).Get("", 0, isFound: false),
        ["(a, 0); if the key is missing"] = client => client.Get("a", 0, isFound: false),
        ["(, 1); if the key is missing"] = client => client.Get("", 1, isFound: false),
        ["an existing key is at least 1"] = client => client.Get("a", 0),
        ["(a, 1), but earlier"] = client => client.Put("a", 0, Ok).Put("b", 1, Ok).Get("a", 1),
        ["no client put this value"] = client => client.Put("a", 0, Ok).Get("b", 1),
        ["is told Ok, but earlier"] = client => client.Put("a", 0, Ok).Put("b", 0, Ok),
        ["a put with version 0 creates the key"] = client => client.Put("a", 0, NoKey),
        ["is told NoKey, but earlier"] = client => client.Put("a", 0, Ok).Put("b", 1, NoKey),
        ["is refused (Version), but a get"] = client => client.Put("a", 0, Mismatch).Get("a", 1),
        ["returns that value"] = client => client.Put("a", 0, Mismatch, meanwhile: () => client.Get("a", 1)),
        ["has two values"] = client => client.Put("a", 0, Ok, meanwhile: () => client.Put("b", 0, Ok)),
        ["no message was lost"] = client => client.Put("a", 0, Maybe, meanwhile: () => client.History.IsCalm = true),
        ["Ok, but no reply has reached"] = client => client.Put("a", 0, Ok).Took(sent: 1, delivered: 1, answered: 0),
        ["Version, but no reply has reached"] = client => client.Put("a", 0, Mismatch).Took(sent: 1, delivered: 1, answered: 0),
        ["has sent only one request"] = client => client.Put("a", 0, Maybe).Took(sent: 1, delivered: 1),
        ["the key doesn't exist"] = client => client.Put("a", 1, Maybe).Took(sent: 2, delivered: 2),
        ["only one of its requests has arrived"] = client => client.Put("a", 0, Maybe).Took(sent: 2, delivered: 1),
        ["the key kept this version"] = client =>
            client.Put("a", 0, Maybe).Took(sent: 2, delivered: 2).Put("b", 0, Ok).Took(sent: 1, delivered: 1),
        ["a missing key is the empty string"] = client => client.Plain.End(client.Plain.Begin(client, OperationKind.Get, "k"), null),
        ["a false condition"] = _ => Expect.Safety(holds: false, "a false condition"),
        ["a false condition of client"] = client => Expect.Safety(holds: false, $"a false condition of {client}"),
    };

    private static readonly Dictionary<string, Func<Client, Task>> WrongAnswers = new()
    {
        ["is told Maybe instead of Ok"] = client => client.PutsAsync("k", "a", 0, Ok),
        ["instead of \"b\" with version 1"] = client => client.GetsAsync("k", "b", 1),
        ["instead of \"a\" with version 2"] = client => client.GetsAsync("k", "a", 2),
        ["which no client has put"] = client => client.FindsNoKeyAsync("k"),
        ["\"expected\""] = client => client.WithoutVersions().GetsAsync("k", "expected"),
    };

    // The number is by how much the limit is missed.
    private static readonly Dictionary<string, Func<SmallCluster, int, Task>> Limits = new()
    {
        ["4 calls, but at most 3"] = Now((world, over) => AtMost.Check(world, 3 + over, "calls")),
        ["8 calls, but at most 7"] = Now((world, over) => AtMost.Times(2).Plus(1).Check(world, 7 + over, "calls")),
        ["only 2 puts, but at least 3"] = Now((world, over) => AtLeast.Check(world, 3 - over, "puts")),
        ["4 bytes, but at most 3"] = Now((world, over) => Expect.Budget(world, 3 + over, 3, "bytes")),
        ["waiting for a task"] = (cluster, over) => cluster.WithinAsync(InTime, "a task", "all", cluster.PassAsync(Due(over))),
        ["waiting for a state"] = (cluster, over) => cluster.UntilAsync(InTime, "a state", "all", () => cluster.World.Now >= Due(over)),
        ["waiting for an answer"] = (cluster, over) =>
            cluster.UntilAsync(InTime, "an answer", () => Task.FromResult(cluster.World.Now), now => now >= Due(over)),
    };

    private static IEnumerable<string> WrongCases => WrongHistories.Keys.Concat(WrongAnswers.Keys);

    private static IEnumerable<string> LimitCases => Limits.Keys;

    [TestCaseSource(nameof(WrongCases))]
    public void A_wrong_answer_is_a_failure_of_safety(string words)
    {
        var failure = RunWrong(words).Failure;

        Assert.That(failure?.Reason, Does.Contain(words));
        Assert.That(failure?.Kind, Is.EqualTo(FailureKind.Safety));
    }

    [TestCaseSource(nameof(LimitCases))]
    public void A_limit_may_be_reached_but_not_missed(string words)
    {
        var kept = RunLimit(words, over: 0);

        Assert.That(kept.Failure?.Reason ?? kept.Inconclusive, Is.Null);
        Assert.That(RunLimit(words, over: 1).Failure?.Reason, Does.Contain(words));
    }

    [TestCase("Clusters")]
    [TestCase("Rules")]
    public void Each_check_in_the_source_has_a_case(string folder)
    {
        var runs = WrongCases.Select(RunWrong).Concat(LimitCases.Select(words => RunLimit(words, over: 1)));
        string[] messages = [.. runs.Select(run => run.Failure?.Reason ?? "")];

        string[] names = ["Unsafe", "Wrong", "Broken", "FailureException"];
        Assert.That(FailureSites.Unreached($"Labs.Testing/{folder}", names, messages), Is.Empty);
    }

    private static RunResult RunWrong(string words) => SmallCluster.Run(1, async cluster =>
    {
        var client = new Client(cluster, new VersionedHistory(cluster.World, AnyRule.For) { ChecksClerks = true });
        if (WrongHistories.TryGetValue(words, out var record))
            record(client);
        else
            await WrongAnswers[words](client);
    });

    private static RunResult RunLimit(string words, int over) => SmallCluster.Run(1, cluster => Limits[words](cluster, over));

    private static TimeSpan Due(int over) => (999 + (2 * over)).Milliseconds();

    private static Func<SmallCluster, int, Task> Now(Action<World, int> check) => (cluster, over) =>
    {
        check(cluster.World, over);
        return Task.CompletedTask;
    };

    /// <summary>A client that records the answers that a test dictates. If it is asked itself, it always has the same ones.</summary>
    private sealed class Client(SmallCluster cluster, VersionedHistory history) : VersionedClient<string, OperationResult>(
        cluster.Client.Node, cluster, history, new(value => (true, value, 1), result => result))
    {
        private readonly SmallCluster _cluster = cluster;

        public VersionedHistory History { get; } = history;

        public ClientHistory Plain { get; } = new(cluster.World, model: null, AnyRule.For);

        public override Task<string> GetAsync(string key) => Task.FromResult("a");

        public override Task<OperationResult> PutAsync(string key, string value, long version) => Task.FromResult(Maybe);

        public KvClient WithoutVersions()
        {
            var clerk = new KvClerk(GetAsync, (_, _) => Task.CompletedTask, (_, _) => Task.CompletedTask);
            return new KvClient(Node.World.AddClients("clerk", 1, (_, _) => clerk)[0], _cluster, Plain, []);
        }

        public void Get(string? value, long version, bool isFound = true) =>
            History.EndGet(History.BeginGet(this, "k"), isFound, value, version, $"({value}, {version})");

        public Client Put(string value, long version, OperationResult result, Action? meanwhile = null)
        {
            var put = History.BeginPut(this, "k", value, version);
            meanwhile?.Invoke();
            History.EndPut(put, result, $"{result}");
            return this;
        }

        /// <summary>Says how many requests the last operation took. The node's counters stay at zero, so they began below it.</summary>
        public Client Took(long sent, long delivered, long answered = 1)
        {
            var last = History.Operations[^1];
            History.ClerkChecker!.Check(Node, new(-sent, -delivered, -answered), last, last.Result);
            return this;
        }
    }
}
