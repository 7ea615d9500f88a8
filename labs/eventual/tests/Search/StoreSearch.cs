namespace Labs.EventualLab.Tests;

/// <summary>Tests the replicated key/value store with random puts, deletions and faults, and checks that all servers end up with the
/// winning put of each key.</summary>
/// <remarks>
/// <para>In part B, there are no clients, and the test calls the servers directly. In part C, clients move between the servers, and the
/// test also checks that no client ever goes back to older data. A trial runs in this order:</para>
/// <list type="number">
/// <item>The constructor defines the possible actions, called <i>steps</i>. Each has a sentence, such as "{} deletes {}".</item>
/// <item>The base class calls <see cref="DrawOperation"/> repeatedly, with faults and waits in between. Each step runs as soon as it is
/// chosen, and is recorded. For example: a client puts a key on server 0, server 0 crashes, and the client gets the key from server
/// 1.</item>
/// <item><see cref="FinishAsync"/> ends the faults, and checks the outcome.</item>
/// </list>
/// <para>The recorded steps are the trial's <i>plan</i>. A failed plan is saved as text, and replayed without the <c>Draw</c> methods. So
/// those methods must act only through steps, and a released step must keep its sentence and effect. <c>SavedPlanTests</c> replays old
/// plans to check that.</para>
/// </remarks>
internal sealed class StoreSearch : ReplicaSearch
{
    // Heuristic chances for the mix of operations. They are tried in this order, and each applies only to what the previous one leaves. So
    // a session's operations are 55 % gets, 13.5 % deletions (30 % of the rest) and 31.5 % puts.
    private const int DirectAddPercent = 10;
    private const int DirectDeletePercent = 25;
    private const int SessionGetPercent = 55;
    private const int SessionDeletePercent = 30;

    // The chance that a server restarts between two operations of a session, which shows whether it saved what it has returned.
    private const int CrashBetweenPercent = 15;

    // The chance that the next operation in a session's burst goes to the same server, instead of a random one.
    private const int SameServerPercent = 50;

    private readonly EventualCluster _cluster;
    private readonly IReadOnlyList<SessionClient> _clients;

    // The steps. Calling one records it in the trial's plan and runs it.
    private readonly Action<Server, string, string> _put;
    private readonly Action<Server, string> _delete;
    private readonly Action<Server, string> _add;
    private readonly Action<SessionClient, string, Server> _sessionGets;
    private readonly Action<SessionClient, string, string, Server> _sessionPuts;
    private readonly Action<SessionClient, string, Server> _sessionDeletes;

    private bool _hasSeenBehind;

    public StoreSearch(EventualCluster cluster, int clients)
        : base(cluster, cluster.Servers)
    {
        (_cluster, _clients) = (cluster, cluster.StartClients(clients));
        // A client's messages may be lost or delayed, and its links cut. The lab promises that a session's messages are never duplicated.
        Faults.Allow(Harm.Lose | Harm.Hold | Harm.Cut, _clients);
        var (servers, sessions, text) = (StepWord.OneOf(cluster.Servers), StepWord.OneOf(_clients), StepWord.Text);
        // Each {} is an argument of the step. Operate starts an operation in the background if its server or client is ready (IsReady): up,
        // not paused and not busy. Otherwise, the step does nothing.
        _put = Steps.Define(
            "{} puts {} in {}", servers, text, text, (server, value, key) => Operate(server, () => cluster.PutAsync(server, key, value)));
        _delete = Steps.Define("{} deletes {}", servers, text, (server, key) => Operate(server, () => cluster.PutAsync(server, key, null)));
        _add = Steps.Define("{} adds {}", servers, text, (server, element) => Operate(server, () => cluster.AddAsync(server, element)));
        _sessionGets = Steps.Define("{} gets {} from {}", sessions, text, servers, (client, key, server) =>
            Ask(client, () => client.GetAsync(server, key)));
        _sessionPuts = Steps.Define("{} puts {} in {} on {}", sessions, text, text, servers, (client, value, key, server) =>
            Ask(client, () => client.PutAsync(server, key, value)));
        _sessionDeletes = Steps.Define("{} deletes {} on {}", sessions, text, servers, (client, key, server) =>
            Ask(client, () => client.PutAsync(server, key, null)));
        // Coverage goals: situations that some trials should reach.
        Sometimes("two servers show different puts of a key", _ => cluster.History.Keys.Any(key =>
            cluster.Servers.Select(server => server.Find(key)?.Stamp).Where(stamp => stamp > 0).Distinct().Count() > 1));
        if (clients > 0)
            Sometimes("a session meets a server that is behind", _ => _hasSeenBehind);
        // Some trials get extra final checks, such as agreement over bad links.
        new StoreEndings(cluster, () => Operations, hasPuts: true).Define(Endings);
        // Some trials are stress tests, with much data, many losses or a long duration. Keep this call last: it defines steps that can name
        // only the nodes that exist by now, and they must include the clients.
        Scale.Allow(Dimensions.All, ReplicaOdds.LargeTrialPercent);
    }

