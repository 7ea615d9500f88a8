namespace Labs.KvServerLab.Tests;

/// <summary>The search of parts A and B: clients get and put keys, several at a time.</summary>
internal sealed class ClerkSearch : ClientSearch
{
    // Timers that each put leaves behind must outnumber those of the plan.
    private const int PutsBeforeIdle = 100;
    private const int LossyOperations = 10;

    // A clerk that limits its open calls needs several round trips for this many.
    private const int CallsAtOnce = 300;

    private readonly VersionedSteps<GetReply, PutResult> _clerks;
    private readonly List<(SimulatedNode Client, TaskCompletionSource Excused)> _underWay = [];
    private readonly Action<KvClient>? _checkResends;
    private IReadOnlyList<KvClient> _active = [];
    private KvClient? _resender;

    public ClerkSearch(KvCluster cluster, bool isReliable)
        : base(cluster, isReliable)
    {
        _clerks = new(
            Steps, Faults, Dice, cluster.History, cluster.Clients, (client, run) => Begin(client, () => WatchAsync(client.Node, run)));
        Faults.Changed += (harm, node, begins) =>
            Excuse(client => begins && (harm == Harm.Cut || node == cluster.Server || node == client));
        DefineStarts(cluster.Clients[0], cluster.Clients[1]);
        NameSituations();
        if (!isReliable)
        {
            _checkResends = Steps.Passive.Define(
                "after the repair, {} loses some messages, and then all", StepWord.OneOf(cluster.Clients), client => _resender = client);
        }

        // The usual end is the quiet one: the pending operations must return, and the clients fall silent, before it begins any more.
        DefineEndings(isReliable ? Dimensions.All & ~Dimensions.Losses : Dimensions.All, Odds.LargeClerkTrial);
    }

    protected override IReadOnlyList<int> Timeouts => IsReliable ? Odds.ReliableTimeouts : Odds.ClerkTimeouts;

    // Only a put that succeeds fills the table, or leaves a key that can expire.
    protected override void DrawLargeStart()
    {
        if (Scale.Drawn is not (Dimensions.Repetitions or Dimensions.Durations) || !Dice.Chance(Odds.LargeStart))
            return;
        _clerks.Put(Dice.Pick(Cluster.Clients), "k", "first");
        Scale.DrawNow();
    }

    protected override void DrawStyle()
    {
        base.DrawStyle();
        _clerks.DrawStyle();
        _active = Dice.SomeOf(Cluster.Clients);
        if (!IsReliable && _resender is null && Dice.Chance(Odds.ResendLimits))
            _checkResends!(Dice.Pick(Cluster.Clients));
    }

    protected override void DrawWork(bool isAtPoint)
    {
        var client = Dice.Pick(_active);
        if (IsReady(client) && _clerks.Drawn < Odds.OperationsMax
            && _underWay.Count(operation => operation.Client == client.Node) < Odds.OverlappingMax)
            _clerks.Draw(client);
    }

    protected override void SlowDown(KvClient client, TimeSpan time)
    {
        base.SlowDown(client, time);
        Excuse(node => node == client.Node);
    }

    protected override async Task FinishAsync()
    {
        Repair();
        Cluster.Profile = Cluster.Reliable;
        // A slow link is not a fault, so it stays slow.
        await (!HasSlowLinks ? Cluster.FinishAsync(Begun) : Cluster.WithinAsync(
            Rules.AfterFaults.Plus(Rules.SlowOperation.Limit),
            "the pending operations on slow links",
            "after the end of all faults",
            Begun));
        Cluster.EndFaults();
        await StaysQuietAsync();
        Cluster.PatienceRule = Rules.Operation;
        await _clerks.ReadAllAsync(Cluster.Clients[^1]);
        if (_resender is not null)
            await CheckResendsAsync(_resender);
        Cluster.CheckHistory();
    }

    protected override async Task WorkAsync(KvClient client, bool hasBadLink)
    {
        Excuse(node => hasBadLink && node == client.Node);
        var rule = hasBadLink ? Rules.BadLinks : Rules.Operation;
        string what = hasBadLink ? "an operation on a bad link" : "an operation while another client is away";
        string key = $"key of {client}";
        await Cluster.WithinAsync(rule, what, $"{client} puts \"{key}\"", client.PutAsync(key, "value", 0));
        await Cluster.WithinAsync(rule, what, $"{client} gets \"{key}\"", client.GetAsync(key));
    }

    protected override async Task CheckBudgetsAsync()
    {
        var (clients, network, value) = (Cluster.Clients, Cluster.Network, new string('v', 1000));
        string[] keys = [.. clients.Select(client => $"h{client.Id}").Append("second clerk").Select(Unused)];
        var (calls, bytes) = (network.Calls, network.Bytes);
        foreach (var client in clients)
        {
            await client.PutsAsync(keys[client.Id], value, 0, PutResult.Ok);
            await client.PutsAsync(keys[client.Id], value, 0, PutResult.VersionMismatch);
        }

        Rules.PutBytes.Times(2 * clients.Count).Check(World, network.Bytes - bytes, "bytes for six puts of 1,000 bytes, three refused");
        foreach (var client in clients)
            await client.GetsAsync(keys[client.Id], value, 1);
        await Cluster.PassAsync(15.Seconds());
        Rules.OneRequest.Times(3 * clients.Count).Check(World, network.Calls - calls, "requests for nine operations without faults");
        await clients[0].PutByNewClerkAsync(keys[^1], "value", 0);
        await clients[0].GetsAsync(keys[^1], "value", 1);
        if (IsReliable)
        {
            await CheckCallsAtOnceAsync(clients[0]);
            return;
        }

        long idle = await Cluster.CountIdleTurnsAsync();
        for (int version = 1; version <= PutsBeforeIdle; version++)
            await clients[0].PutsAsync(keys[0], $"{version}", version, PutResult.Ok);
        await Cluster.StaysIdleAsync(idle);
    }

    // A plan can use any key.
    private string Unused(string key) => Cluster.History.Keys.Contains(key) ? Unused($"{key}'") : key;

    private async Task CheckCallsAtOnceAsync(KvClient client)
    {
        client.SlowDown(SlowMessage, SlowMessage);
        Cluster.PatienceRule = Rules.SlowOperation;
        await Task.WhenAll(Enumerable.Range(0, CallsAtOnce).Select(number => client.GetAsync($"at once {number}")));
    }

    private async Task CheckResendsAsync(KvClient client)
    {
        Cluster.BecomeUnreliable();
        for (int version = 0; version < LossyOperations; version++)
            await client.PutAsync("resent", $"{version}", version);

        (Cluster.Profile, Cluster.PatienceRule) = (Networks.Prompt, null);
        Cluster.Network.Isolate(client.Node);
        long calls = client.Node.Calls;
        Task[] operations = [client.GetAsync("resent"), client.PutAsync("resent", "last", LossyOperations)];
        await Cluster.PassAsync(10.Seconds());
        Rules.RequestsWhileCutOff.Check(World, client.Node.Calls - calls, "requests in 10 s for two unanswered operations");
        Cluster.EndFaults();
        await Cluster.FinishAsync(operations);
        await StaysQuietAsync();
        Cluster.PatienceRule = Rules.Operation;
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
                IsSlow(client) ? Rules.SlowOperation : Rules.Operation,
                IsSlow(client) ? "an operation on a slow link" : "an operation without faults",
                $"{Cluster.History.Operations[^1]}",
                Task.WhenAny(done, operation.Excused.Task));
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
