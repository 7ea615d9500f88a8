using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing.Tests.Searching;

/// <summary>A search of a counter, which counts a request again if it arrives twice. An idle client pings it every 100 ms.</summary>
internal sealed class CounterSearch : PlanSearch
{
    private static readonly Subject Toy = Submissions.Load(Submissions.Toy());

    private readonly SimulatedNode _server;
    private readonly SimulatedNode _client;
    private readonly Action _add;
    private readonly bool _checksCount;
    private int _added;

    private CounterSearch(Empty cluster, Harm harms, bool areClocksStopped, bool checksCount, bool isWide)
        : base(cluster)
    {
        _checksCount = checksCount;
        _server = World.AddGroup("server", 1, (node, _) => Serve(node))[0];
        _client = World.AddClients("client", 1, (node, _) => Ping(node))[0];
        Faults.Allow(harms, World.Nodes);
        if (areClocksStopped)
            StopClocks();
        _add = Steps.Define("add", () => Messages.Exchange(World.Nodes, () => World.Tester.Start(AddAsync)));
        Steps.Define(
            "time out {}", StepWord.OneOf(World.Nodes), node => Messages.Exchange(World.Nodes, () => Time.TimeOut(node, 1.Seconds())));
        DefineStart("one addition", _add);
        Sometimes("the server is down", _ => !_server.IsUp);
        Sometimes("pigs fly", _ => false);
        if (isWide)
            Widen(cluster);
    }

    /// <summary>Runs a plan, or draws one if there are no keys.</summary>
    public static RunResult Run(
        Schedule? schedule,
        ulong seed = 1,
        Harm harms = Harm.All,
        bool areClocksStopped = false,
        bool checksCount = false,
        bool isWide = false,
        bool isTraced = true)
    {
        bool keepsTrace = isTraced && schedule is not null;
        var world = new World(new WorldOptions { Seed = seed, Schedule = schedule, KeepTrace = keepsTrace, Explains = true });
        var trial = new Trial(world, Toy, 1);
        return world.Run(() => new CounterSearch(new Empty(trial), harms, areClocksStopped, checksCount, isWide).RunAsync());
    }

    public static Schedule Plan(params string[] steps) => new([.. steps.Select((text, i) => new PlanStep(i + 1, text).Key)]);

    protected override void Draw()
    {
        RandomFaults.DrawStyle();
        for (int left = 30; left > 0; left--)
            Dice.OneOf(_add, _add, () => RandomFaults.HarmNode(), () => Time.Wait(Dice.Between(TimeSpan.Zero, 300.Milliseconds())))();
    }

    protected override async Task FinishAsync()
    {
        Repair();
        await World.Tester.Delay(10.Milliseconds());
        int count = _server.Inspect((INode node) => node.Persister.Load<Count>()?.Value ?? 0);
        World.Tell($"the count is {count}");
        Expect.Safety(!_checksCount || count <= _added, $"the count is {count} after {_added} additions");
    }

    private static INode Serve(INode node)
    {
        node.Handle((Knock _) => new Count(0));
        node.Handle((Add _) =>
        {
            var count = new Count((node.Persister.Load<Count>()?.Value ?? 0) + 1);
            node.Persister.Save(count);
            return count;
        });
        return node;
    }

    private static INode Ping(INode node)
    {
        node.Start(async () =>
        {
            while (true)
            {
                await node.Delay(100.Milliseconds());
                node.Start(() => node.Connect("server/0").CallAsync(new Knock()));
            }
        });
        return node;
    }

    private void Widen(Cluster cluster)
    {
        Steps.Define("say {} and {}", StepWord.Text, StepWord.Text, (one, other) => World.Tell($"{one} {other}"));
        Steps.Define("tell the grace", () => World.Tell($"the grace is {cluster.Grace.TotalSeconds} s"));
        Steps.Define(
            "look in vain", () => World.Tester.Start(() => cluster.UntilAsync(1.Seconds(), "a miracle", "all", () => false, "")));
        Endings.Quiet(20, () => AddAfterAsync("quiet"));
        Endings.WithoutMinority(20, [_server], away => away.Count == 1, _ => AddAfterAsync("without"));
        Endings.OverBadLinks(20, [_server], 1.Seconds(), async _ =>
        {
            var start = World.Now;
            await AddAsync();
            World.Tell($"it took {(int)(World.Now - start).TotalSeconds} s");
        });
        Endings.HealthyAgain(50, () => AddAfterAsync("healthy"));
        Scale.Allow(Dimensions.All, percent: 70);

        Task AddAfterAsync(string word)
        {
            World.Tell(word);
            return AddAsync();
        }
    }

    private async Task AddAsync()
    {
        int number = ++_added;
        try
        {
            await _client.InvokeAsync(async (INode node) =>
            {
                var reply = await node.Connect("server/0").CallAsync(new Add(number));
                node.Log($"told {reply?.Value.ToString() ?? "nothing"}");
            });
        }
        catch (NodeDownException)
        {
            World.Tell("the client is down");
        }
    }

    public sealed record Add(int Number) : IRequest<Count>;

    public sealed record Knock : IRequest<Count>;

    public sealed record Count(int Value);

    private sealed class Empty(Trial trial) : Cluster(trial);
}
