using Labs.Framework;

namespace Labs.BroadcastLab;

/// <summary>Uniform causal broadcast. Each server relays each value, and delivers it when a majority has it and its past is
/// delivered.</summary>
public sealed class BroadcastServer : IBroadcastServer
{
    private const int FirstPauseMilliseconds = 250;
    private const int PauseMillisecondsMax = 2000;

    private readonly INode _node;
    private readonly Action<int> _deliver;

    // For each value that this server has seen, the servers that are known to have it.
    private readonly Dictionary<int, HashSet<int>> _holders = [];
    private readonly List<Post> _waiting = [];

    // For each sender, the number of its values that this server has delivered.
    private readonly int[] _delivered;
    private int _broadcasts;

    /// <summary>Starts the server. It delivers a value by calling <paramref name="deliver"/>.</summary>
    public BroadcastServer(INode node, Action<int> deliver)
    {
        _node = node;
        _deliver = deliver;
        _delivered = new int[node.GroupSize];
        node.Handle((Relay relay) =>
        {
            Learn(relay.Post, relay.Holder);
            return new Received();
        });
    }

    /// <inheritdoc/>
    public void Broadcast(int value)
    {
        int[] past = [.. _delivered];
        // This server's earlier values precede the new one, even if they still wait for their majority.
        past[_node.Id] = _broadcasts;
        _broadcasts++;
        Learn(new Post(_node.Id, past, value), _node.Id);
    }

    private void Learn(Post post, int holder)
    {
        bool isNew = _holders.TryAdd(post.Value, [_node.Id]);
        if (isNew)
        {
            _waiting.Add(post);
            foreach (var peer in _node.Others)
                _node.Start(() => RelayAsync(peer, post));
        }

        _holders[post.Value].Add(holder);
        DeliverReady();
    }

    // A server that has stopped looks like one that is cut off, so this never gives up.
    private async Task RelayAsync(IPeer peer, Post post)
    {
        int pause = FirstPauseMilliseconds;
        while (true)
        {
            var reply = await peer.CallAsync(new Relay(_node.Id, post));
            if (reply is not null)
                return;
            await _node.Delay(pause.Milliseconds());
            pause = Math.Min(2 * pause, PauseMillisecondsMax);
        }
    }

    // One delivery can make other values ready.
    private void DeliverReady()
    {
        while (_waiting.Find(IsReady) is { } post)
        {
            _waiting.Remove(post);
            _delivered[post.Sender]++;
            _deliver(post.Value);
        }
    }

    // Each majority has a correct server, which relays the value to all others.
    private bool IsReady(Post post) => _holders[post.Value].Count >= _node.Majority && IsPastDelivered(post);

    private bool IsPastDelivered(Post post) => Enumerable.Range(0, _node.GroupSize).All(id => _delivered[id] >= post.Past[id]);
}
