// Differs from the reference: the values form a graph, and a server counts the replies to its own relays.
using Labs.Framework;

namespace Labs.BroadcastLab;

/// <summary>A server that delivers a value when a majority has replied to its relays, and the predecessors are delivered.</summary>
public sealed class BroadcastServer : IBroadcastServer
{
    private readonly INode _node;
    private readonly Action<int> _deliver;
    private readonly Dictionary<int, int> _copies = [];
    private readonly HashSet<int> _done = [];
    private readonly List<Entry> _safe = [];
    private List<int> _frontier = [];

    public BroadcastServer(INode node, Action<int> deliver)
    {
        _node = node;
        _deliver = deliver;
        node.Handle((Entry entry) =>
        {
            Spread(entry);
            return new Stored();
        });
    }

    public void Broadcast(int value)
    {
        Spread(new Entry(value, [.. _frontier.Distinct()]));
        _frontier = [value];
    }

    private void Spread(Entry entry)
    {
        if (_copies.ContainsKey(entry.Value))
            return;
        _copies[entry.Value] = 1;
        foreach (var peer in _node.Others)
            _node.Start(() => StoreAsync(peer, entry));
    }

    private async Task StoreAsync(IPeer peer, Entry entry)
    {
        while (await peer.CallAsync(entry, 3.Seconds()) is null)
            await _node.Delay(5.Seconds());
        _copies[entry.Value]++;
        if (_copies[entry.Value] == _node.Majority)
            _safe.Add(entry);
        while (_safe.Find(one => one.Predecessors.All(_done.Contains)) is { } ready)
        {
            _safe.Remove(ready);
            _done.Add(ready.Value);
            _frontier = [.. _frontier.Except(ready.Predecessors), ready.Value];
            _deliver(ready.Value);
        }
    }
}
