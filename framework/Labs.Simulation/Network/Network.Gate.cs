namespace Labs.Simulation;

/// <content>Single messages whose fate a search decides.</content>
public sealed partial class Network
{
    /// <summary>The names of the requests for which any node has had a handler.</summary>
    internal HashSet<string> Handled { get; } = [];

    /// <summary>Lets a message arrive now, even if it has arrived before.</summary>
    internal void Deliver(Transit message) => ScheduleArrival(Kernel.Now, message.To, message.Key, message.Arrive);

    /// <summary>Ends a message's call without a reply, unless losses are silent.</summary>
    internal void Lose(Transit message) => Lose(message.Request, message.SendEvent, message.IsReply ? "reply lost" : "lost", Kernel.Now);

    /// <summary>Cuts or restores several links as one fault.</summary>
    /// <param name="links">The links.</param>
    /// <param name="isCut">Whether to cut them.</param>
    /// <param name="node">The node at which the trace shows the fault.</param>
    /// <param name="text">The description in the trace.</param>
    internal void Change(IEnumerable<(SimulatedNode From, SimulatedNode To)> links, bool isCut, SimulatedNode node, string text)
    {
        foreach (var (from, to) in links)
        {
            if (isCut)
                LinkBetween(from, to).Cut(happens: true);
            else
                LinkBetween(from, to).Join();
        }

        _world.TraceFault(node, isCut ? EventKind.Cut : EventKind.Join, text);
    }

    /// <summary>Returns the action for a request's arrival. If a search has set a gate, that action first asks the gate.</summary>
    private Action LetScenarioIntercept(Envelope request, Action deliver) => Kernel.Gate is null
        ? deliver
        : Gated(new Transit(request, IsReply: false, request.Key, request.Content, request.Payload.Length, request.SendEvent, deliver));

    /// <summary>Returns the action for a reply's arrival. If a search has set a gate, that action first asks the gate.</summary>
    private Action LetScenarioIntercept(in ReplyEnvelope reply, ulong key, ulong contentHash, Action deliver) => Kernel.Gate is null
        ? deliver
        : Gated(new Transit(reply.Request, IsReply: true, key, contentHash, reply.Payload.Length, reply.SendEvent, deliver));

    private Action Gated(Transit message)
    {
        // The scenario's own calls meet no faults.
        if (message.Request.Call.Caller.IsTester)
            return message.Arrive;
        Kernel.Gate!.Sent(message);
        return () =>
        {
            if (Kernel.Gate?.Admits(message) != false)
                message.Arrive();
        };
    }
}
