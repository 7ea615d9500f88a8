using Labs.BroadcastLab.Tests;

namespace Labs.BroadcastLab.MyTests;

// Your own tests, which give no points. Run them with: ./lab grade broadcast --mine
// labs/REFERENCE.md#your-own-tests explains them, and ../tests has more examples.
public sealed class MyScenarios
{
    [Scenario(Part = "A")]
    public async Task Two_servers_go_on_without_the_third(BroadcastProtocol protocol)
    {
        protocol.Servers[2].Stop();
        await protocol.BroadcastAsync(protocol.Servers[0], 7);
        await protocol.FinishAsync();
        Expect.Safety(protocol.Deliveries.Count == 2, $"there were {protocol.Deliveries.Count} deliveries");
    }
}
