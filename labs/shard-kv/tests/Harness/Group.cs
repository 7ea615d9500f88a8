using Labs.KvRaftLab;
using Labs.KvRaftLab.Tests;
using Labs.RaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>A group of servers. Each runs the student's shard server on the student's replicated state machine and Raft.</summary>
/// <remarks>In a search, a group may have a single server, which always runs on the model of Raft. A student's Raft may take a heartbeat
/// for each command of such a group, which would slow down all waits of a clerk.</remarks>
public sealed class Group : Cluster<Server>
{
    private readonly long _logLimit;
    private readonly TimeSpan _commandTime;
    private readonly ModelLog? _model;

    internal Group(Trial trial, int id, int size, long logLimit, TimeSpan commandTime)
        : base(trial)
    {
        (Id, _logLimit, _commandTime) = (id, logLimit, commandTime);
        Servers = [.. World.AddGroup($"group-{id}", size, Boot).Select(node => new Server(node))];
        _model = size == 1 || Subject.Models.Contains(ModelLog.Lab) ? new ModelLog([.. Servers.Select(server => server.Node)]) : null;
        Contract = new ServerGroup(id, [.. Servers.Select(server => server.Node.Address)]);
        ObserveElections(server => server.Status is { } status ? (status.Term, status.IsLeader) : null);
    }

    /// <summary>The group's number.</summary>
    public int Id { get; }

    /// <summary>The group as the student's controller sees it.</summary>
    public ServerGroup Contract { get; }

    /// <summary>The highest index that a server of the group has executed.</summary>
    internal int AppliedIndex => Servers.Max(server => server.AppliedIndex);

    /// <summary>Checks that the group has executed a put of a key that it serves, given its index before that put.</summary>
    internal void CheckExecutedPut(string key, int indexBefore) => Rules.OneOwner.Check(
        AppliedIndex > indexBefore,
        $"a put in \"{key}\" returned, but {this}, which owns shard {Shards.Of(key)}, has executed no command since the call");

    /// <summary>Waits until one server leads, and returns it.</summary>
    public Task<Server> LeaderAsync() => FindAsync(Rules.Election, "a leader of a group", Servers, () => Leader);

    /// <summary>Crashes the other servers, and starts them again so late that this one mostly becomes the leader.</summary>
    public async Task ElectAsync(Server server)
    {
        foreach (var other in Except(server))
            other.Crash();
        await PassAsync(200.Milliseconds());
        RestartAll();
        await LeaderAsync();
    }

    /// <summary>The leader, if all running servers agree on it; otherwise <see langword="null"/>.</summary>
    public Server? Leader
    {
        get
        {
            var leaders = Servers.Where(server => server.Leads).ToList();
            var isAgreed = leaders.Count == 1 && Servers.All(server => !server.IsUp || server.Status?.Term == leaders[0].Status!.Term);
            return isAgreed ? leaders[0] : null;
        }
    }

    protected override bool ListsAllServers => true;

    public override string Describe() => string.Join(", ", Servers.Select(server => server.Status switch
    {
        null => $"{server} is down",
        var status => $"{server} {(status.IsLeader ? "leads" : "follows")} in term {status.Term}",
    }));

    public override string ToString() => $"group {Id}";

    private object Boot(INode node, SimulatedNode handle)
    {
        var server = Servers[handle.Id];
        Func<IRaftHost, IRaft> startRaft = service =>
        {
            var guard = new ProposeGuard(node);
            var host = guard.ForRaft(new AppliedHost(service, server));
            server.Raft = _model is not null ? new ModelRaft(_model, node, host) : Subject.Create<IRaft>(node, host);
            return guard.ForService(server.Raft, offersReads: true);
        };
        return Subject.Create<IShardServer>(node, (Func<IStateMachine, IReplicatedStateMachine>)StartGroup);

        IReplicatedStateMachine StartGroup(IStateMachine machine)
        {
            var group = Subject.Create<IReplicatedStateMachine>(node, machine, startRaft, _logLimit);
            return _commandTime > TimeSpan.Zero ? new SlowStateMachine(node, group, _commandTime) : group;
        }
    }
}
