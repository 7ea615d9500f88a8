namespace Labs.ShardKvLab.Tests;

/// <summary>A scenario's handle on the student's controller, the operator's tool that changes which group serves which shard.</summary>
/// <remarks>The student's code may assume that a call begins only after the previous one has returned, so <c>OneAtATimeAsync</c> queues the
/// calls. <c>Node.InvokeAsync</c> then runs a lambda on the controller's node, with the student's object as its argument. Changes have no
/// time limit here, and their results aren't checked; the methods of <see cref="ShardCluster"/> add both.</remarks>
public sealed class Controller : NodeHandle
{
    internal Controller(SimulatedNode node)
        : base(node, node.Address)
    {
    }

    /// <summary>The cluster that started this controller, or null if the scenario created the node itself.</summary>
    /// <remarks>Without a cluster, queries are queued like other calls and not checked, and recoveries are never held back.</remarks>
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
    /// <remarks>The student's code may assume that no request of a crashed controller reaches the configuration store after a recovery has
    /// begun. So the call is held back while any such request is in flight.</remarks>
    public Task RecoverAsync() => OneAtATimeAsync(BeginRecoveryAsync);

    /// <summary>Fails the trial with <paramref name="message"/> if a change has returned.</summary>
    /// <remarks>Call it while a group that must give or take a shard is down. A change that returns then has skipped that group, so the
    /// shard could have two owners.</remarks>
    internal void CheckUnfinished(Task change, string message)
    {
        if (change.IsCompleted)
            Node.NoteWrongResult(change); // Makes the report point at the student's line that returned.
        Rules.OneOwner.Check(!change.IsCompleted, message);
    }

    private Task CallAsync(Func<IShardController, Task> call) => OneAtATimeAsync(() => Node.InvokeAsync(call));

    private Task<Configuration> BeginQueryAsync()
    {
        var query = Node.InvokeAsync((IShardController controller) => controller.QueryAsync());
        Cluster?.RecordQuery(this, query); // The end of the trial checks the result for nulls and missing owners.
        return query;
    }

    private Task BeginRecoveryAsync() => Cluster?.LastArrivalFromDeadControllers is { } arrival
        ? RecoverAfterArrivalAsync(arrival)
        : Node.InvokeAsync((IShardController controller) => controller.RecoverAsync());

    private async Task RecoverAfterArrivalAsync(TimeSpan arrival)
    {
        int incarnation = Node.Incarnation;
        // The extra tick puts the recovery strictly after the arrival.
        await Node.World.Tester.Delay(arrival - Node.World.Now + TimeSpan.FromTicks(1));
        // A crash during the wait ends the call, even if the controller has restarted since.
        if (Node.Incarnation != incarnation)
            throw new NodeDownException(Node.Address);
        // This checks again for requests in flight, because another controller may have crashed during the wait.
        await BeginRecoveryAsync();
    }
}
