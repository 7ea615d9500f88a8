// Servers_greet_each_other fails (budget): log lines in one run
using Labs.Framework;

namespace Labs.Toy;

public sealed class Toy(INode node, IToyHost host) : ToyServer(node, host)
{
    protected override HelloReply OnHello(Hello hello)
    {
        for (int line = 0; line < 200_000; line++)
            Node.Log($"greeted by {hello.From}, and logging it again");
        return base.OnHello(hello);
    }
}
