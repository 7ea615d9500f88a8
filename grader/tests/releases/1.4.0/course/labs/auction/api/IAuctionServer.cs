namespace Labs.AuctionLab;

/// <summary>One of the servers that keep the bids.</summary>
/// <remarks>Your class has one constructor, <c>(INode node)</c>. It runs again after each crash, and registers the handlers of your
/// messages.</remarks>
public interface IAuctionServer;
