namespace Labs.AuctionLab;

/// <summary>The library with which a client takes part in auctions. A client does one operation at a time.</summary>
/// <remarks>Your class has one constructor, <c>(INode node, IReadOnlyList&lt;string&gt; serverAddresses)</c>. Both operations keep trying
/// until they have succeeded, however long that takes.</remarks>
public interface IAuctionClerk
{
    /// <summary>Offers an amount for an item. A bid that is not higher than an earlier one changes nothing.</summary>
    /// <param name="item">The item's name; any string.</param>
    /// <param name="amount">The amount, at least 1.</param>
    Task BidAsync(string item, int amount);

    /// <summary>Returns the highest bid for an item; 0 if there is none.</summary>
    /// <param name="item">The item's name; any string.</param>
    Task<int> HighestAsync(string item);
}
