using Labs.Framework;

namespace Labs.AuctionLab;

/// <summary>A server that keeps a copy of the bids. Bids only rise, so a late or repeated request does no harm.</summary>
public sealed class AuctionServer : IAuctionServer
{
    private readonly INode _node;
    private readonly Dictionary<string, int> _bids;

    /// <summary>Starts the server, for the first time or after a crash.</summary>
    public AuctionServer(INode node)
    {
        _node = node;
        _bids = node.Persister.Load<SavedBids>()?.Bids ?? [];
        node.Handle((Raise request) => OnRaise(request));
    }

    private Raised OnRaise(Raise request)
    {
        if (request.Amount > _bids.GetValueOrDefault(request.Item))
        {
            _bids[request.Item] = request.Amount;
            _node.Persister.Save(new SavedBids(_bids));
        }

        return new Raised(_bids.GetValueOrDefault(request.Item));
    }
}
