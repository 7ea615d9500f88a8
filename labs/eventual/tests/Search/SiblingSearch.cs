namespace Labs.EventualLab.Tests;

/// <summary>The randomized test of part D: clients read a key on one server and write it on another during faults, to check that each write
/// replaces exactly what its client has read.</summary>
/// <remarks>
/// <para>For example, client 0 writes "v1" and client 1 writes "v2". Client 2 reads a server that has only "v1", and writes "v3". In the
/// end, every server must hold "v2" and "v3" side by side, as <i>siblings</i>. A client is not a node here, but only a number under which
/// its last read of each key is remembered.</para>
/// <para>The base class generates the faults, and calls the <c>Draw</c> methods below to choose the operations in between.
/// <see cref="FinishAsync"/> then has <see cref="SiblingCluster"/> check the result.</para>
/// <para>Each read or write is a <i>step</i>: a delegate from <c>Steps.Define</c>, which records a line of text and then acts. A replay
/// runs these lines without the <c>Draw</c> methods. So only steps may change the servers or the remembered reads, and the text of a step
/// must never change. <c>SavedPlanTests</c> replays recordings of earlier releases.</para>
/// </remarks>
internal sealed class SiblingSearch : ReplicaSearch
{
    private const int Clients = 3;
    private const int WritePercent = 80;

    // The chance of DrawCrossing, and the chance that each of its first two writes uses their common value.
    private const int CrossingPercent = 5;
    private const int EqualCrossingPercent = 80;

    private readonly SiblingCluster _cluster;
    private readonly Action<int, string, SiblingServer> _readStep;
    private readonly Action<int, string, string, SiblingServer> _writeStep;
    private readonly Dictionary<(int Client, string Key), SeenValues> _lastReads = [];
    private int _readFirstPercent;

    public SiblingSearch(SiblingCluster cluster)
        : base(cluster, cluster.Servers)
    {
        _cluster = cluster;
        var (clients, servers, text) = (StepWord.Number(0, Clients - 1), StepWord.OneOf(cluster.Servers), StepWord.Text);
        // Operate starts an operation in the background, unless the server is down, paused or busy. ReadAsync gives null if the server
        // crashes, and the client then keeps its previous read.
        _readStep = Steps.Define("client {} reads {} on {}", clients, text, servers, (client, key, server) =>
            Operate(server, async () => _lastReads[(client, key)] = await cluster.ReadAsync(server, key) ?? Seen(client, key)));
        _writeStep = Steps.Define("client {} writes {} in {} on {}", clients, text, text, servers, (client, value, key, server) =>
            Operate(server, () => cluster.WriteAsync(server, key, value, Seen(client, key))));
        // A coverage goal: a situation that some trials should reach. Most trials use the key "k".
        Sometimes("a server has three siblings", _ => cluster.Servers.Any(server => server.ValuesOf("k").Count >= 3));
        // The writes in FinishAsync could get a stuck exchange going again, and so hide a bug. So 30 % of the trials run this check first,
        // after the faults have ended: finish the reads and writes under way (Operations), and demand agreement without a new write.
        Endings.Quiet(percent: 30, async () =>
        {
            await Operations;
            await cluster.AgreeAsync();
        });
        // Some trials are stress tests, but none repeats steps: the check of siblings takes cubic time in the number of equal writes.
        // This call must come last, because it defines steps that depend on the setup so far, such as which nodes exist.
        Scale.Allow(Dimensions.All & ~Dimensions.Repetitions, ReplicaOdds.LargeTrialPercent);
    }

    // Runs once per trial. In some trials, clients mostly read just before they write. In others, they mostly read after a write, so that
    // their next write is based on an old read.
    protected override void DrawStyle() => _readFirstPercent = Dice.OneOf(0, 10, 55, 80);

    // The step that the base class repeats to build up a backlog while a server is cut off. Client 0 does the writing.
    protected override void DrawRepeatableWrite(SimulatedNode server) => _writeStep(0, DrawValue(), DrawKey(), _cluster.Servers[server.Id]);

    protected override void DrawOperation()
    {
        var (client, key, server) = (Dice.Between(0, Clients - 1), DrawKey(), Dice.Pick(_cluster.Servers));
        if (Dice.Chance(CrossingPercent))
            DrawCrossing(key, [server, Dice.Pick(_cluster.Servers)]);
        if (Dice.Chance(_readFirstPercent))
            _readStep(client, key, Dice.Pick(_cluster.Servers));
        if (Dice.Chance(WritePercent))
            _writeStep(client, DrawValue(), key, server);
        // Read afterwards so often that, on average, there are as many reads as writes. A chance of 0 or less means never.
        if (Dice.Chance(WritePercent - _readFirstPercent))
            _readStep(client, key, server);
    }

    // Runs after the last step: ends all faults, waits for the operations under way, and demands the right siblings on all servers.
    protected override async Task FinishAsync()
    {
        Repair();
        await Operations;
        // These writes replace nothing, so each of them must reach all servers as a new sibling.
        foreach (var server in _cluster.Servers)
            await _cluster.WriteAsync(server, "k", $"last on {server}", SeenValues.None);
        await _cluster.AgreeAsync();
    }

    // Each of two clients writes and reads on its own server, often with the same value. Then each client replaces what it has read, by a
    // write on the other's server. This catches a merge that mistakes two writes with equal values for one.
    private void DrawCrossing(string key, SiblingServer[] servers)
    {
        string value = DrawValue();
        for (int client = 0; client < 2; client++)
        {
            _writeStep(client, Dice.Chance(EqualCrossingPercent) ? value : DrawValue(), key, servers[client]);
            _readStep(client, key, servers[client]);
        }

        for (int client = 0; client < 2; client++)
            _writeStep(client, DrawValue(), key, servers[1 - client]);
    }

    // The client's last read of the key, which its next write replaces.
    private SeenValues Seen(int client, string key) => _lastReads.GetValueOrDefault((client, key), SeenValues.None);
}
