using Labs.Framework;

namespace Labs.AuctionLab;

/// <summary>Asks a server to raise an item's bid to at least an amount. With the amount 0, it only asks for the bid.</summary>
public sealed record Raise(string Item, int Amount) : IRequest<Raised>;

/// <summary>The highest bid that the server knows for the item.</summary>
public sealed record Raised(int Amount);

/// <summary>A server's state on its disk.</summary>
public sealed record SavedBids(Dictionary<string, int> Bids);
