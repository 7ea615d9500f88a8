namespace Labs.EventualLab.Tests;

/// <summary>The randomized test of part A: adds elements to the replicated set and changes the replicated total during faults, to find
/// changes that a merge loses or counts twice.</summary>
/// <remarks><see cref="ReplicaSearch"/> mixes the operations with faults. This class defines the operations as steps, chooses
/// (<i>draws</i>) among them, and finally demands that all servers agree. Saved plans refer to steps by their text, so keep each step, even
/// one that is never drawn.</remarks>
internal sealed class MergeSearch : ReplicaSearch
{
    private const int NumbersPerStepMax = 300;
    private const int AddPercent = 50;

    private readonly EventualCluster _cluster;
    private readonly Action<Server, string> _addStep;
    private readonly Action<Server, int> _countStep;

    // The server without which the others must agree first. It is null unless a saved plan names one.
    private Server? _absentServer;

    public MergeSearch(EventualCluster cluster)
        : base(cluster, cluster.Servers)
    {
        _cluster = cluster;
        var servers = StepWord.OneOf(cluster.Servers);
        _addStep = Steps.Define("{} adds {}", servers, StepWord.Text, (server, element) =>
            Operate(server, () => AddAsync(server, element)));
        // Only for saved plans. The search itself creates a large set by repeating an ordinary addition.
        Steps.Define("{} adds the numbers up to {}", servers, StepWord.Number(1, NumbersPerStepMax), (server, last) =>
            Operate(server, async () =>
            {
                for (int number = 1; number <= last; number++)
                    await cluster.AddAsync(server, $"{number}");
            }));
        _countStep = Steps.Define("{} counts {}", servers, StepWord.Number(-int.MaxValue, int.MaxValue), (server, change) =>
            Operate(server, () => cluster.CountAsync(server, change)));
        // Only for saved plans. The search itself covers this case with one of the StoreEndings.
        Steps.Passive.Define("after the repair, the others must first agree without {}", servers, server => _absentServer = server);
        // A small, fixed situation, in which the exhaustive search tries faults systematically.
        DefineStart("two servers change the total, and exchange their changes", () =>
        {
            _countStep(cluster.Servers[0], 5);
            _countStep(cluster.Servers[^1], -3);
            Time.Wait(300.Milliseconds());
            _countStep(cluster.Servers[0], -4);
            Time.Wait(300.Milliseconds());
        });
        new StoreEndings(cluster, () => Operations, hasPuts: false).Define(Endings);
        Scale.Allow(Dimensions.All, ReplicaOdds.LargePercent);
    }

    protected override int CrowdPercent => ReplicaOdds.CrowdOfElementsPercent;

    protected override void DrawWrite(SimulatedNode server) => _addStep(_cluster.Servers[server.Id], DrawValue());

    protected override void DrawGrowth(SimulatedNode server) => DrawWrite(server);

    protected override void DrawOperation()
    {
        var server = Dice.Pick(_cluster.Servers);
        if (Dice.Chance(AddPercent))
            _addStep(server, DrawValue());
        else
            _countStep(server, DrawChange());
    }

    protected override async Task FinishAsync()
    {
        Repair();
        await Operations;
        if (_absentServer is not null)
            await AgreeWithoutAsync(_absentServer);
        // A faulty server may reuse a sequence number after a crash, so that the others take its next change for one that they already
        // have. One last change of each kind on each server exposes this.
        foreach (var server in _cluster.Servers)
        {
            await AddAsync(server, $"last of {server}");
            await _cluster.CountAsync(server, 10_000L << server.Id);
        }

        await _cluster.AgreeOnSetAsync();
        await _cluster.AgreeOnTotalAsync();
    }

    // Small changes often repeat or cancel out, and the extremes overflow a total that has only 32 bits.
    private int DrawChange() =>
        Dice.OneOf(1, -1, 0, Dice.Between(-1000, 1000), Dice.Between(-1000, 1000), Dice.OneOf(int.MaxValue, -int.MaxValue));

    // Cuts one server off, and demands that new elements still spread among the others.
    private async Task AgreeWithoutAsync(Server absent)
    {
        var connected = _cluster.Except(absent);
        _cluster.Isolate(absent);
        await _cluster.PassAsync(Limits.Link);
        foreach (var server in connected)
            await AddAsync(server, $"of {server} without {absent}");
        await _cluster.UntilAsync(
            Rules.SameSet,
            "the connected servers to have each other's elements",
            $"{absent} is cut off",
            () => _cluster.AllHave(
                connected, server => connected.All(other => server.Elements?.Contains($"of {other} without {absent}") == true), "set"));
        _cluster.EndFaults();
    }

    // Adds an element, and checks that the server shows it immediately, unless the server has crashed meanwhile.
    private async Task AddAsync(Server server, string element)
    {
        int incarnationBefore = server.Node.Incarnation;
        await _cluster.AddAsync(server, element);
        Rules.Alone.Check(
            server.Node.Incarnation != incarnationBefore || server.Elements?.Contains(element) != false,
            $"{server} has added \"{element}\", but doesn't have it");
    }
}
