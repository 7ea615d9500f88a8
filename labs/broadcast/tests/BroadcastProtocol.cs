namespace Labs.BroadcastLab.Tests;

/// <summary>The servers, their faults, and the rules. Labs makes most of the scenarios from this class.</summary>
public sealed class BroadcastProtocol : Protocol<IBroadcastServer>
{
    /// <summary>All faults of the lab.</summary>
    public const Harm Faults = Harm.Messages | Harm.Pause | Harm.Cut | Harm.Stop;

    // The reference needs up to 2.1 s. A solution may first wait for a call's default timeout of 10 s.
    private static readonly TimeSpan Limit = 15.Seconds();

    /// <summary>Declares the protocol.</summary>
    public BroadcastProtocol(Trial trial)
        : base(trial)
    {
        Broadcasts = Request("broadcast", NewNumber, (server, value) => server.Broadcast(value));
        Deliveries = Upcall<int>("deliver");
        AddServers(Faults, node => Subject.Create<IBroadcastServer>(node, Deliveries.Record));
        GroupSizes = [3, 4, 5];
        Timeout = 250.Milliseconds();
        Parts = ("A", "A", "C");

        FromPart("A");
        Always("no-creation", "A server delivers only values that were broadcast.", Deliveries, delivery =>
            Require(Broadcasts.Find(delivery.Value) is not null, "no server has broadcast this value"));
        Always("no-duplication", "A server delivers each value at most once.", Deliveries, RequireFirst);
        Eventually("validity", "If a correct server broadcasts a value, it delivers that value within {}.", Limit, server =>
            RequireDelivered(server, Broadcasts.At(server)));
        Eventually("agreement", "If a correct server delivers a value, all correct servers deliver it within {}.", Limit, server =>
            RequireDelivered(server, Correct.SelectMany(Deliveries.At)));

        // The reference needs 6 calls.
        BudgetPerRequest(
            "few-calls",
            "Without faults, a group of three servers makes a total of at most {} calls for each value that is broadcast.",
            30,
            "calls",
            () => Network.Calls);
        BudgetPerSecond(
            "quiet",
            "If no server has stopped, the servers must eventually fall silent. Once 15 s have passed since both the last fault and "
            + "the last broadcast, they make {} calls.",
            0,
            "calls",
            () => Network.Calls);

        FromPart("B");
        Eventually(
            "uniform-agreement",
            "If any server delivers a value, even one that then stops, all correct servers deliver it within {}.",
            Limit,
            server => RequireDelivered(server, Deliveries));

        FromPart("C");
        Always(
            "fifo-order",
            "If a server broadcasts value A and later value B, no server delivers B until it has delivered A.",
            Deliveries,
            delivery => RequireEarlier(delivery, Broadcasts));
        Always(
            "causal-order",
            "If a server has already delivered value A when it broadcasts value B, no server delivers B until it has delivered A.",
            Deliveries,
            delivery => RequireEarlier(delivery, Deliveries));
    }

    /// <summary>The calls of <see cref="IBroadcastServer.Broadcast"/> so far.</summary>
    public EventLog<int> Broadcasts { get; }

    /// <summary>The deliveries so far.</summary>
    public EventLog<int> Deliveries { get; }

    /// <summary>Lets a server broadcast a value that is new in this trial.</summary>
    public Task BroadcastAsync(NodeHandle server, int value) => RequestAsync(server, Broadcasts, value);

    private void RequireFirst(ProtocolEvent<int> delivery)
    {
        var first = Deliveries.Find(delivery.Value, at: delivery.Server);
        Require(first == delivery, "it has already delivered this value", because: first);
    }

    private void RequireDelivered(int server, IEnumerable<ProtocolEvent<int>> causes)
    {
        foreach (var cause in causes)
            Require(Deliveries.Find(cause.Value, at: server) is not null, $"it has not delivered {cause.Value}", because: cause);
    }

    private void RequireEarlier(ProtocolEvent<int> delivery, EventLog<int> log)
    {
        // The rule no-creation has been checked first.
        var broadcast = Broadcasts.Find(delivery.Value)!;
        var past = log.Before(broadcast);
        // Without an earlier value, the rule must not count as applied.
        if (!past.Any())
            return;
        var missing = past.FirstOrDefault(earlier => Deliveries.Find(earlier.Value, at: delivery.Server) is null);
        Require(
            missing is null,
            $"it has not delivered {missing?.Value}, which precedes {delivery.Value} from server {broadcast.Server}",
            because: missing);
    }
}
