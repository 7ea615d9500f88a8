using Labs.Framework;
using Labs.KvRaftLab;

namespace Labs.ShardKvLab;

/// <summary>Changes the configuration and moves the shards. Any number of controllers may work at the same time, and crash at any
/// time.</summary>
/// <remarks>A controller first stores its plan, so that any other controller can continue it. All orders can be repeated, so it doesn't
/// matter how far the first one got.</remarks>
public sealed class ShardController : IShardController
{
    // These attempts take a few seconds, which is longer than an election.
    private const int AttemptsBeforeLook = 60;

    private static readonly TimeSpan Pause = 20.Milliseconds();

    private readonly INode _node;
    private readonly IClerk _store;
    private readonly GroupPeers _groups;

    /// <summary>Creates a controller on an operator's node.</summary>
    public ShardController(INode node, IClerk store) => (_node, _store, _groups) = (node, store, new GroupPeers(node));

    /// <inheritdoc/>
    public async Task<Configuration> QueryAsync() => (await Plan.ReadAsync(_store)).Plan.Current;

    /// <inheritdoc/>
    public Task JoinAsync(ServerGroup group) => ChangeAsync(current => current.With(group));

    /// <inheritdoc/>
    public Task LeaveAsync(int group) => ChangeAsync(current => current.Without(group));

    /// <inheritdoc/>
    public Task MoveAsync(int shard, int group) => ChangeAsync(current => current.WithOwner(shard, group));

    /// <inheritdoc/>
    public Task RecoverAsync() => ChangeAsync(current => current);

    /// <summary>Completes the change that is under way, and then makes a new one, until there is nothing left to change.</summary>
    private async Task ChangeAsync(Func<Configuration, Configuration> change)
    {
        while (true)
        {
            var (plan, version) = await Plan.ReadAsync(_store);
            if (plan.Next is { } next)
            {
                if (await MoveShardsAsync(plan.Current, next))
                    await new Plan(next, null).ReplaceAsync(_store, version);
                continue;
            }

            next = change(plan.Current);
            if (next.Number == plan.Current.Number)
                return;
            await new Plan(plan.Current, next).ReplaceAsync(_store, version);
        }
    }

    /// <summary>Moves all shards that get another owner, in parallel.</summary>
    /// <returns>Whether all shards are in place. If not, another controller is ahead of this one.</returns>
    private async Task<bool> MoveShardsAsync(Configuration current, Configuration next)
    {
        var moves = Enumerable.Range(0, Shards.Count)
            .Where(shard => current.Owners[shard] != next.Owners[shard])
            .Select(shard => MoveAsync(shard, next.Number, current.OwnerOf(shard), next.OwnerOf(shard)!));
        return (await Task.WhenAll(moves)).All(isInPlace => isInPlace);
    }

    private async Task<bool> MoveAsync(int shard, int number, ServerGroup? from, ServerGroup to)
    {
        if (from is null)
            return await OrderAsync(to, new InstallCommand(shard, number, ShardContent.Empty)) is { Outcome: Outcome.Done };

        var frozen = await OrderAsync(from, new FreezeCommand(shard, number));
        if (frozen.Outcome == Outcome.Outdated)
            return false;
        // The old owner deletes the content only after the new owner has it.
        if (frozen.Content is not { } content)
            return true;
        return await OrderAsync(to, new InstallCommand(shard, number, content)) is { Outcome: Outcome.Done }
            && await OrderAsync(from, new DeleteCommand(shard, number)) is { Outcome: Outcome.Done };
    }

    /// <summary>Repeats an order until the group has executed it, or another controller has completed the change.</summary>
    private async Task<Answer> OrderAsync(ServerGroup group, ShardCommand order)
    {
        for (var attempts = 1; ; attempts++)
        {
            if (await _groups.Of(group).AskAsync(order) is { } answer)
                return answer;
            // Once the change is complete, the group may have left and been shut down. Then it never answers.
            if (attempts % AttemptsBeforeLook == 0 && (await QueryAsync()).Number >= order.Number)
                return new Answer(Outcome.Outdated);
            await _node.Delay(Pause);
        }
    }
}
