using Labs.AuctionLab.Tests;

namespace Labs.AuctionLab.MyTests;

// Your own tests, which give no points. Run them with: ./lab grade auction --mine
// labs/README.md#your-own-tests explains them. Each answer is checked against the model, so a test only says what happens.
public sealed class MyScenarios
{
    [Scenario(Part = "B")]
    public async Task A_bid_survives_a_crash_of_all_servers(AuctionService service)
    {
        service.PatienceRule = service.AfterFaults;
        await service.Bid(service.Clients[0], "lamp", 20);
        service.CrashAll();
        service.RestartAll();
        await service.Highest(service.Clients[1], "lamp");
    }
}
