namespace Labs.ShardKvLab.Tests;

/// <summary>A controller, as a scenario uses it.</summary>
public sealed class Controller : NodeHandle
{
    internal Controller(SimulatedNode node)
        : base(node, node.Address)
    {
    }

    /// <summary>Gets the current configuration.</summary>
    public Task<Configuration> QueryAsync() => Node.InvokeAsync((IShardController controller) => controller.QueryAsync());

    /// <summary>Lets a group join.</summary>
    public Task JoinAsync(Group group)
    {
        var contract = group.Contract;
        return Node.InvokeAsync((IShardController controller) => controller.JoinAsync(contract));
    }

    /// <summary>Lets a group leave.</summary>
    public Task LeaveAsync(Group group)
    {
        var id = group.Id;
        return Node.InvokeAsync((IShardController controller) => controller.LeaveAsync(id));
    }

    /// <summary>Moves a shard to a group.</summary>
    public Task MoveAsync(int shard, Group group)
    {
        var id = group.Id;
        return Node.InvokeAsync((IShardController controller) => controller.MoveAsync(shard, id));
    }

    /// <summary>Lets the controller complete a change that another one has begun.</summary>
    public Task RecoverAsync() => Node.InvokeAsync((IShardController controller) => controller.RecoverAsync());

    /// <summary>Checks that a change which needs a group that is down has not returned.</summary>
    internal void CheckUnfinished(Task change, string seen)
    {
        if (change.IsCompleted)
            Node.NoteWrongResult(change);
        Rules.OneOwner.Check(!change.IsCompleted, seen);
    }
}
