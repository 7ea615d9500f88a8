using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Searching;

/// <summary>Checks the faults that a search aims at chunks, on a client that sends numbered chunks once each.</summary>
public sealed class TransferFaultTests
{
    private const int Chunks = 6;
    private static readonly Subject Toy = Submissions.Load(Submissions.Toy());

    [Test]
    public void Each_chunk_is_lost_in_some_trial()
    {
        var lost = Trials(Harm.Lose).SelectMany(trial => Enumerable.Range(0, Chunks).Except(trial.Received));
        Assert.That(lost.Distinct(), Is.EquivalentTo(Enumerable.Range(0, Chunks)));
    }

    [Test]
    public void An_earlier_chunk_can_arrive_again_between_two_later_ones() =>
        Assert.That(Trials(Harm.Duplicate).Select(trial => string.Concat(trial.Received)), Has.Some.Match("^0+1+0+2"));

    [Test]
    public void The_receiver_can_restart_during_the_transfer() =>
        Assert.That(Trials(Harm.Crash).Select(trial => trial.Starts), Has.Some.GreaterThan(1));

    [TestCase(Harm.None, 500, true)]
    [TestCase(Harm.Messages | Harm.Crash, 20, true)]
    [TestCase(Harm.Messages | Harm.Crash, 500, false)]
    public void Faults_need_a_fault_model_and_long_messages_and_a_search_that_asks(Harm harms, int letters, bool asksForFaults)
    {
        var trials = Trials(harms, letters, asksForFaults);
        Assert.That(trials.Select(trial => (string.Concat(trial.Received), trial.Starts)), Has.All.EqualTo(("012345", 1)));
    }

    private static List<TransferSearch> Trials(Harm harms, int letters = 500, bool asksForFaults = true)
    {
        List<TransferSearch> trials = [];
        for (ulong seed = 0; seed < 100; seed++)
        {
            var world = new World(new WorldOptions { Seed = seed });
            var trial = new Trial(world, Toy, 1);
            var result = world.Run(() =>
            {
                trials.Add(new TransferSearch(new Empty(trial), harms, letters, asksForFaults));
                return trials[^1].RunAsync();
            });
            Assert.That(result.Failure, Is.Null);
        }

        return trials;
    }

    public sealed record Chunk(int Number, string Text) : IRequest<CounterSearch.Count>;

    private sealed class Empty(Trial trial) : Cluster(trial);

    private sealed class Client(SimulatedNode node) : NodeHandle(node, node.Address);

    private sealed class TransferSearch : PlanSearch
    {
        private readonly Action _transfer;
        private readonly bool _asksForFaults;

        public TransferSearch(Cluster cluster, Harm harms, int letters, bool asksForFaults)
            : base(cluster)
        {
            World.AddGroup("server", 1, (node, _) => Serve(node));
            var client = new Client(World.AddClients("client", 1, (node, _) => node)[0]);
            Faults.Allow(harms, World.Nodes);
            string text = new('x', letters);
            _transfer = Steps.Define("send", () => Operate(client, () => client.Node.InvokeAsync((INode node) => SendAsync(node, text))));
            _asksForFaults = asksForFaults;
            Scale.Allow(Dimensions.All, percent: 0);
        }

        public List<int> Received { get; } = [];

        public int Starts { get; private set; }

        protected override void Draw()
        {
            RandomFaults.Left = 0;
            if (_asksForFaults)
                Scale.DrawTransferFaults();
            _transfer();
            Time.Wait(1.Seconds());
        }

        protected override Task FinishAsync()
        {
            Repair();
            return Operations;
        }

        private static async Task SendAsync(INode node, string text)
        {
            for (int number = 0; number < Chunks; number++)
                await node.Connect("server/0").CallAsync(new Chunk(number, text));
        }

        private INode Serve(INode node)
        {
            Starts++;
            node.Handle((Chunk chunk) =>
            {
                Received.Add(chunk.Number);
                return new CounterSearch.Count(Received.Count);
            });
            return node;
        }
    }
}
