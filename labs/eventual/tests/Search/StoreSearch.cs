namespace Labs.EventualLab.Tests;

/// <summary>The search of parts B and C: puts and deletions, directly on servers or by sessions that move.</summary>
internal sealed class StoreSearch : ReplicaSearch
{
    private const int AddPercent = 10;
    private const int DeletePercent = 25;
    private const int SessionGetPercent = 55;
    private const int SessionDeletePercent = 30;

    // A server that restarts between two operations of a session may have forgotten what it has shown.
    private const int CrashBetweenPercent = 15;
    private const int StayPercent = 50;

    private readonly EventualCluster _cluster;
    private readonly IReadOnlyList<SessionClient> _clients;
    private readonly Action<Server, string, string> _put;
    private readonly Action<Server, string> _delete;
    private readonly Action<Server, string> _add;
    private readonly Action<SessionClient, string, Server> _sessionGets;
    private readonly Action<SessionClient, string, string, Server> _sessionPuts;
    private readonly Action<SessionClient, string, Server> _sessionDeletes;
    private bool _wasBehind;

    public StoreSearch(EventualCluster cluster, int clients)
        : base(cluster, cluster.Servers)
    {
        (_cluster, _clients) = (cluster, cluster.StartClients(clients));
        // The network never duplicates the messages of a session.
        Faults.Allow(Harm.Lose | Harm.Hold | Harm.Cut, _clients);
        var (servers, sessions, text) = (StepWord.OneOf(cluster.Servers), StepWord.OneOf(_clients), StepWord.Text);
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
        Sometimes("two servers show different puts of a key", _ => cluster.History.Keys.Any(key =>
            cluster.Servers.Select(server => server.Find(key)?.Stamp).Where(stamp => stamp > 0).Distinct().Count() > 1));
        if (clients > 0)
            Sometimes("a session meets a server that is behind", _ => _wasBehind);
        new StoreEndings(cluster, () => Operations, hasPuts: true).Define(Endings);
        Scale.Allow(Dimensions.All, ReplicaOdds.LargePercent);
    }

    protected override void DrawWrite(SimulatedNode server) => _put(_cluster.Servers[server.Id], DrawValue(), DrawKey());

    protected override void DrawOperation()
    {
        var (server, key) = (Dice.Pick(_cluster.Servers), DrawKey());
        if (_clients.Count == 0)
        {
            // The set and the store must not mix, even if an element is also a key.
            if (Dice.Chance(AddPercent))
                _add(server, key);
            else if (Dice.Chance(DeletePercent))
                _delete(server, key);
            else
                _put(server, DrawValue(), key);
            return;
        }

        var client = Dice.Pick(_clients);
        // A slow session would otherwise be busy for most of the plan, and begin hardly any operation during the faults.
        if (!IsReady(client))
            Time.Wait(Rules.Answer.Limit);
        // Several operations in a row make one put depend on another.
        for (int left = Dice.OneOf(1, 2, 2, 3); left > 0 && IsReady(client); left--)
        {
            if (Dice.Chance(SessionGetPercent))
                _sessionGets(client, key, server);
            else if (Dice.Chance(SessionDeletePercent))
                _sessionDeletes(client, key, server);
            else
                _sessionPuts(client, DrawValue(), key, server);
            if (left > 1 && Dice.Chance(CrashBetweenPercent))
                Faults.Crash(server.Node, TimeSpan.Zero);
            (server, key) = (Dice.Chance(StayPercent) ? server : Dice.Pick(_cluster.Servers), DrawKey());
        }
    }

    protected override async Task FinishAsync()
    {
        Repair();
        await Operations;
        // A last put on each server shows whether it has reused a stamp.
        foreach (var server in _cluster.Servers)
            await _cluster.PutAsync(server, $"last of {server}", "done");
        await _cluster.AgreeOnKeysAsync();
        await _cluster.AgreeOnSetAsync();
        foreach (var client in _clients)
            await client.GetsAsync(_cluster.Servers[client.Id % _cluster.Servers.Count], _cluster.History.Keys[0]);
        if (_clients.Count > 0)
            _cluster.History.Check(least: 0);
    }

    private void Ask(SessionClient client, Func<Task<Answer>> ask) => Operate(client, async () =>
    {
        var status = (await ask()).Status;
        _wasBehind |= status == AnswerStatus.Behind;
    });
}
