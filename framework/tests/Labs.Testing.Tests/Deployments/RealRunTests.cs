using Labs.Checking;
using Labs.Framework;
using NUnit.Framework;

namespace Labs.Testing.Tests.Deployments;

/// <summary>Tests a scenario that controls real processes, which are replaced by a record of its actions.</summary>
public sealed class RealRunTests
{
    private readonly Suite _suite = Submissions.LoadSuite(
        """
        using System.Threading.Tasks;
        using Labs.Checking;
        using Labs.Framework;
        using Labs.Testing;

        public interface IStore
        {
            Task<string> GetAsync(string key);
        }

        public sealed class Store(RealRun run) : IStore
        {
            public async Task<string> GetAsync(string key) => (await run.AskAsync(new Operation(0, OperationKind.Get, key, 0, null))).Value;
        }

        public sealed class StoreCluster : Cluster
        {
            public StoreCluster(Trial trial) : base(trial)
            {
                World.AddGroup("server", trial.Servers, (_, _) => new object());
                World.AddGroup("client", 1, (node, _) => Subject.Create<IStore>(node));
            }
        }

        public sealed class StoreScenarios
        {
            [Scenario(Part = "A")]
            public async Task A_key_outlives_faults(StoreCluster cluster)
            {
                var nodes = cluster.World.Nodes;
                cluster.Network.Partition([nodes[0]], [nodes[1], nodes[2]]);
                nodes[1].Crash();
                await cluster.PassAsync(5.Milliseconds());
                nodes[1].Start();
                nodes[2].Pause();
                await cluster.PassAsync(5.Milliseconds());
                nodes[0].Crash();
                nodes[0].Start();
                cluster.EndFaults();
                await cluster.PassAsync(5.Milliseconds());
                var answer = await nodes[3].InvokeAsync((IStore store) => store.GetAsync("k"));
                Expect.Safety(answer == "right", $"the answer was {answer}");
            }

            [Scenario(Part = "A")]
            public async Task A_wait_is_long(StoreCluster cluster)
            {
                await cluster.UntilAsync(1.Milliseconds(), "the end", "it", () => cluster.World.Now > 9.Milliseconds(), "the handout");
                Rule.AtLeast("work", "A", "At least {} operation returns.", 1).Check(cluster.World, 0, "operations");
            }
        }
        """,
        ["A_key_outlives_faults", "A_wait_is_long"]);

    [Test]
    public void A_fault_of_a_simulated_node_is_applied_to_the_real_server()
    {
        var servers = new RecordedServers("right");

        var result = Run(0, servers);

        Assert.That((result.Verdict, result.Run.Inconclusive), Is.EqualTo((Verdict.Passed, (string?)null)));
        Assert.That(servers.Orders, Is.EqualTo(new[]
        {
            "kill 1", "cut 0-1 0-2", "start 1", "pause 2", "kill 0", "start 0", "resume 2", "cut ", "get k",
        }));
    }

    [Test]
    public void A_wrong_answer_fails_the_run()
    {
        var result = Run(0, new RecordedServers("wrong"));

        Assert.That((result.Verdict, result.Run.Failure?.Reason), Is.EqualTo((Verdict.Failed, "the answer was wrong")));
    }

    [Test]
    public void A_slow_run_is_inconclusive()
    {
        var result = Run(1, new RecordedServers("right"));

        Assert.That((result.Verdict, result.Run.Failure), Is.EqualTo((Verdict.Inconclusive, (object?)null)));
        Assert.That(result.Run.Inconclusive, Does.Contain("operations"));
    }

    private TrialResult Run(int scenario, IRealServers servers) =>
        new RealRun(new StoreDeployment(), servers).Run(_suite.Scenarios[scenario], 1, CancellationToken.None);

    private sealed class StoreDeployment : Deployment
    {
        public override SequentialModel Model => SequentialModel.Kv;

        public override Func<ServerStatus> StartServer(Subject subject, INode node) => throw new NotSupportedException();

        public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers) =>
            throw new NotSupportedException();

        public override object CreateStandIn(Type contract, IReadOnlyList<object> arguments, RealRun run) =>
            Activator.CreateInstance(contract.Assembly.GetType("Store")!, run)!;
    }

    private sealed class RecordedServers(string answer) : IRealServers
    {
        public List<string> Orders { get; } = [];

        public string? Failure => null;

        public ServerStatus? StatusOf(int server) => null;

        public void Kill(params IReadOnlyList<int> servers) => Add("kill", servers);

        public void Start(params IReadOnlyList<int> servers) => Add("start", servers);

        public void Pause(params IReadOnlyList<int> servers) => Add("pause", servers);

        public void Unpause(params IReadOnlyList<int> servers) => Add("resume", servers);

        public void CutOnly(IReadOnlyCollection<(int One, int Other)> pairs) =>
            Orders.Add($"cut {string.Join(' ', pairs.Order().Select(pair => $"{pair.One}-{pair.Other}"))}");

        public Task<Operation> AskAsync(Operation operation)
        {
            Orders.Add($"get {operation.Key}");
            return Task.FromResult(operation with { Value = answer });
        }

        private void Add(string order, IReadOnlyList<int> servers) => Orders.Add($"{order} {string.Join(' ', servers)}");
    }
}
