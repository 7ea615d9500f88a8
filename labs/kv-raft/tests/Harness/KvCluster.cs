using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>The servers of the key/value service and their clients, for part B and the service's scenarios in part C.</summary>
/// <remarks>The <see cref="History"/> records every operation of a client, and checks it when it returns. <see cref="ConcludeAsync"/>
/// checks all operations together.</remarks>
public sealed class KvCluster : ServiceCluster
{
    private const string RejoinedOperations = "the operations of a reconnected client";

    private readonly List<KvClient> _clients = [];

    /// <summary>Starts the servers.</summary>
    public KvCluster(Trial trial)
        : base(trial)
    {
        PatienceRule = Rules.AfterFaults;
        History = new VersionedHistory(World, Rules.OfHistory) { ChecksClerks = !IsReal };
    }

    /// <summary>All clients, ordered by number.</summary>
    public IReadOnlyList<KvClient> Clients => _clients;

    internal VersionedHistory History { get; }

    /// <summary>The list in which clerks that start from now on note the address of each request; <see langword="null"/> if they
    /// don't.</summary>
    internal List<string>? Asked { get; set; }

    private protected override object Create(INode node, Server server, Func<IRaftHost, IRaft> startRaft) =>
        Subject.Create<IKeyValueServer>(node, startRaft, LogLimit);

    /// <summary>Starts clients, and checks that the service works: all clients get the value that the first one puts.</summary>
    public async Task<IReadOnlyList<KvClient>> StartAsync(int clients)
    {
        string[] addresses = [.. Servers.Select(server => server.Node.Address)];
        var nodes = World.AddClients("client", clients, (node, _) =>
            Subject.Create<IClerk>(Asked is null ? node : new WatchedNode(node, Asked), addresses));
        _clients.AddRange(nodes.Select(node => new KvClient(node, this)));
        await LeaderAsync();
        var value = $"greeting {World.RandomFor("greeting").Next()}";
        await _clients[0].PutsAsync("greeting", value, 0, PutResult.Ok);
        foreach (var client in _clients)
            await client.GetsAsync("greeting", value, 1);
        PatienceRule = Rules.Operation;
        return _clients;
    }

    /// <summary>Waits for operations that were under way at the end of the faults. Call it only after all faults have ended.</summary>
    internal Task ReturnAsync(string of, Task operations) =>
        WithinAsync(Rules.AfterFaults, "the pending operations after the end of all faults", of, operations);

    /// <summary>Waits for operations of clients that were cut off and are connected again.</summary>
    internal Task RejoinAsync(string of, Task operations) => WithinAsync(Rules.Rejoined, RejoinedOperations, of, operations);

    /// <summary>Waits for operations of clients that were cut off together with a leader, and are connected again.</summary>
    /// <remarks>A leader may step down if it has no majority. It then enters newer terms, and deposes its successor when it is
    /// back.</remarks>
    internal Task RejoinAsync(string of, Task operations, Server oldLeader)
    {
        var rule = oldLeader.Leads ? Rules.Rejoined : Rules.Rejoined.Plus(Rules.Election.Limit);
        return WithinAsync(rule, RejoinedOperations, of, operations);
    }

    /// <summary>Whether clients that began at this time may still complete the operations of <see cref="Rules.UnderFaults"/>.</summary>
    /// <remarks>That rule is an amount, so its minute takes the form of a time rule that allows for elections.</remarks>
    internal bool HasTimeUnderFaults(TimeSpan start) => !IsPastLimit(Rules.AfterFaults.Plus(Limits.Faults - Limits.AfterFaults), start);

    /// <summary>Lets a client put values until a server has created a snapshot, or the log is too long.</summary>
    internal Task ForceSnapshotAsync()
    {
        long version = 0;
        return ForceSnapshotAsync(() => _clients[0].PutAsync("filler", "makes the log longer", version++));
    }

    /// <summary>Ends all faults, waits for all clients, and then crashes two leaders, one after the other. Their successors must have
    /// everything that the clients were told.</summary>
    internal async Task ConcludeAsync(KvWorkload? load = null)
    {
        using var story = World.Announce("all faults end, and the pending operations must return", line: 0);
        EndFaults();
        Patience = null;
        if (load is not null)
            await ReturnAsync("all clients", load.StopAsync());

        World.Announce("two leaders crash, one after the other, and a client gets all keys from each successor", line: 0);
        PatienceRule = Rules.AfterFaults;
        for (var turn = 0; turn < 2; turn++)
        {
            var leader = await LeaderAsync();
            leader.Crash();
            _clients[0].ReachOnly(await LeaderAsync(Except(leader)));
            foreach (var key in History.KnownKeys.ToList())
                await _clients[0].GetAsync(key);
            EndFaults();
        }

        History.Check(SequentialModel.VersionedKv);
    }
}
