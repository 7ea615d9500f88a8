namespace Labs.KvServerLab.Tests;

/// <summary>The search of parts A and B: clients get and put keys, several at a time.</summary>
internal sealed class ClerkSearch : ClientSearch
{
    // These keep the history small enough for the check at the end.
    private const int OperationsMax = 40;
    private const int OverlappingMax = 4;

    private readonly VersionedSteps<GetReply, PutResult> _clerks;
    private readonly List<(SimulatedNode Client, TaskCompletionSource Excused)> _underWay = [];
    private readonly HashSet<SimulatedNode> _slow = [];
    private IReadOnlyList<KvClient> _active = [];

    public ClerkSearch(KvCluster cluster, bool isReliable)
        : base(cluster, isReliable)
    {
        _clerks = new(
            Steps, Faults, Dice, cluster.History, cluster.Clients, (client, run) => Begin(client, () => WatchAsync(client.Node, run)));
        Faults.Changed += (harm, node, begins) =>
            Excuse(client => begins && (harm == Harm.Cut || node == cluster.Server || node == client));
        DefineStarts(cluster.Clients[0], cluster.Clients[1]);
        NameSituations();
    }

    protected override IReadOnlyList<int> Scales => IsReliable ? [20, 500] : [100, 100, 100, 1000, 1000, 1000, 8000, 8000, 40_000];

    protected override void DrawStyle()
    {
        base.DrawStyle();
        _clerks.DrawStyle();
        _active = Dice.SomeOf(Cluster.Clients);
        if (!IsReliable && Dice.Chance(1))
            DrawOutage();
    }

    protected override void DrawWork(KvClient? client, bool isAtPoint)
    {
        client ??= Dice.Pick(_active);
        if (IsReady(client) && _clerks.Drawn < OperationsMax
            && _underWay.Count(operation => operation.Client == client.Node) < OverlappingMax)
            _clerks.Draw(client);
    }

    protected override void SlowDown(KvClient client, TimeSpan time)
    {
        base.SlowDown(client, time);
        _slow.Add(client.Node);
        Excuse(node => node == client.Node);
    }

    protected override async Task FinishAsync()
    {
        Repair();
        Cluster.Profile = Cluster.Reliable;
        // A slow link is not a fault, so it stays slow.
        await (_slow.Count == 0 ? Cluster.FinishAsync(Begun) : Cluster.WithinAsync(
            Limits.AfterFaults + Limits.SlowOperation,
            "the pending operations on slow links",
            "after the end of all faults",
            Begun,
            Handout.See("no-answer")));
        Cluster.EndFaults();
        await StaysQuietAsync();
        Cluster.Patience = Limits.Operation;
        await _clerks.ReadAllAsync(Cluster.Clients[^1]);
        Cluster.CheckHistory();
    }

    private void Excuse(Func<SimulatedNode, bool> isHit) =>
        _underWay.FindAll(operation => isHit(operation.Client)).ForEach(operation => operation.Excused.TrySetResult());

    // An operation that meets no fault must be fast, even if earlier operations of its clerk still wait.
    private async Task WatchAsync(SimulatedNode client, Func<Task> run)
    {
        var operation = (Client: client, Excused: new TaskCompletionSource());
        bool isCalm = !client.IsPaused && !Cluster.Server.IsPaused && Cluster.Network.IsConnected(client, Cluster.Server);
        _underWay.Add(operation);
        var done = run();
        if (isCalm)
        {
            await Cluster.WithinAsync(
                _slow.Contains(client) ? Limits.SlowOperation : Limits.Operation,
                _slow.Contains(client) ? "an operation on a slow link" : "an operation that meets no fault",
                $"{Cluster.History.Operations[^1]}",
                Task.WhenAny(done, operation.Excused.Task),
                Handout.See("no-answer"));
        }

        await Task.WhenAny(done);
        _underWay.Remove(operation);
        await done;
    }

    private void DefineStarts(KvClient one, KvClient other)
    {
        DefineStart("two clients put equal values in one key, and get it", () =>
        {
            _clerks.Put(one, "k", "x");
            _clerks.Put(other, "k", "x");
            _clerks.Get(one, "k");
            Time.Wait(200.Milliseconds());
            _clerks.Put(other, "k", "");
            _clerks.Get(other, "k");
            Time.Wait(2.Seconds());
        });
        DefineStart("one client puts and gets two keys, and doesn't wait for its answers", () =>
        {
            _clerks.Put(one, "a", "1");
            _clerks.Get(one, "a");
            _clerks.Put(one, "b", "2");
            _clerks.Put(one, "a", "3");
            _clerks.Get(one, "a");
            Time.Wait(2.Seconds());
        });
    }

    private void NameSituations()
    {
        Sometimes(
            "one clerk has three operations under way",
            _ => _underWay.CountBy(operation => operation.Client).Any(count => count.Value >= 3));
        Sometimes("two clients put the same value with the same version at the same time", _ => Puts().Where(put => put.Returned is null)
            .GroupBy(put => (put.Key, put.Value, put.Version)).Any(equal => equal.DistinctBy(put => put.Client).Count() > 1));
        Sometimes("a put is refused", _ => Puts().Any(put => put is { Returned: not null, Result: OperationResult.Version }));
        if (IsReliable)
            return;
        Sometimes("a put returns Maybe", _ => Puts().Any(put => put is { Returned: not null, Result: OperationResult.Maybe }));
        Sometimes("a client crashes during a put", _ => Puts().Any(put => put is { Returned: null, Client.IsUp: false }));
        Sometimes(
            "a request is still late when its call has ended",
            _ => Messages.Held.Any(message => message is { IsReply: false, IsAwaited: false }));

        IEnumerable<ClientOperation> Puts() => Cluster.History.Operations.Where(operation => operation.Kind == OperationKind.Put);
    }
}
