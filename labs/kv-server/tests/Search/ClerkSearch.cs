namespace Labs.KvServerLab.Tests;

/// <summary>A randomized test of the key/value server and its client library: clients make overlapping gets and puts, and each must return
/// a correct result in time.</summary>
/// <remarks>
/// <para>The client library is the <i>clerk</i>. In part A (<c>IsReliable</c>), its messages can only be slow. In part B, they are also
/// lost or duplicated, and clients crash. The cluster's history checks the results, so this class mainly checks time and traffic.</para>
/// <para>An operation that meets no fault must be fast, even if earlier operations of its clerk are stuck. For example, a client begins a
/// put, whose reply is then held back. The put is now <i>excused</i>: it only has to return after all faults have ended. But a get that the
/// same client begins afterwards has the usual time limit, until a new fault excuses it too.</para>
/// <para><see cref="ClientSearch"/> chooses the faults, and calls this class in this order:</para>
/// <list type="number">
/// <item><see cref="DrawLargeOpening"/> may begin a stress test (a "large" trial).</item>
/// <item>In each of a few rounds, <see cref="DrawStyle"/> picks the mix of operations, and <see cref="DrawWork"/> begins them.</item>
/// <item>In some trials, <see cref="DemandProgressAsync"/> demands answers although one fault stays.</item>
/// <item><see cref="FinishAsync"/> ends all faults, and checks the history. Some trials then run <see cref="CheckBudgetsAsync"/>.</item>
/// </list>
/// <para>Each action is recorded as a <i>step</i>, so that a failure can be replayed from that list, the plan. A replay skips the
/// <c>Draw…</c> methods. So any state that the checks read must be set by a step, as <c>_resendCheckClient</c> is.</para>
/// </remarks>
internal sealed class ClerkSearch : ClientSearch
{
    // To find a timer that each put leaves running, CheckBudgetsAsync makes this many puts. They may at most triple the idle activity. If
    // 30 earlier puts have left 30 timers, there are then 130, over four times as many. So keep this above twice the number of earlier
    // puts, including those of the final checks. Large trials are exempt from the check.
    private const int PutsBeforeIdleCheck = 100;

    // The number of puts that CheckResendsAsync makes on a lossy network.
    private const int LossyPutCount = 10;

    // A clerk that limits its concurrent calls needs several round trips for this many, and so exceeds the time limit.
    private const int CallsAtOnce = 300;

    // Generates the random gets and puts as steps. It starts each one through the callback that the constructor gives it.
    private readonly VersionedSteps<GetReply, PutResult> _operationSteps;

    // The pending operations. Completing Excused lifts an operation's time limit.
    private readonly List<(SimulatedNode Client, TaskCompletionSource Excused)> _underWay = [];

    // The step that selects a client for CheckResendsAsync; null in part A.
    private readonly Action<KvClient>? _checkResendsStep;

    // The clients that begin operations in the current round.
    private IReadOnlyList<KvClient> _activeClients = [];

    // The client for CheckResendsAsync; null if the plan doesn't ask for that check.
    private KvClient? _resendCheckClient;

    public ClerkSearch(KvCluster cluster, bool isReliable)
        : base(cluster, isReliable)
    {
        // A get or put step calls the last argument, which runs the operation in the background and under its time limit.
        _operationSteps = new(
            Steps,
            Faults,
            Dice,
            cluster.History,
            cluster.Clients,
            (client, run) => Begin(client, () => RunWithTimeLimitAsync(client.Node, run)));
        // A new fault excuses the pending operations of its client. A cut link, or a fault of the server, excuses those of all clients.
        Faults.Changed += (harm, node, begins) =>
            LiftTimeLimits(client => begins && (harm == Harm.Cut || node == cluster.Server || node == client));
        DefineFixedSituations(cluster.Clients[0], cluster.Clients[1]);
        DefineCoverageGoals();
        if (!isReliable)
        {
            // Passive labels a step that calls no node. The label affects only how a run is presented.
            _checkResendsStep = Steps.Passive.Define(
                "after the repair, {} loses some messages, and then all",
                StepWord.OneOf(cluster.Clients),
                client => _resendCheckClient = client);
        }

        // Let some trials run the optional checks, and make some trials large. Part A loses no messages, so it has no long runs of losses.
        DefineEndings(isReliable ? Dimensions.All & ~Dimensions.Losses : Dimensions.All, Odds.LargeClerkTrialPercent);
    }

    // Each round picks one of these, in milliseconds, as the typical length of its faults and waits.
    protected override IReadOnlyList<int> TimeScaleMilliseconds => IsReliable
        ? Odds.ReliableScaleMilliseconds
        : Odds.ClerkScaleMilliseconds;

    // If this trial was chosen for many repetitions or a long wait, makes one put, which DrawNow then repeats or follows with that wait.
    // The put is one that succeeds, because only such a put fills the server's table, or leaves a key that could wrongly expire.
    protected override void DrawLargeOpening()
    {
        if (Scale.Drawn is not (Dimensions.Repetitions or Dimensions.Durations) || !Dice.Chance(Odds.LargeOpeningPercent))
            return;
        _operationSteps.Put(Dice.Pick(Cluster.Clients), "k", "first");
        Scale.DrawNow();
    }

