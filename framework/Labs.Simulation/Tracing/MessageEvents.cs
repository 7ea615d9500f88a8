namespace Labs.Simulation;

/// <summary>Builds the trace events that describe a remote call in a report. <see cref="MessageRecorder"/> records them.</summary>
/// <remarks>
/// <para>A successful call has four events: Send at the caller, Receive and Reply at the target, and Answer back at the caller. All are
/// built from the request's <see cref="Envelope"/>, so <c>call.Source</c> is always the caller, even for a reply.</para>
/// <para>An envelope's <c>SendEvent</c> is the number of the event that sent it: a Send for a request, and a Reply for a reply. An arrival
/// or a loss has that number as its cause. Each event of a call also names the Send in <see cref="TraceEvent.Call"/>, which ties them
/// together.</para>
/// <para>An <see cref="Origin"/> is the student's source line behind a message, or null if that is unknown.</para>
/// </remarks>
internal static class MessageEvents
{
    // If a message arrives this long after its request was sent, a report says when that was.
    private static readonly TimeSpan LongDelay = TimeSpan.FromMilliseconds(100);

    public static TraceEvent Send(Envelope call, long size, Origin? origin) =>
        Departure(call, call.Source, EventKind.Send, call.Text, origin) with
        {
            Content = call.PayloadHash,
            Size = size,
            Wait = new WaitDetail { Timeout = call.Call.Timeout },
        };

    public static TraceEvent Reply(Envelope call, string reply, ulong contentHash, long size, Origin? origin) =>
        Departure(call, call.Target, EventKind.Reply, reply, origin) with { Content = contentHash, Size = size };

    public static TraceEvent Receive(Envelope call) => Arrival(call, call.Target, EventKind.Receive, call.Text, call.SendEvent);

    public static TraceEvent Answer(in ReplyEnvelope reply) =>
        Arrival(reply.Request, reply.Request.Source, EventKind.Answer, reply.Text, reply.SendEvent);

    public static TraceEvent Timeout(Envelope call) => EventAt(call, call.Source, EventKind.Timeout, call.NoReplyText);

    // Late replies and losses are shown at the caller, but the caller's code takes no part in them. An event says so with Incarnation = 0,
    // in place of the number of the node's current life, which starts at 1.
    public static TraceEvent Late(in ReplyEnvelope reply)
    {
        var call = reply.Request;
        string text = $"{reply.Text} from {call.Target.Address} arrives, but the caller no longer waits";
        var late = EventAt(call, call.Source, EventKind.Late, text) with { Value = reply.Text, Cause = reply.SendEvent, Incarnation = 0 };
        return AsDelayed(call, late);
    }

    /// <summary>Describes the loss of a request or of its reply. <paramref name="sendEvent"/> is the event that sent the lost
    /// message.</summary>
    public static TraceEvent Lost(Envelope call, int sendEvent, string reason, EventVariant variant)
    {
        var loss = EventAt(call, call.Source, EventKind.Lost, $"{call.Text} to {call.Target.Address}: {reason}");
        return loss with { Value = reason, Variant = variant, Cause = sendEvent, Incarnation = 0 };
    }

    private static TraceEvent Departure(Envelope call, SimulatedNode at, EventKind kind, string message, Origin? origin) =>
        EventAt(call, at, kind, $"{message} to {PeerOf(call, at)}") with
        {
            Value = message,
            Variant = origin?.SuiteCall is null ? EventVariant.None : EventVariant.FromSuite,
            Source = origin?.Line,
            Caller = origin?.Caller,
            Outer = origin?.Outer,
        };

    // An arrival counts as delayed if it took long, or if the message of a later call has overtaken it.
    private static TraceEvent Arrival(Envelope call, SimulatedNode at, EventKind kind, string message, int sendEvent)
    {
        // This updates the link's record of the newest call that has arrived, separately for requests (Receive) and replies (Answer). The
        // record holds the numbers of Send events, which are higher for later calls.
        var newestCallByKind = at.World.Network.LinkBetween(call.Source, call.Target).NewestArrived;
        newestCallByKind[kind] = Math.Max(call.SendEvent, newestCallByKind.GetValueOrDefault(kind));
        bool isDelayed = call.SendEvent < newestCallByKind[kind] || at.World.Now - call.SentAt >= LongDelay;

        var arrival = EventAt(call, at, kind, $"{message} from {PeerOf(call, at)}") with { Value = message, Cause = sendEvent };
        return isDelayed ? AsDelayed(call, arrival) : arrival;
    }

    private static TraceEvent AsDelayed(Envelope call, TraceEvent arrival) => arrival with
    {
        Text = $"{arrival.Text} (the request was sent at {call.SentAt.TotalSeconds:0.000} s)",
        Variant = EventVariant.Delayed,
    };

    private static TraceEvent EventAt(Envelope call, SimulatedNode at, EventKind kind, string text) =>
        TraceEvent.Of(at.World.Now, at.Address, kind, text) with
        {
            Call = call.SendEvent,
            Incarnation = at.Incarnation,
            Peer = PeerOf(call, at),
            Type = call.Name,
        };

    private static string PeerOf(Envelope call, SimulatedNode at) => (at == call.Source ? call.Target : call.Source).Address;
}
