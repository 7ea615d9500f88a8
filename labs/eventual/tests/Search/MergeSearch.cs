namespace Labs.EventualLab.Tests;

/// <summary>The randomized test of part A: changes the replicated set and total during faults, to find changes that a merge loses or counts
/// twice.</summary>
/// <remarks>
/// <para>A trial might add "v1" on server 0, cut that server off, raise the total by 5 on server 1, and crash server 1. The base class
/// chooses the faults, and the <c>Draw</c> methods below choose the operations. <see cref="FinishAsync"/> then ends the faults, and demands
/// that every server has "v1" and has counted the 5 exactly once.</para>
/// <para>Each of these actions is a <i>step</i>: a delegate from <c>Steps.Define</c>, which records a line of text and then acts. The lines
/// form the trial's <i>plan</i>. A replay runs the plan without the <c>Draw</c> methods, so these must act only through steps.</para>
/// <para>Students save plans, so never reword or remove a step, even one that no <c>Draw</c> method calls. <c>SavedPlanTests</c> replays
/// plans of earlier releases.</para>
/// </remarks>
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
        // Operate starts an operation in the background, unless the server is down, paused or busy.
        _addStep = Steps.Define("{} adds {}", servers, StepWord.Text, (server, element) =>
            Operate(server, () => AddAsync(server, element)));
        // Only for saved plans. The search itself creates a large set by repeating an ordinary addition.
        Steps.Define("{} adds the numbers up to {}", servers, StepWord.Number(1, NumbersPerStepMax), (server, last) =>
            Operate(server, async () =>
            {
                for (int number = 1; number <= last; number++)
                    await cluster.AddAsync(server, $"{number}");
            }));
        // To "count" a number is to add it to the total, as IEventualServer.Count does.
        _countStep = Steps.Define("{} counts {}", servers, StepWord.Number(-int.MaxValue, int.MaxValue), (server, change) =>
            Operate(server, () => cluster.CountAsync(server, change)));
        // Only for saved plans. The search itself covers this case with one of the StoreEndings. Passive labels the step as a mere setting,
        // which calls no server.
        Steps.Passive.Define("after the repair, the others must first agree without {}", servers, server => _absentServer = server);
        // Random trials don't use this. Labs can also search exhaustively: it then replays this short script many times, and systematically
        // inserts faults at different moments.
        DefineStart("two servers change the total, and exchange their changes", () =>
        {
            _countStep(cluster.Servers[0], 5);
            _countStep(cluster.Servers[^1], -3);
            Time.Wait(300.Milliseconds());
            _countStep(cluster.Servers[0], -4);
            Time.Wait(300.Milliseconds());
        });
        // Some trials get extra final checks, such as agreement over bad links. They must make no puts, which belong to part B.
        new StoreEndings(cluster, () => Operations, hasPuts: false).Define(Endings);
        // Some trials are stress tests, with much data, many losses or a long duration. This call must come last, because it defines steps
        // that depend on the setup so far, such as which nodes exist.
        Scale.Allow(Dimensions.All, ReplicaOdds.LargeTrialPercent);
    }

    // The chance that hundreds of DrawRepeatableWrite steps pile up while a server is cut off.
    protected override int BacklogPercent => ReplicaOdds.SetBacklogPercent;

    protected override void DrawRepeatableWrite(SimulatedNode server) => _addStep(_cluster.Servers[server.Id], DrawValue());

    // Called when the base class wants this particular server to have a change that the others lack.
    protected override void DrawDivergingChange(SimulatedNode server) => DrawRepeatableWrite(server);

    protected override void DrawOperation()
    {
        var server = Dice.Pick(_cluster.Servers);
        if (Dice.Chance(AddPercent))
            _addStep(server, DrawValue());
        else
            _countStep(server, DrawChange());
    }

    // Runs after the plan: ends all faults, waits for the operations under way, and demands that all servers agree on the right data.
    protected override async Task FinishAsync()
    {
        Repair();
        await Operations;
        if (_absentServer is not null)
            await AgreeWithoutAsync(_absentServer);
        // A faulty server may reuse a sequence number after a crash, so that the others take its next change for one that they already
        // have. One last change of each kind on each server exposes this. The amounts differ, so the total shows which one is lost.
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
        await _cluster.PassAsync(Limits.Link); // The time in which connected servers must exchange their earlier changes.
        foreach (var server in connected)
            await AddAsync(server, $"of {server} without {absent}");
        // Fails the trial after the rule's time limit. AllHave is like All, but also tells the report which servers lag behind in "set".
        await _cluster.UntilAsync(
            Rules.SameSet,
            "the connected servers to have each other's elements",
            $"{absent} is cut off",
            () => _cluster.AllHave(
                connected, server => connected.All(other => server.Elements?.Contains($"of {other} without {absent}") == true), "set"));
        _cluster.EndFaults();
    }

    // Adds an element, and checks that the server shows it immediately.
    private async Task AddAsync(Server server, string element)
    {
        int incarnationBefore = server.Node.Incarnation;
        await _cluster.AddAsync(server, element);
        // A crash excuses the server: either it has restarted (a new incarnation), or it is still down. In the second case Contains gives
        // null, which "!= false" accepts.
        Rules.Alone.Check(
            server.Node.Incarnation != incarnationBefore || server.Elements?.Contains(element) != false,
            $"{server} has added \"{element}\", but doesn't have it");
    }
}
