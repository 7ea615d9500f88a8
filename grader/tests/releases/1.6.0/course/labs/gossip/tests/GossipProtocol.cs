namespace Labs.GossipLab.Tests;

/// <summary>The declaration of the protocol, from which Labs makes the scenarios, the rules and <c>./lab run</c>.</summary>
/// <remarks><c>framework/LAB-AUTHORS.md</c> explains each line.</remarks>
public sealed class GossipProtocol : Protocol<IGossipServer>
{
    /// <summary>Declares the servers, their faults, their events and the properties.</summary>
    public GossipProtocol(Trial trial)
        : base(trial)
    {
        AddServers(Harm.Messages | Harm.Cut | Harm.Stop, node => Subject.Create<IGossipServer>(node));
        GroupSizes = [3, 5];
        Offers = Request("offer", NewNumber, (server, number) => server.Offer(number));
        Highest = View("highest", server => server.Highest);

        Always("no-creation", "A server shows 0, or a number that was offered.", Highest, shown =>
            Require(shown.Value == 0 || Offers.Find(shown.Value) is not null, "no server was offered this number"));

        // Without this rule, servers that do nothing would agree on 0, and get all points.
        Eventually("validity", "Within {}, a correct server shows at least each number that it was offered.", 15.Seconds(), server =>
            RequireAtLeast(server, Offers.At(server)));
        Eventually("agreement", "Within {}, all correct servers show the highest number that one has shown.", 15.Seconds(), server =>
            RequireAtLeast(server, Correct.SelectMany(Highest.At)));
    }

    /// <summary>The offers so far.</summary>
    public EventLog<int> Offers { get; }

    /// <summary>The numbers that the servers have shown so far.</summary>
    public EventLog<int> Highest { get; }

    private void RequireAtLeast(int server, IEnumerable<ProtocolEvent<int>> causes)
    {
        int shown = Highest.Latest(server)?.Value ?? 0;
        foreach (var cause in causes)
            Require(shown >= cause.Value, $"it shows only {shown}", because: cause);
    }
}
