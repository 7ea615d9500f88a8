using Labs.Framework;

namespace Labs.GossipLab;

/// <summary>A server that keeps telling each peer the highest number that it knows.</summary>
public sealed class GossipServer : IGossipServer
{
    private static readonly TimeSpan Period = 500.Milliseconds();

    /// <summary>Starts the server.</summary>
    public GossipServer(INode node)
    {
        node.Handle((HighestKnown known) =>
        {
            Offer(known.Number);
            return new HighestNoted();
        });

        // Each peer has its own loop, so that a silent one holds up no other.
        foreach (var peer in node.Others)
            node.Every(Period, () => peer.CallAsync(new HighestKnown(Highest), Period));
    }

    /// <inheritdoc/>
    public int Highest { get; private set; }

    /// <inheritdoc/>
    public void Offer(int number) => Highest = Math.Max(Highest, number);
}
