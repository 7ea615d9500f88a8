using Labs.Framework;

namespace Labs.Simulation.Tests.Networks;

/// <summary>Checks the rank of a message's second copy among the events of the same instant.</summary>
public sealed class DuplicateTests
{
    [Test]
    public void A_duplicate_has_a_rank_of_its_own() => Assert.That(
        Enumerable.Range(1, 100).Select(Arrivals).Distinct(),
        Is.EquivalentTo(new[] { "1122", "1212", "1221", "2112", "2121", "2211" }));

    // Stored results rely on these orders, but in the labs' recordings a duplicate hardly ever meets another event.
    [Test]
    public void A_seed_keeps_its_order_of_duplicates() =>
        Assert.That(string.Join(' ', Enumerable.Range(1, 8).Select(Arrivals)), Is.EqualTo("2211 1221 1122 1212 2121 1221 1212 2211"));

    // Two requests and their duplicates all arrive at the same instant.
    private static string Arrivals(int seed)
    {
        var world = Worlds.Make((ulong)seed, keepTrace: false);
        world.Network.Profile = Worlds.Steady with { DuplicateRequestPerMille = 1000, DuplicateDelay = new(TimeSpan.Zero, TimeSpan.Zero) };
        var arrivals = new List<int>();
        world.Add(1, node =>
        {
            node.Handle((Echo echo) =>
            {
                arrivals.Add(echo.Number);
                return new Echoed(echo.Number);
            });
            var self = node.Connect("n/0");
            node.Start(() => Task.WhenAll(self.CallAsync(new Echo(1)), self.CallAsync(new Echo(2))));
        });
        world.RunFor(1.Seconds());
        return string.Concat(arrivals);
    }
}
