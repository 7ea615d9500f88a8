using Labs.BroadcastLab.Tests;

namespace Labs.BroadcastLab.MyTests;

// The handout's claim is false. To run this scenario, copy the file to labs/broadcast/my-tests.
// Neither of two concurrent values precedes the other, so each server delivers the one that is ready first.
public sealed class Claim
{
    [Scenario(Part = "C")]
    public async Task All_servers_deliver_in_the_same_order(BroadcastProtocol protocol)
    {
        await protocol.BroadcastAsync(protocol.Servers[0], 7);
        await protocol.BroadcastAsync(protocol.Servers[1], 3);
        await protocol.FinishAsync();
        Expect.Safety(protocol.Deliveries.At(0)[0].Value == protocol.Deliveries.At(1)[0].Value, "servers 0 and 1 begin with different values");
    }
}
