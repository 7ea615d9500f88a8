// Servers_greet_each_other fails (busy-loop): is stuck in a loop that never ends
using Labs.Framework;

namespace Labs.Toy;

public sealed class Toy(INode node, IToyHost host) : ToyServer(node, host)
{
    protected override HelloReply OnHello(Hello hello)
    {
        while (hello is not null)
            Node.Log($"greeted by {hello.From}, and logging it again");
        return base.OnHello(hello);
    }
}
