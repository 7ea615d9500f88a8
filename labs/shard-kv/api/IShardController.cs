namespace Labs.ShardKvLab;

/// <summary>An operator's tool that changes the configuration, and moves the shards that get another owner. Part A.</summary>
/// <remarks>
/// <para>
/// Your class is <c>public sealed class ShardController : IShardController</c>, with one constructor, <c>ShardController(INode node,
/// IClerk store)</c>. The store is a key/value service with the contract of <c>kv-raft</c>. At the beginning, it is empty: your code
/// chooses the keys, and stores the configuration. The store never fails, but its answers can get lost, so a put can return <c>Maybe</c>.
/// </para>
/// <para>
/// A controller is not a server. An operator starts one, changes the configuration, and ends it. Each call returns before the operator
/// begins the next one.
/// </para>
/// <para>
/// A change returns when it is complete: the new configuration is stored, and the new owners serve their shards. If a group that must give
/// or take a shard is down, the change waits until the group is up again.
/// </para>
/// <para>
/// In part C, several controllers work at once. A change that finds another one under way completes that one first, and doesn't wait for
/// its controller. A change also returns if another controller has completed it, even if one of its groups has been shut down since.
/// </para>
/// </remarks>
public interface IShardController
{
    /// <summary>Returns the current configuration: the last one whose change is complete.</summary>
    Task<Configuration> QueryAsync();

    /// <summary>Adds a group, and gives it its share of the shards. The first group gets all of them.</summary>
    /// <remarks>If the group has already joined, nothing changes.</remarks>
    Task JoinAsync(ServerGroup group);

    /// <summary>Moves all shards of a group to the other groups, and removes it. Then it may be shut down.</summary>
    /// <remarks>If the group hasn't joined, nothing changes. The tests never remove the last group.</remarks>
    /// <param name="group">The group's number.</param>
    Task LeaveAsync(int group);

    /// <summary>Moves one shard to a group.</summary>
    /// <remarks>If the group already serves the shard, nothing changes.</remarks>
    /// <param name="shard">The shard, from 0.</param>
    /// <param name="group">The number of a group that has joined.</param>
    Task MoveAsync(int shard, int group);

    /// <summary>Completes the change that another controller has begun, if there is one. Part B.</summary>
    /// <remarks>In part B, an operator calls this first if another controller has crashed. By then, the dead controller's requests to the
    /// store have arrived or are lost. In part C, the other controller may only be slow, and an operator may also begin a change
    /// without this call.</remarks>
    Task RecoverAsync();
}
