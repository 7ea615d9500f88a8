namespace Labs.ShardKvLab.Tests;

/// <summary>A scenario's handle on the student's controller, the operator's tool that changes which group serves which shard.</summary>
/// <remarks>The lab promises a controller one call at a time. So if this controller is busy, a change or a recovery is queued behind the
/// earlier calls.</remarks>
public sealed class Controller : NodeHandle
{
    internal Controller(SimulatedNode node)
        : base(node, node.Address)
    {
    }

    /// <summary>The cluster that started this controller, or null if the scenario created the node itself.</summary>
    internal ShardCluster? Cluster { get; init; }

    /// <summary>Gets the current configuration.</summary>
    /// <remarks>If this controller is busy, a new controller is started to run the query. That lets a scenario query while a change is
    /// stuck waiting for a group.</remarks>
    public Task<Configuration> QueryAsync() => HasOpenCall && Cluster is not null
        ? Cluster.AddController().QueryAsync()
        : OneAtATimeAsync(BeginQueryAsync);

    /// <summary>Adds a group to the configuration.</summary>
    public Task JoinAsync(Group group)
    {
        var contract = group.Contract;
        return CallAsync(controller => controller.JoinAsync(contract));
    }

    /// <summary>Removes a group from the configuration.</summary>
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

    /// <summary>Asks this controller to complete a change that another controller began.</summary>
    /// <remarks>The lab promises that when a recovery begins, the requests of crashed controllers to the configuration store have arrived
    /// or are lost. So the call is held back while any such request is in flight.</remarks>
    public Task RecoverAsync() => OneAtATimeAsync(BeginRecoveryAsync);

    /// <summary>Fails the trial with <paramref name="message"/> if a change has returned. Call it while a group that the change needs is
    /// down.</summary>
    internal void CheckUnfinished(Task change, string message)
    {
        if (change.IsCompleted)
            Node.NoteWrongResult(change);
        Rules.OneOwner.Check(!change.IsCompleted, message);
    }

    private Task CallAsync(Func<IShardController, Task> call) => OneAtATimeAsync(() => Node.InvokeAsync(call));

    private Task<Configuration> BeginQueryAsync()
    {
        var query = Node.InvokeAsync((IShardController controller) => controller.QueryAsync());
        Cluster?.NoteQuery(this, query);
        return query;
    }

    private Task BeginRecoveryAsync() => Cluster?.LastArrivalFromDeadControllers is { } arrival
        ? RecoverAfterArrivalAsync(arrival)
        : Node.InvokeAsync((IShardController controller) => controller.RecoverAsync());

    private async Task RecoverAfterArrivalAsync(TimeSpan arrival)
    {
        int incarnation = Node.Incarnation;
        await Node.World.Tester.Delay(arrival - Node.World.Now + TimeSpan.FromTicks(1));
        // A crash during the wait ends the call, even if the controller has restarted since.
        if (Node.Incarnation != incarnation)
            throw new NodeDownException(Node.Address);
        // This checks again for requests in flight, because another controller may have crashed during the wait.
        await BeginRecoveryAsync();
    }
}
