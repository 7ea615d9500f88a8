using Labs.Framework;

namespace Labs.AuctionLab;

/// <summary>The client's library.</summary>
public sealed class AuctionClerk : IAuctionClerk
{
    /// <summary>Creates the clerk on the client's node.</summary>
    public AuctionClerk(INode node, IReadOnlyList<string> serverAddresses)
    {
        // TODO(A): connect to the servers (node.Connect).
    }

    /// <inheritdoc/>
    public Task BidAsync(string item, int amount) => throw new NotImplementedException("AuctionClerk.BidAsync: part A is not written yet");

    /// <inheritdoc/>
    public Task<int> HighestAsync(string item) => throw new NotImplementedException("AuctionClerk.HighestAsync: part A is not written yet");
}
