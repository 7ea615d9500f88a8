using Labs.KvRaftLab;
using Labs.KvRaftLab.Tests;
using Labs.RaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>A set of simulated servers that keep copies of the same shards, and that a scenario can crash, cut off or wait for.</summary>
/// <remarks>
/// <para>Each server stacks three of the student's classes. A put reaches the shard server, which submits it to the replicated state
/// machine of <c>kv-raft</c>, which appends it to Raft's log. <see cref="Boot"/> builds this stack anew at each start of a server.</para>
/// <para>The suite's stand-in, the <i>model</i> of Raft, replaces the student's Raft if the course asks for that, or if the group has only
/// one server. In such a group, a student's Raft may need a heartbeat interval to commit each command, which would slow down every
/// operation.</para>
/// <para>Inherited faults, such as <c>CrashAll</c>, hit only this group's servers. The clock and the network are shared by all
/// groups.</para>
/// </remarks>
public sealed class Group : Cluster<Server>
{
    // The size in bytes of Raft's saved state at which a server takes a snapshot.
    private readonly long _logLimit;

    // The virtual time that a server spends on each command; zero for none.
    private readonly TimeSpan _commandTime;

    // The log that the servers share if they run on the model; null if they run the student's Raft.
    private readonly ModelLog? _modelLog;

    internal Group(Trial trial, int id, int size, long logLimit, TimeSpan commandTime)
        : base(trial)
    {
        (Id, _logLimit, _commandTime) = (id, logLimit, commandTime);
        // AddGroup only schedules the calls of Boot. They run in later events, when Servers and _modelLog have been assigned.
        Servers = [.. World.AddGroup($"group-{id}", size, Boot).Select(node => new Server(node))];
        // Subject.Models lists the earlier labs that the course replaces with stand-ins, and ModelLog.Lab names the Raft lab.
        _modelLog = size == 1 || Subject.Models.Contains(ModelLog.Lab) ? new ModelLog([.. Servers.Select(server => server.Node)]) : null;
        Contract = new ServerGroup(id, [.. Servers.Select(server => server.Node.Address)]);
        // Lets failed elections extend the time limits of waits, so that a split vote is not held against the student.
        ObserveElections(server => server.Status is { } status ? (status.Term, status.IsLeader) : null);
    }

    /// <summary>The group's number, from 1.</summary>
    public int Id { get; }

    /// <summary>The group as the student's API represents it: the number and addresses that are passed to the controller.</summary>
    public ServerGroup Contract { get; }

    /// <summary>The highest log index that any server of the group has executed.</summary>
    internal int AppliedIndex => Servers.Max(server => server.AppliedIndex);

    /// <summary>Checks that a put which has just returned went through the log of this group, the key's owner.</summary>
    /// <param name="key">The key that was put.</param>
    /// <param name="indexBefore">The value of <see cref="AppliedIndex"/> before the put began.</param>
    internal void CheckExecutedPut(string key, int indexBefore) => Rules.OneOwner.Check(
        AppliedIndex > indexBefore,
        $"a put in \"{key}\" returned, but {this}, which owns shard {Shards.Of(key)}, has executed no command since the call");

    /// <summary>Waits for a <see cref="Leader"/> and returns it, or fails the trial if the election takes too long.</summary>
    public Task<Server> LeaderAsync() => FindAsync(Rules.Election, "a leader of a group", Servers, () => Leader);

    /// <summary>Tries to make a server the leader, by crashing the others and restarting them late enough to give it a head
    /// start.</summary>
    /// <remarks>This usually works, but another server may still win the election.</remarks>
    public async Task ElectAsync(Server server)
    {
        foreach (var other in Except(server))
            other.Crash();
        // The server's election timer keeps running, while the others will start theirs afresh. The length of this head start is a
        // heuristic.
        await PassAsync(200.Milliseconds());
        RestartAll();
        await LeaderAsync();
    }

    /// <summary>The only server that claims to lead, provided that all running servers are in its term; otherwise
    /// <see langword="null"/>.</summary>
    public Server? Leader
    {
        get
        {
            var leaders = Servers.Where(server => server.Leads).ToList();
            var isAgreed = leaders.Count == 1 && Servers.All(server => !server.IsUp || server.Status?.Term == leaders[0].Status!.Term);
            return isAgreed ? leaders[0] : null;
        }
    }

    // Describe's text is too long for the first sentence of a timeout's report. This moves it to the report's timeline.
    protected override bool ListsAllServers => true;

    public override string Describe() => string.Join(", ", Servers.Select(server => server.Status switch
    {
        null => $"{server} is down",
        var status => $"{server} {(status.IsLeader ? "leads" : "follows")} in term {status.Term}",
    }));

    public override string ToString() => $"group {Id}";

    // Builds a server at each start or restart. Each student constructor gets a factory for the layer below, so the code runs in this
    // order:
    // 1. The return statement constructs the shard server, which calls StartStateMachine.
    // 2. StartStateMachine constructs the replicated state machine (the "service" above Raft), which calls startRaft.
    // 3. startRaft constructs Raft, and connects it to the service in both directions.
    private object Boot(INode node, SimulatedNode handle)
    {
        var server = Servers[handle.Id];
        Func<IRaftHost, IRaft> startRaft = service =>
        {
            // Committed commands flow from Raft through the guard and AppliedHost to the service. The guard defers them while Propose is
            // running, and AppliedHost records their index for AppliedIndex.
            var guard = new ProposeGuard(node, handle);
            var host = guard.ForRaft(new AppliedHost(service, server));
            server.Raft = _modelLog is not null ? new ModelRaft(_modelLog, node, host) : Subject.Create<IRaft>(node, host);
            // The service's calls to Raft pass through the guard too. With offersReads, it still sees Raft's optional IRaftReads.
            return guard.ForService(server.Raft, offersReads: true);
        };
        // Subject.Create finds the student's class that implements the interface, and passes the arguments to its constructor.
        return Subject.Create<IShardServer>(node, (Func<IStateMachine, IReplicatedStateMachine>)StartStateMachine);

        IReplicatedStateMachine StartStateMachine(IStateMachine machine)
        {
            var replicated = Subject.Create<IReplicatedStateMachine>(node, machine, startRaft, _logLimit);
            return _commandTime > TimeSpan.Zero ? new SlowStateMachine(node, replicated, _commandTime) : replicated;
        }
    }
}
