using Labs.Framework;

namespace Labs.AuctionLab;

/// <summary>A server that keeps a copy of the bids.</summary>
public sealed class AuctionServer : IAuctionServer
{
    /// <summary>Starts the server, for the first time or after a crash.</summary>
    public AuctionServer(INode node)
    {
        // TODO(A): register a handler for your request (node.Handle).
        // TODO(B): load the bids, if any were saved (node.Persister.Load).
    }
}
