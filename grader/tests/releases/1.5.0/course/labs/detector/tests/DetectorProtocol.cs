namespace Labs.DetectorLab.Tests;

public sealed class DetectorProtocol : Protocol<IDetector>
{
    public DetectorProtocol(Trial trial)
        : base(trial)
    {
        AddServers(Harm.Messages | Harm.Cut | Harm.Stop, node => Subject.Create<IDetector>(node));
        var suspects = View("suspects", server => server.Suspects.Order().ToArray());

        Eventually("exact", "Within {}, a server suspects exactly the stopped ones.", 10.Seconds(), server =>
        {
            foreach (var other in Servers)
                Require(suspects.Latest(server)!.Value.Contains(other.Id) != Correct.Contains(other.Id), $"it is wrong about {other}");
        });
        WhileHealthy("accurate", "While the network works, no server that is up is suspected.", suspects, change =>
        {
            foreach (int other in change.Value)
                Require(!Up.Contains(other), $"server {other} is up");
        }, despite: Harm.Stop);
        BudgetPerSecond("cheap", "A server makes at most {} calls a second.", 50, "calls", () => Network.Calls / Servers.Count);
    }
}