    protected override void DrawStyle()
    {
        base.DrawStyle();
        _operationSteps.DrawStyle();
        _activeClients = Dice.SomeOf(Cluster.Clients);
        if (!IsReliable && _resendCheckClient is null && Dice.Chance(Odds.ResendCheckPercent))
            _checkResendsStep!(Dice.Pick(Cluster.Clients));
    }

    // Begins a random get or put, unless the client is down or paused, or a cap is reached. This works even in the middle of another step,
    // so isAtPoint doesn't matter.
    protected override void DrawWork(bool isAtPoint)
    {
        var client = Dice.Pick(_activeClients);
        if (IsReady(client) && _operationSteps.Drawn < Odds.OperationsMax
            && _underWay.Count(operation => operation.Client == client.Node) < Odds.PendingPerClientMax)
            _operationSteps.Draw(client);
    }

    // The action of the step that slows a client's link. Pending operations began under the old time limit, so they are excused.
    protected override void SlowDown(KvClient client, TimeSpan time)
    {
        base.SlowDown(client, time);
        LiftTimeLimits(node => node == client.Node);
    }

    protected override async Task FinishAsync()
    {
        // 1. End the injected faults, and restore the default network (Cluster.Reliable), which a step may have replaced.
        Repair();
        Cluster.Profile = Cluster.Reliable;
        // 2. Every operation begun so far must return. Slowed links are still slow at this stage, so they earn the operations extra time.
        //    Cluster.FinishAsync is only a wait, with the limit of Rules.AfterFaults.
        await (!HasSlowLinks ? Cluster.FinishAsync(AllWorkDone) : Cluster.WithinAsync(
            Rules.AfterFaults.Plus(Rules.SlowOperation.Limit),
            "the pending operations on slow links",
            "after the end of all faults",
            AllWorkDone));
        // 3. Make the slowed links fast too. The clients have no work left, so they must fall silent.
        Cluster.EndFaults();
        await CheckNoRequestsAsync();
        // 4. Read all keys, so that a lost put shows in the history. PatienceRule sets the time limit of each later operation.
        Cluster.PatienceRule = Rules.Operation;
        await _operationSteps.ReadAllAsync(Cluster.Clients[^1]);
        if (_resendCheckClient is not null)
            await CheckResendsAsync(_resendCheckClient);
        Cluster.CheckHistory();
    }

    // Demands progress of a client while its own link stays slow or lossy (hasBadLink), or while another client stays unavailable.
    protected override async Task DemandProgressAsync(KvClient client, bool hasBadLink)
    {
        LiftTimeLimits(node => hasBadLink && node == client.Node);
        var rule = hasBadLink ? Rules.BadLinks : Rules.Operation;
        string what = hasBadLink ? "an operation on a bad link" : "an operation while another client is away";
        string key = $"key of {client}";
        await Cluster.WithinAsync(rule, what, $"{client} puts \"{key}\"", client.PutAsync(key, "value", version: 0));
        await Cluster.WithinAsync(rule, what, $"{client} gets \"{key}\"", client.GetAsync(key));
    }

    // After all the faults, the clerks must be as frugal as at the start. PutsAsync and GetsAsync assert the stated result.
    protected override async Task CheckBudgetsAsync()
    {
        var (clients, network, value) = (Cluster.Clients, Cluster.Network, new string('v', 1000));
        // A fresh key for each client, indexed by its Id, and a last one for check 3.
        string[] keys = [.. clients.Select(client => $"h{client.Id}").Append("second clerk").Select(UnusedKey)];
        var (calls, bytes) = (network.Calls, network.Bytes);
        // 1. Bytes: each client makes one put that succeeds, and one that is refused.
        foreach (var client in clients)
        {
            await client.PutsAsync(keys[client.Id], value, version: 0, PutResult.Ok);
            await client.PutsAsync(keys[client.Id], value, version: 0, PutResult.VersionMismatch);
        }

        // The rules are stated per operation, so Times scales their limits. The messages assume three clients.
        Rules.PutBytes.Times(2 * clients.Count).Check(World, network.Bytes - bytes, "bytes for six puts of 1,000 bytes, three refused");
        // 2. Requests: those two puts and one get must take one request each.
        foreach (var client in clients)
            await client.GetsAsync(keys[client.Id], value, version: 1);
        // Wait before counting, to include requests from a resend timer that a clerk forgot to stop.
        await Cluster.PassAsync(15.Seconds());
        Rules.OneRequest.Times(3 * clients.Count).Check(World, network.Calls - calls, "requests for nine operations without faults");
        // 3. No private cache: the client's usual clerk must see what a second clerk on the same node has put.
        await clients[0].PutByNewClerkAsync(keys[^1], "value", version: 0);
        await clients[0].GetsAsync(keys[^1], "value", version: 1);
        // 4. In part A, concurrent calls must not queue. In part B, puts must leave no timers running.
        if (IsReliable)
        {
            await CheckCallsAtOnceAsync(clients[0]);
            return;
        }

        long idle = await Cluster.CountIdleTurnsAsync();
        for (int version = 1; version <= PutsBeforeIdleCheck; version++)
            await clients[0].PutsAsync(keys[0], $"{version}", version, PutResult.Ok);
        await Cluster.StaysIdleAsync(idle);
    }

