using Labs.Framework;

namespace Labs.BroadcastLab;

/// <summary>A server that delivers only its own values, and sends nothing.</summary>
public sealed class BroadcastServer : IBroadcastServer
{
    private readonly Action<int> _deliver;

    public BroadcastServer(INode node, Action<int> deliver) => _deliver = deliver;

    public void Broadcast(int value) => _deliver(value);
}
