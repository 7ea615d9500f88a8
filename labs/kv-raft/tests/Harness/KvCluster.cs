using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>Runs the student's key/value servers and their clients, for the scenarios that test the whole service.</summary>
/// <remarks>
/// <para>The service must behave like a single copy of the data, whatever fails. A typical scenario tests that in three stages:</para>
/// <list type="number">
/// <item><see cref="StartAsync"/> starts the clients, each with the student's client library (the <i>clerk</i>), and checks that the
/// service works. From then on, each operation must return within 1 s.</item>
/// <item>The scenario injects faults while the clients work. It first sets <c>Patience = null</c> to lift that time limit, or
/// <c>PatienceRule</c> to take another limit from a rule. The last of these assignments applies to operations that begin afterwards.</item>
/// <item><see cref="ConcludeAsync"/> ends the faults, and checks the whole <see cref="History"/> for linearizability. Simpler mistakes fail
/// the trial earlier, as soon as the result arrives.</item>
/// </list>
/// <para>Many scenarios share these methods, so adding or moving an await changes the trials of their stored seeds.
/// <c>RecordedTrialTests</c> detects that.</para>
/// </remarks>
public sealed class KvCluster : ServiceCluster
{
    private const string RejoinedOperations = "the operations of a reconnected client";

    private readonly List<KvClient> _clients = [];

    /// <summary>Starts the servers.</summary>
    public KvCluster(Trial trial)
        : base(trial)
    {
        PatienceRule = Rules.AfterFaults;
        // OfHistory says which rule each failed check cites. ChecksClerks also compares each result with the messages that the clerk sent
        // and received, but with real processes (IsReal), the simulator doesn't see those messages.
        History = new VersionedHistory(World, Rules.OfHistory) { ChecksClerks = !IsReal };
    }

    /// <summary>All clients, ordered by number.</summary>
    public IReadOnlyList<KvClient> Clients => _clients;

    internal VersionedHistory History { get; }

    /// <summary>If not <see langword="null"/>, each clerk that starts or restarts from now on appends the destination address of every
    /// request to this list.</summary>
    /// <remarks>This lets a scenario check in which order a clerk tries the servers.</remarks>
    internal List<string>? Asked { get; set; }

    // Called at each start and restart of a server. The student's constructor calls startRaft to get its Raft.
    private protected override object Create(INode node, Server server, Func<IRaftHost, IRaft> startRaft) =>
        Subject.Create<IKeyValueServer>(node, startRaft, LogLimit);

    /// <summary>Starts clients, and checks that the service works: the first client puts a value, and every client must get it.</summary>
    /// <remarks>These first operations have a generous time limit. Afterwards, the limit is that of a service without faults.</remarks>
    public async Task<IReadOnlyList<KvClient>> StartAsync(int clients)
    {
        string[] addresses = [.. Servers.Select(server => server.Node.Address)];
        var nodes = World.AddClients("client", clients, (node, _) =>
            Subject.Create<IClerk>(Asked is null ? node : new WatchedNode(node, Asked), addresses));
        _clients.AddRange(nodes.Select(node => new KvClient(node, this)));
        await LeaderAsync();
        var value = $"greeting {World.RandomFor("greeting").Next()}";
        // Version 0 creates the key, which then has version 1. Unlike PutAsync and GetAsync, these two assert the stated result.
        await _clients[0].PutsAsync("greeting", value, 0, PutResult.Ok);
        foreach (var client in _clients)
            await client.GetsAsync("greeting", value, 1);
        PatienceRule = Rules.Operation;
        return _clients;
    }

    /// <summary>Waits for the operations that were still pending when the faults ended to return, and fails the trial if they are
    /// late.</summary>
    /// <remarks>Call it only after all faults have ended. <paramref name="whose"/> names the callers, such as "all clients", for the
    /// message of a timeout.</remarks>
    internal Task ReturnAsync(string whose, Task operations) =>
        WithinAsync(Rules.AfterFaults, "the pending operations after the end of all faults", whose, operations);

    /// <summary>Waits for operations of clients that were cut off and are connected again.</summary>
    internal Task RejoinAsync(string whose, Task operations) => WithinAsync(Rules.Rejoined, RejoinedOperations, whose, operations);

    /// <summary>Waits for operations of clients that were cut off together with a leader, and are connected again.</summary>
    /// <remarks>A leader without a majority may step down and start elections, which raise its term. On its return, it then deposes its
    /// successor. So if the old leader has stepped down, the limit includes the time for an election.</remarks>
    internal Task RejoinAsync(string whose, Task operations, Server oldLeader)
    {
        var rule = oldLeader.Leads ? Rules.Rejoined : Rules.Rejoined.Plus(Rules.Election.Limit);
        return WithinAsync(rule, RejoinedOperations, whose, operations);
    }

    /// <summary>Whether a stress run that began at <paramref name="start"/> still has time to complete its required number of
    /// operations.</summary>
    /// <remarks>The run has 60 s (<see cref="Limits.Faults"/>), and a failed election restarts that time, up to a maximum number of
    /// restarts. <c>IsPastLimit</c> takes care of the elections, but accepts only a rule. So this borrows <see cref="Rules.AfterFaults"/>,
    /// which allows for elections, and adds the difference between the two limits: 10 s + (60 s - 10 s).</remarks>
    internal bool HasStressTimeLeft(TimeSpan start) => !IsPastLimit(Rules.AfterFaults.Plus(Limits.Faults - Limits.AfterFaults), start);

    /// <summary>Lets a client put values until some server has created a snapshot. Fails the trial if a log grows too long first.</summary>
    internal Task ForceSnapshotAsync()
    {
        long version = 0;
        return ForceSnapshotAsync(() => _clients[0].PutAsync("filler", "makes the log longer", version++));
    }

    /// <summary>Ends a scenario: ends all faults, checks that no acknowledged write is lost, and checks the history for
    /// linearizability.</summary>
    /// <remarks>A write might exist only on the server that acknowledged it. So this crashes the leader and reads every key from its
    /// successor. A second round does the same to the next leader.</remarks>
    /// <param name="load">The running workload, which is stopped and awaited first; null if there is none.</param>
    internal async Task ConcludeAsync(KvWorkload? load = null)
    {
        // Name the phase for failure reports; line: 0 makes them point to the scenario instead of this method. The second Announce below
        // replaces this phase. When the method ends, "using" restores the scenario's own phase, whichever of the two is current.
        using var phase = World.Announce("all faults end, and the pending operations must return", line: 0);
        EndFaults();
        Patience = null;
        if (load is not null)
            await ReturnAsync("all clients", load.StopAsync());

        World.Announce("two leaders crash, one after the other, and a client gets all keys from each successor", line: 0);
        PatienceRule = Rules.AfterFaults;
        for (var round = 0; round < 2; round++)
        {
            var leader = await LeaderAsync();
            leader.Crash();
            // Wait for the successor, and let the client reach no other server.
            _clients[0].ReachOnly(await LeaderAsync(Except(leader)));
            foreach (var key in History.KnownKeys.ToList())
                await _clients[0].GetAsync(key);
            EndFaults(); // Restarts the old leader, and restores the client's links.
        }

        History.Check(SequentialModel.VersionedKv);
    }
}
