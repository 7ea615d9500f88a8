namespace Labs.BroadcastLab.Tests;

/// <summary>Specifies reliable, uniform and causal broadcast as properties of two event logs: the broadcasts and the deliveries.</summary>
/// <remarks>
/// <para>Labs generates most of the lab's scenarios, and the rules in its README, from the declarations in the constructor. A rule's first
/// two arguments are its id and its sentence, in which <c>{}</c> stands for the limit.</para>
/// <para>An <c>Always</c> property is checked at each delivery. An <c>Eventually</c> property must hold at each <i>correct</i> server (one
/// that never stops) within a time limit after the last fault and the last broadcast. A check gets the new delivery or the server's number,
/// and calls <c>Require</c> with a condition, the text for its failure, and optionally the event that the report should point to.</para>
/// <para>The order of the declarations matters. The properties after <c>FromPart</c> apply only in that part of the lab and in later parts.
/// And the checks of delivery order assume that no-creation has passed.</para>
/// </remarks>
public sealed class BroadcastProtocol : Protocol<IBroadcastServer>
{
    /// <summary>The lab's faults: messages are lost, late or duplicated, and servers are paused, cut off or stopped for good.</summary>
    public const Harm Faults = Harm.Messages | Harm.Pause | Harm.Cut | Harm.Stop;

    // The time limit of the Eventually properties. The reference solution needs up to 2.1 s, but another solution may first wait out a
    // call's default timeout of 10 s. The sentence of the rule "quiet" repeats this limit, and must be kept in step by hand.
    private static readonly TimeSpan Limit = 15.Seconds();

    /// <summary>Declares the protocol.</summary>
    public BroadcastProtocol(Trial trial)
        : base(trial)
    {
        // A request is a call from the tests to a server, here with a fresh number each time. An upcall goes from a server to the tests.
        Broadcasts = Request("broadcast", NewNumber, (server, value) => server.Broadcast(value));
        Deliveries = Upcall<int>("deliver");
        AddServers(Faults, node => Subject.Create<IBroadcastServer>(node, Deliveries.Record));
        // The numbers of servers to test with. Generated searches pick any of them, and labs run uses the first.
        GroupSizes = [3, 4, 5];
        // Generated faults last for times below, around and above this typical timeout of a solution.
        Timeout = 250.Milliseconds();
        // The parts of the lab under which the generated scenarios are graded: those without faults, with one fault, and with all faults.
        Parts = ("A", "A", "C");

        FromPart("A");
        Always("no-creation", "A server delivers only values that were broadcast.", Deliveries, delivery =>
            Require(Broadcasts.Find(delivery.Value) is not null, "no server has broadcast this value"));
        Always("no-duplication", "A server delivers each value at most once.", Deliveries, RequireFirstDelivery);
        Eventually("validity", "If a correct server broadcasts a value, it delivers that value within {}.", Limit, server =>
            RequireDelivered(server, Broadcasts.At(server)));
        Eventually("agreement", "If a correct server delivers a value, all correct servers deliver it within {}.", Limit, server =>
            RequireDelivered(server, Correct.SelectMany(Deliveries.At)));

        // The reference solution needs 6 calls for each value.
        BudgetPerRequest(
            "few-calls",
            "Without faults, a group of three servers makes a total of at most {} calls for each value that is broadcast.",
            limit: 30,
            unit: "calls",
            () => Network.Calls);
        BudgetPerSecond(
            "quiet",
            "If no server has stopped, the servers must eventually fall silent. Once 15 s have passed since both the last fault and "
            + "the last broadcast, they make {} calls.",
            limit: 0,
            unit: "calls",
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
            delivery => RequirePredecessorsDelivered(delivery, Broadcasts));
        Always(
            "causal-order",
            "If a server has already delivered value A when it broadcasts value B, no server delivers B until it has delivered A.",
            Deliveries,
            delivery => RequirePredecessorsDelivered(delivery, Deliveries));
    }

    /// <summary>The calls of <see cref="IBroadcastServer.Broadcast"/> so far.</summary>
    public EventLog<int> Broadcasts { get; }

    /// <summary>The deliveries so far.</summary>
    public EventLog<int> Deliveries { get; }

    /// <summary>Makes a server broadcast a value, which must not have been broadcast before in this trial.</summary>
    public Task BroadcastAsync(NodeHandle server, int value) => RequestAsync(server, Broadcasts, value);

    private void RequireFirstDelivery(ProtocolEvent<int> delivery)
    {
        // Find returns the earliest match, and this delivery is already in the log.
        var first = Deliveries.Find(delivery.Value, at: delivery.Server);
        Require(first == delivery, "it has already delivered this value", because: first);
    }

    // Requires that the server has delivered the value of each event. The events are the broadcasts or deliveries that oblige it to.
    private void RequireDelivered(int server, IEnumerable<ProtocolEvent<int>> causes)
    {
        foreach (var cause in causes)
            Require(Deliveries.Find(cause.Value, at: server) is not null, $"it has not delivered {cause.Value}", because: cause);
    }

    // Requires that the delivering server has already delivered the value's predecessors. These are the sender's events in the given log
    // before it broadcast the value: its own broadcasts for FIFO order, or its deliveries for causal order.
    private void RequirePredecessorsDelivered(ProtocolEvent<int> delivery, EventLog<int> log)
    {
        // Never null, because no-creation is checked first.
        var broadcast = Broadcasts.Find(delivery.Value)!;
        var predecessors = log.Before(broadcast);
        // Labs counts a call of Require as evidence that a trial has exercised the rule. So don't call it if there is nothing to check.
        if (!predecessors.Any())
            return;
        var missing = predecessors.FirstOrDefault(earlier => Deliveries.Find(earlier.Value, at: delivery.Server) is null);
        Require(
            missing is null,
            $"it has not delivered {missing?.Value}, which precedes {delivery.Value} from server {broadcast.Server}",
            because: missing);
    }
}