    // The step that the base class repeats to build up a backlog while a server is cut off.
    protected override void DrawRepeatableWrite(SimulatedNode server) => _put(_cluster.Servers[server.Id], DrawValue(), DrawKey());

    protected override void DrawOperation()
    {
        var (server, key) = (Dice.Pick(_cluster.Servers), DrawKey());
        if (_clients.Count == 0)
        {
            // Sometimes add the key to the set of part A. The set and the store must stay separate, even if an element equals a key.
            if (Dice.Chance(DirectAddPercent))
                _add(server, key);
            else if (Dice.Chance(DirectDeletePercent))
                _delete(server, key);
            else
                _put(server, DrawValue(), key);
            return;
        }

        var client = Dice.Pick(_clients);
        // If the client is still busy, let the whole time limit of an operation pass, even if its operation ends sooner. A slow session
        // would otherwise be busy for most of the plan, and begin hardly any operation during the faults.
        if (!IsReady(client))
            Time.Wait(Rules.Answer.Limit);
        // A burst of operations in one session makes a put depend on earlier gets and puts, which the guarantees are about.
        for (int left = Dice.OneOf(1, 2, 2, 3); left > 0 && IsReady(client); left--)
        {
            if (Dice.Chance(SessionGetPercent))
                _sessionGets(client, key, server);
            else if (Dice.Chance(SessionDeletePercent))
                _sessionDeletes(client, key, server);
            else
                _sessionPuts(client, DrawValue(), key, server);
            if (left > 1 && Dice.Chance(CrashBetweenPercent))
                Faults.Crash(server.Node, TimeSpan.Zero); // Restarts immediately.
            (server, key) = (Dice.Chance(SameServerPercent) ? server : Dice.Pick(_cluster.Servers), DrawKey());
        }
    }

    // Runs after the plan: ends all faults, waits for the operations under way, and demands that all servers agree on the right data.
    protected override async Task FinishAsync()
    {
        Repair();
        await Operations;
        // One last put on each server exposes a server that reuses a stamp after a crash.
        foreach (var server in _cluster.Servers)
            await _cluster.PutAsync(server, $"last of {server}", "done");
        await _cluster.AgreeOnKeysAsync();
        await _cluster.AgreeOnSetAsync();
        // The servers agree, so no server may refuse a session any longer. Unlike GetAsync, which makes one attempt, GetsAsync retries
        // until it has a result, and fails the trial if that takes too long.
        foreach (var client in _clients)
            await client.GetsAsync(_cluster.Servers[client.Id % _cluster.Servers.Count], _cluster.History.Keys[0]);
        // Check the session guarantees. Scripted scenarios also demand a minimum number of gets that could have shown a violation. A random
        // plan may contain no such get, so the minimum is 0 here.
        if (_clients.Count > 0)
            _cluster.History.Check(least: 0);
    }

    // Starts a session's operation in the background, and notes for the coverage goal whether the server refused it as Behind.
    private void Ask(SessionClient client, Func<Task<Answer>> operation) => Operate(client, async () =>
    {
        var status = (await operation()).Status;
        _hasSeenBehind |= status == AnswerStatus.Behind;
    });
}
