using Labs.Framework;
using Labs.Testing;

namespace Labs.Toy.Tests;

/// <summary>The toy lab's scenarios.</summary>
public sealed class GreetingTests
{
    /// <summary>Each server greets all others repeatedly.</summary>
    [Scenario(Part = "A", LimitSeconds = 60)]
    public async Task Servers_greet_each_other(ToyCluster cluster)
    {
        for (int from = 0; from < cluster.Servers.Count; from++)
        {
            for (int to = 0; to < cluster.Servers.Count; to++)
            {
                if (from != to)
                    await ExpectGreetings(cluster, from, to, 3);
            }
        }
    }

    /// <summary>A server answers each call, including later ones.</summary>
    [Scenario(Part = "A", LimitSeconds = 60)]
    public async Task A_server_answers(ToyCluster cluster)
    {
        for (int i = 0; i < 3; i++)
        {
            string answer = await cluster.Servers[i].InvokeAsync((IToy toy) => toy.Ask("well?"));
            Expect.Safety(answer == "well?", $"server {i} answered '{answer}' to 'well?'; look at Ask");
            await cluster.World.Tester.Delay(300.Milliseconds());
        }
    }

    /// <summary>After a crash and a restart, only the new incarnation of the server sends greetings.</summary>
    [Scenario(Part = "B", LimitSeconds = 60)]
    public async Task A_restarted_server_greets_again(ToyCluster cluster)
    {
        await ExpectGreetings(cluster, 0, 1, 1);
        cluster.Servers[0].Crash();
        await cluster.World.Tester.Delay(1.Seconds());
        cluster.Servers[0].Start();
        await ExpectGreetings(cluster, 0, 1, cluster.Greetings(0, 1) + 2);
    }

    private static Task<object> ExpectGreetings(ToyCluster cluster, int from, int to, int count) => Polling.WithinAsync(
        cluster.World,
        5.Seconds(),
        $"greeting {count} of server {from} at server {to}",
        () => Task.FromResult(cluster.Greetings(from, to) >= count ? new object() : null));
}
