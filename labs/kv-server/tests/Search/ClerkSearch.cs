namespace Labs.KvServerLab.Tests;

/// <summary>The search (randomized scenario) of parts A and B: clients make overlapping gets and puts through their clerks, the student's
/// client library, while <see cref="ClientSearch"/> injects faults.</summary>
/// <remarks>
/// <para>A put names the version that it replaces (0 creates the key). The cluster's history checks the results, and this class checks time
/// limits and budgets. An operation that meets no fault must be fast, even if earlier operations of its clerk are stuck. Once a fault may
/// have affected an operation, it is <i>excused</i> from that limit, and only has to return after the faults have ended.</para>
/// <para>The <c>Draw…</c> methods, which the base class calls in a few rounds, choose <i>steps</i> at random and run them, and the steps
/// are recorded as the trial's <i>plan</i>. A replay runs only the steps, so any state that the final checks read must be set by a
/// step.</para>
/// <para>The final checks are <see cref="DemandProgressAsync"/> (in some trials), <see cref="FinishAsync"/> (always), and
/// <see cref="CheckBudgetsAsync"/> (in some trials), in this order. Their time limits come from <c>WithinAsync</c>, which fails the trial
/// if a task exceeds a rule's limit, and from <c>PatienceRule</c>, which does the same for every later get and put (null: no limit).</para>
/// </remarks>
internal sealed class ClerkSearch : ClientSearch
{
    // To find a timer that each put leaves running, CheckBudgetsAsync measures idle activity before and after this many puts. The activity
    // may triple, so a leak shows only if this number is more than twice the number of earlier puts.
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
        DefineStarts(cluster.Clients[0], cluster.Clients[1]);
        DefineCoverageGoals();
        if (!isReliable)
        {
            _checkResendsStep = Steps.Passive.Define(
                "after the repair, {} loses some messages, and then all",
                StepWord.OneOf(cluster.Clients),
                client => _resendCheckClient = client);
        }

        // Enables DemandProgressAsync and CheckBudgetsAsync, and makes some trials "large": stress tests with many repetitions, many losses
        // in a row, long texts or a long duration. Progress without new operations needs no extra check, because FinishAsync demands it
        // first.
        DefineEndings(isReliable ? Dimensions.All & ~Dimensions.Losses : Dimensions.All, Odds.LargeClerkTrialPercent);
    }

    // Each round picks one of these, in milliseconds, as the typical length of its faults and waits.
    protected override IReadOnlyList<int> TimeScaleMilliseconds => IsReliable
        ? Odds.ReliableScaleMilliseconds
        : Odds.ClerkScaleMilliseconds;

    // Scale.Drawn is the way in which a large trial grows. DrawNow then repeats the put many times, or lets a long time pass after it. The
    // put is one that succeeds, because only such a put fills the server's table, or leaves a key that could wrongly expire.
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

    // Begins a random get or put, unless the client is down or paused (not ready), or a cap is reached.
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

    // Ends all faults. Every operation begun so far must then return, and the clients must fall silent. Finally, one client reads all keys,
    // and the whole history must be linearizable.
    protected override async Task FinishAsync()
    {
        Repair();
        Cluster.Profile = Cluster.Reliable;
        // A slow link is not a fault, so Repair leaves it slow, and the pending operations get extra time. EndFaults then resets it.
        await (!HasSlowLinks ? Cluster.FinishAsync(AllWorkDone) : Cluster.WithinAsync(
            Rules.AfterFaults.Plus(Rules.SlowOperation.Limit),
            "the pending operations on slow links",
            "after the end of all faults",
            AllWorkDone));
        Cluster.EndFaults();
        await CheckNoRequestsAsync();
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
        await Cluster.WithinAsync(rule, what, $"{client} puts \"{key}\"", client.PutAsync(key, "value", 0));
        await Cluster.WithinAsync(rule, what, $"{client} gets \"{key}\"", client.GetAsync(key));
    }

    // After all the faults, the clerks must be as frugal as at the start: few bytes per put, and one request per operation. In part A,
    // calls must also not queue, and in part B, puts must leave no timers running. Unlike PutAsync and GetAsync, PutsAsync and GetsAsync
    // fail the trial unless they return the given result, or the given value and version.
    protected override async Task CheckBudgetsAsync()
    {
        var (clients, network, value) = (Cluster.Clients, Cluster.Network, new string('v', 1000));
        string[] keys = [.. clients.Select(client => $"h{client.Id}").Append("second clerk").Select(UnusedKey)];
        var (calls, bytes) = (network.Calls, network.Bytes);
        foreach (var client in clients)
        {
            await client.PutsAsync(keys[client.Id], value, 0, PutResult.Ok);
            await client.PutsAsync(keys[client.Id], value, 0, PutResult.VersionMismatch);
        }

        // The rules are stated per operation, so Times scales their limits. The messages assume three clients.
        Rules.PutBytes.Times(2 * clients.Count).Check(World, network.Bytes - bytes, "bytes for six puts of 1,000 bytes, three refused");
        foreach (var client in clients)
            await client.GetsAsync(keys[client.Id], value, 1);
        // Wait before counting, to include requests from a resend timer that a clerk forgot to stop.
        await Cluster.PassAsync(15.Seconds());
        Rules.OneRequest.Times(3 * clients.Count).Check(World, network.Calls - calls, "requests for nine operations without faults");
        // The client's usual clerk must see what a second clerk on the same node has put.
        await clients[0].PutByNewClerkAsync(keys[^1], "value", 0);
        await clients[0].GetsAsync(keys[^1], "value", 1);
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

    // A start is a small fixed plan for the exhaustive search, a separate mode that replays it with faults at different moments.
    private void DefineStarts(KvClient one, KvClient other)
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
        Sometimes(
            "a request is still late when its call has ended",
            _ => Messages.Held.Any(message => message is { IsReply: false, IsAwaited: false }));

        IEnumerable<ClientOperation> Puts() => Cluster.History.Operations.Where(operation => operation.Kind == OperationKind.Put);
    }
}
