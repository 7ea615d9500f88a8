namespace Labs.ShardKvLab.Tests;

/// <summary>A controller, as a scenario uses it. If it is busy, a change or a recovery waits for the earlier calls.</summary>
public sealed class Controller : NodeHandle
{
    internal Controller(SimulatedNode node)
        : base(node, node.Address)
    {
    }

    /// <summary>The service that has started this controller; null if a scenario has created the node itself.</summary>
    internal ShardCluster? Cluster { get; init; }

    /// <summary>Gets the current configuration.</summary>
    /// <remarks>If this controller is busy, a new one answers. So a scenario can ask while a change waits for a group.</remarks>
    public Task<Configuration> QueryAsync() => HasOpenCall && Cluster is not null
        ? Cluster.AddController().QueryAsync()
        : OneAtATimeAsync(BeginQueryAsync);

    /// <summary>Lets a group join.</summary>
    public Task JoinAsync(Group group)
    {
        var contract = group.Contract;
        return CallAsync(controller => controller.JoinAsync(contract));
    }

    /// <summary>Lets a group leave.</summary>
    public Task LeaveAsync(Group group)
    {
        var id = group.Id;
        return CallAsync(controller => controller.LeaveAsync(id));
    }

    /// <summary>Moves a shard to a group.</summary>
    public Task MoveAsync(int shard, Group group)
    {
        var id = group.Id;
        return CallAsync(controller => controller.MoveAsync(shard, id));
    }

    /// <summary>Lets the controller complete a change that another one has begun.</summary>
    /// <remarks>The recovery begins when no request of a dead controller is on its way to the store.</remarks>
    public Task RecoverAsync() => OneAtATimeAsync(BeginRecoveryAsync);

    /// <summary>Checks that a change which needs a group that is down has not returned.</summary>
    internal void CheckUnfinished(Task change, string seen)
    {
        if (change.IsCompleted)
            Node.NoteWrongResult(change);
        Rules.OneOwner.Check(!change.IsCompleted, seen);
    }

    private Task CallAsync(Func<IShardController, Task> call) => OneAtATimeAsync(() => Node.InvokeAsync(call));

    private Task<Configuration> BeginQueryAsync()
    {
        var query = Node.InvokeAsync((IShardController controller) => controller.QueryAsync());
        Cluster?.NoteQuery(this, query);
        return query;
    }

    private Task BeginRecoveryAsync() => Cluster?.LastArrivalFromDeadControllers is { } arrival
        ? RecoverAfterAsync(arrival)
        : Node.InvokeAsync((IShardController controller) => controller.RecoverAsync());

    private async Task RecoverAfterAsync(TimeSpan arrival)
    {
        int life = Node.Incarnation;
        await Node.World.Tester.Delay(arrival - Node.World.Now + TimeSpan.FromTicks(1));
        if (Node.Incarnation != life)
            throw new NodeDownException(Node.Address);
        await BeginRecoveryAsync();
    }
}
