using Labs.KvRaftLab;

namespace Labs.ShardKvLab;

/// <summary>The client library of the sharded service. It promises the same as the clerk of <c>kv-raft</c>, although the keys are in many
/// groups, and move between them. Part A.</summary>
/// <remarks>
/// <para>
/// Your class is <c>public sealed class ShardClerk : IShardClerk</c>, with one constructor, <c>ShardClerk(INode node, IClerk store)</c>.
/// It runs on the client's node. The store contains what your controller has put there. A clerk only reads it. A client waits for
/// each operation to return before it starts the next.
/// </para>
/// <para>
/// <c>GetAsync</c> and <c>PutAsync</c> never give up. They wait until the first group has joined, until a moving shard has arrived, or
/// until a group that is down is up again.
/// </para>
/// </remarks>
public interface IShardClerk : IClerk
{
    /// <summary>Executes several puts at one instant, or none of them, even if their keys are in different groups. Part D.</summary>
    /// <remarks>
    /// <para>The puts are executed if each key has the version that its <see cref="Put"/> names. Gets and puts of other clients see all of
    /// them or none.</para>
    /// <para>The clerk never gives up before it knows the result, so there is no <c>Maybe</c>. If the client crashes, all of the puts are
    /// executed or none, and other clients can soon use the keys again.</para>
    /// </remarks>
    /// <param name="puts">At least one put. Each has a different key.</param>
    /// <returns>Whether the puts were executed. If not, they never will be: a key has another version, a key was in use, or a key's
    /// group was down or cut off. The caller can try again.</returns>
    Task<bool> PutAllAsync(IReadOnlyList<Put> puts);
}
