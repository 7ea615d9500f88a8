using Labs.Framework;

namespace Labs.GossipLab;

/// <summary>A server that spreads the highest number.</summary>
public sealed class GossipServer : IGossipServer
{
    /// <summary>Starts the server.</summary>
    public GossipServer(INode node)
    {
        // TODO(A): register a handler for your request (node.Handle), and send that request to the peers (node.Others).
    }

    /// <inheritdoc/>
    public int Highest { get; private set; }

    /// <inheritdoc/>
    public void Offer(int number) => throw new NotImplementedException("GossipServer.Offer: part A is not written yet");
}
