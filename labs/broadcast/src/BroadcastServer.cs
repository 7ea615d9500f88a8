using Labs.Framework;

namespace Labs.BroadcastLab;

/// <summary>A server that broadcasts values to its group, and delivers those of all servers.</summary>
public sealed class BroadcastServer : IBroadcastServer
{
    private readonly INode _node;
    private readonly Action<int> _deliver;

    /// <summary>Starts the server. It delivers a value by calling <paramref name="deliver"/>.</summary>
    public BroadcastServer(INode node, Action<int> deliver)
    {
        _node = node;
        _deliver = deliver;

        // TODO(A): define records for a request and its reply, and register a handler with node.Handle.
        // TODO(B): deliver a value only when it can no longer be lost.
        // TODO(C): hold a value back until all values that precede it are delivered.
        throw new NotImplementedException("BroadcastServer: part A is not written yet");
    }

    /// <inheritdoc/>
    public void Broadcast(int value)
    {
        // TODO(A): send the value to each server in _node.Others. This method can't await, so use _node.Start.
        throw new NotImplementedException("BroadcastServer.Broadcast: part A is not written yet");
    }
}