    // A hand-written plan may have used any key, so append apostrophes until the key is new.
    private string UnusedKey(string key) => Cluster.History.Keys.Contains(key) ? UnusedKey($"{key}'") : key;

    private async Task CheckCallsAtOnceAsync(KvClient client)
    {
        client.SlowDown(MessageDelayMax, MessageDelayMax);
        Cluster.PatienceRule = Rules.SlowOperation;
        await Task.WhenAll(Enumerable.Range(0, CallsAtOnce).Select(number => client.GetAsync($"at once {number}")));
    }

    // Checks that the clerk's pauses between resends are neither too long nor too short:
    // - On a lossy network, long pauses make a put exceed the time limit that BecomeUnreliable sets.
    // - On Networks.Prompt, the calls of a cut-off client fail immediately, so short pauses exceed the limit on requests.
    private async Task CheckResendsAsync(KvClient client)
    {
        Cluster.BecomeUnreliable();
        for (int version = 0; version < LossyPutCount; version++)
            await client.PutAsync("resent", $"{version}", version);

        (Cluster.Profile, Cluster.PatienceRule) = (Networks.Prompt, null);
        Cluster.Network.Isolate(client.Node);
        long calls = client.Node.Calls;
        Task[] operations = [client.GetAsync("resent"), client.PutAsync("resent", "last", LossyPutCount)];
        await Cluster.PassAsync(10.Seconds());
        Rules.RequestsWhileCutOff.Check(World, client.Node.Calls - calls, "requests in 10 s for two unanswered operations");
        Cluster.EndFaults();
        await Cluster.FinishAsync(operations);
        await CheckNoRequestsAsync();
        Cluster.PatienceRule = Rules.Operation;
    }

    private void LiftTimeLimits(Func<SimulatedNode, bool> isClientAffected) =>
        _underWay.FindAll(operation => isClientAffected(operation.Client)).ForEach(operation => operation.Excused.TrySetResult());

    // Runs one operation. If nothing is in its way when it begins, it must return or be excused within the time limit.
    private async Task RunWithTimeLimitAsync(SimulatedNode client, Func<Task> run)
    {
        var operation = (Client: client, Excused: new TaskCompletionSource());
        bool isUndisturbed = !client.IsPaused && !Cluster.Server.IsPaused && Cluster.Network.IsConnected(client, Cluster.Server);
        _underWay.Add(operation);
        var done = run();
        if (isUndisturbed)
        {
            await Cluster.WithinAsync(
                IsSlow(client) ? Rules.SlowOperation : Rules.Operation,
                IsSlow(client) ? "an operation on a slow link" : "an operation without faults",
                // run() has just added this operation to the history.
                $"{Cluster.History.Operations[^1]}",
                Task.WhenAny(done, operation.Excused.Task));
        }

        // WhenAny waits without throwing, so the entry is removed even if the client has crashed. The last await then rethrows.
        await Task.WhenAny(done);
        _underWay.Remove(operation);
        await done;
    }

    // A separate mode, the exhaustive search, replays each of these fixed situations many times, with faults at different moments.
    private void DefineFixedSituations(KvClient one, KvClient other)
    {
        DefineStart("two clients put equal values in one key, and get it", () =>
        {
            _operationSteps.Put(one, "k", "x");
            _operationSteps.Put(other, "k", "x");
            _operationSteps.Get(one, "k");
            Time.Wait(200.Milliseconds());
            _operationSteps.Put(other, "k", "");
            _operationSteps.Get(other, "k");
            Time.Wait(2.Seconds());
        });
        DefineStart("one client puts and gets two keys, and doesn't wait for its answers", () =>
        {
            _operationSteps.Put(one, "a", "1");
            _operationSteps.Get(one, "a");
            _operationSteps.Put(one, "b", "2");
            _operationSteps.Put(one, "a", "3");
            _operationSteps.Get(one, "a");
            Time.Wait(2.Seconds());
        });
    }

    // Coverage goals: "labs soak" reports how many trials reach each situation. They don't affect a trial's verdict.
    private void DefineCoverageGoals()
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
        // The network still holds back a request for which its caller has stopped waiting.
        Sometimes(
            "a request is still late when its call has ended",
            _ => Messages.Held.Any(message => message is { IsReply: false, IsAwaited: false }));

        IEnumerable<ClientOperation> Puts() => Cluster.History.Operations.Where(operation => operation.Kind == OperationKind.Put);
    }
}
