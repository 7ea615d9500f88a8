// Differs from the reference: no clocks. Each server copies its list of values to each peer, in order and in batches.
using Labs.Framework;

namespace Labs.BroadcastLab;

/// <summary>A server whose log has each value after all that precede it. It delivers the prefix that a majority has confirmed.</summary>
public sealed class BroadcastServer : IBroadcastServer
{
    private readonly INode _node;
    private readonly Action<int> _deliver;
    private readonly List<int> _log = [];
    private readonly int[] _confirmed;
    private int _next;

    public BroadcastServer(INode node, Action<int> deliver)
    {
        _node = node;
        _deliver = deliver;
        _confirmed = new int[node.GroupSize];
        node.Handle((Batch batch) =>
        {
            _log.AddRange([.. batch.Values.Except(_log)]);
            return new Stored();
        });
        foreach (var peer in node.Others)
            node.Every(200.Milliseconds(), () => CopyAsync(peer));
    }

    public void Broadcast(int value) => _log.Add(value);

    private async Task CopyAsync(IPeer peer)
    {
        int end = _log.Count;
        if (_confirmed[peer.Id] == end)
            return;
        var stored = await peer.CallAsync(new Batch(_log[_confirmed[peer.Id]..]));
        if (stored is null)
            return;
        _confirmed[peer.Id] = end;
        for (; 1 + _confirmed.Count(length => length > _next) >= _node.Majority; _next++)
            _deliver(_log[_next]);
    }
}
