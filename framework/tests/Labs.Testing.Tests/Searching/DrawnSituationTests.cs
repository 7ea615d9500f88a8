using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Searching;

/// <summary>Checks situations that any search can draw, on a server that counts its requests.</summary>
public sealed class DrawnSituationTests
{
    private static readonly Subject Toy = Submissions.Load(Submissions.Toy());

    [TestCase(Harm.Hold | Harm.Duplicate, ExpectedResult = 2)]
    [TestCase(Harm.Hold, ExpectedResult = 1)]
    [TestCase(Harm.Duplicate, ExpectedResult = 1)]
    public int A_caller_gets_the_reply_to_the_copy_if_the_model_allows_that(Harm harms) => Run(harms).Answers.Single();

    [TestCase(Harm.Jump, ExpectedResult = true)]
    [TestCase(Harm.Drift, ExpectedResult = false)]
    public bool All_clocks_go_back_in_some_trials_if_the_model_allows_that(Harm harms) =>
        Enumerable.Range(0, 40).Any(seed => Run(harms, (ulong)seed).HaveAllClocksGoneBack);

    [Test]
    public void A_fill_has_at_least_half_of_its_largest_size() =>
        Assert.That(Run(Harm.None, fill: 100).Answers, Has.Count.InRange(51, 101));

    [Test]
    public void A_trial_with_long_texts_is_not_filled() =>
        Assert.That(Run(Harm.None, fill: 100, large: Dimensions.Lengths).Answers, Has.Count.EqualTo(1));

    private static AskingSearch Run(Harm harms, ulong seed = 1, int fill = 0, Dimensions large = Dimensions.None)
    {
        var world = new World(new WorldOptions { Seed = seed });
        var trial = new Trial(world, Toy, 1);
        AskingSearch? search = null;
        var result = world.Run(() =>
        {
            search = new AskingSearch(new Empty(trial), harms, fill, large);
            return search.RunAsync();
        });
        Assert.That(result.Failure, Is.Null);
        return search!;
    }

    private sealed class Empty(Trial trial) : Cluster(trial);

    private sealed class Client(SimulatedNode node) : NodeHandle(node, node.Address);

    private sealed class AskingSearch : PlanSearch
    {
        private readonly Action _ask;
        private readonly int _fill;
        private List<DateTimeOffset> _timesAtStart = [];

        public AskingSearch(Cluster cluster, Harm harms, int fill, Dimensions large)
            : base(cluster)
        {
            _fill = fill;
            World.AddGroup("server", 1, (node, _) => Serve(node));
            var client = new Client(World.AddClients("client", 1, (node, _) => node)[0]);
            Faults.Allow(harms, World.Nodes);
            _ask = Steps.Define("ask", () => Operate(client, () => client.Node.InvokeAsync((INode node) => AskAsync(node))));
            Scale.Allow(large, percent: 100);
        }

        public List<int> Answers { get; } = [];

        public bool HaveAllClocksGoneBack { get; private set; }

        protected override void Draw()
        {
            _timesAtStart = TimesOfDay();
            _ask();
            if (_fill > 0)
                Scale.DrawFill(_fill);
            Time.Wait(1.Seconds());
        }

        protected override void DrawAt(SearchPoint point)
        {
            if (point.Message is { } message)
                RandomFaults.ReplyToCopy(message);
        }

        protected override Task FinishAsync()
        {
            Repair();
            HaveAllClocksGoneBack = TimesOfDay().Zip(_timesAtStart).All(times => times.First < times.Second);
            return Operations;
        }

        private static INode Serve(INode node)
        {
            int requests = 0;
            node.Handle((CounterSearch.Knock _) => new CounterSearch.Count(++requests));
            return node;
        }

        private async Task AskAsync(INode node)
        {
            var reply = await node.Connect("server/0").CallAsync(new CounterSearch.Knock());
            Answers.Add(reply!.Value);
        }

        private List<DateTimeOffset> TimesOfDay() => [.. World.Nodes.Select(one => one.Inspect((INode node) => node.Clock.GetUtcNow()))];
    }
}
