using Labs.GossipLab.Tests;

namespace Labs.GossipLab.MyTests;

// Your own tests, which give no points. Run them with: ./lab grade gossip --mine
// labs/README.md#your-own-tests explains them. The lab's rules are checked, so a test only says what happens.
public sealed class MyScenarios
{
    [Scenario(Part = "B")]
    public async Task A_server_that_was_cut_off_catches_up(GossipProtocol protocol)
    {
        protocol.Isolate(protocol.Servers[2]);
        await protocol.RequestAsync(protocol.Servers[0], protocol.Offers, 7);
        await protocol.PassAsync(30.Seconds());
        await protocol.FinishAsync();
    }
}
