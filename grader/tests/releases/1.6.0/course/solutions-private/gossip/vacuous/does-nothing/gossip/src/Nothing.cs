// A solution that does nothing must get no points. Check that with: ./lab mutants gossip --variants
using Labs.Framework;

namespace Labs.GossipLab;

public sealed class IdleServer : IGossipServer
{
    public IdleServer(INode node)
    {
    }

    public int Highest => 0;

    public void Offer(int number)
    {
    }
}
