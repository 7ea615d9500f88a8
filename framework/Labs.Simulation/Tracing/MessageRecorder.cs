namespace Labs.Simulation;

/// <summary>The network's bookkeeping: it counts messages, and adds them to the run's trace.</summary>
/// <remarks><see cref="Trace.Add"/> feeds the run's hash, so every run must make the same calls of it, in the same order. Only a
/// <i>traced</i> run (<see cref="Trace.IsKept"/>) also lists its events, with texts and numbers. In other runs, those texts are empty, the
/// numbers mean nothing, and neither may affect the run.</remarks>
internal sealed class MessageRecorder(Kernel kernel)
{
    /// <summary>The number of requests that nodes have sent.</summary>
    public long CallsSent { get; private set; }

    /// <summary>The payload bytes that nodes have sent.</summary>
    public long BytesSent { get; private set; }

    public long LateReplies { get; private set; }

    /// <summary>Finds the messages behind an exceeded limit on traffic, for the report; null unless the run is traced.</summary>
    public TrafficMeter? Meter { get; } = kernel.Trace.IsKept ? new TrafficMeter(kernel) : null;

    /// <summary>Returns <see cref="CallsSent"/>, and tells the meter that a scenario's measurement may begin or end here.</summary>
    public long ReadCalls() => Meter?.Read(null, isBytes: false, CallsSent) ?? CallsSent;

    /// <summary>Returns <see cref="BytesSent"/>, and tells the meter that a scenario's measurement may begin or end here.</summary>
    public long ReadBytes() => Meter?.Read(null, isBytes: true, BytesSent) ?? BytesSent;

    /// <summary>Records a request, and fills in the envelope's members for the trace.</summary>
    public void RequestSent(Incarnation sender, Envelope envelope, object request, long size)
    {
        var trace = kernel.Trace;
        trace.Add(TraceKind.Send, sender.Node.Index, envelope.Key);
        var origin = kernel.Trail is { } trail ? ClassCall.OriginOfRequest(trail.Take()) : null;
        if (trace.IsKept)
        {
            envelope.Text = origin?.SuiteCall?.ToString() ?? envelope.Type.DescribeRequest(request);
            envelope.SuiteMethod = origin?.SuiteCall?.Method;
        }

        envelope.SendEvent = trace.Next;
        Count(sender, envelope, size, isReply: false, origin);
        if (trace.IsKept)
            envelope.Note(envelope.Source, EventKind.Send, envelope.Text, content: envelope.Content, size: size, origin: origin);
        kernel.States.RecordFromMessage(envelope.Source, request);
    }

    /// <summary>Records a reply, and returns its description and the number of its event.</summary>
    public (string Text, int SendEvent) ReplySent(
        Incarnation sender, Envelope request, object reply, ulong key, ulong contentHash, long size, Origin? origin)
    {
        var trace = kernel.Trace;
        Count(sender, request, size, isReply: true, origin);
        trace.Add(TraceKind.Reply, sender.Node.Index, key);
        string text = trace.IsKept ? request.DescribeReply(reply) : "";
        int sendEvent = trace.IsKept
            ? request.Note(request.Target, EventKind.Reply, text, content: contentHash, size: size, origin: origin)
            : 0;
        kernel.States.RecordFromMessage(request.Target, reply);
        return (text, sendEvent);
    }

    /// <summary>Records a reply that ends its call. It becomes the cause of what the caller does next.</summary>
    public void ReplyReceived(in ReplyEnvelope reply)
    {
        var request = reply.Request;
        kernel.Trace.Add(TraceKind.Answer, request.Source.Index, request.Key);
        if (kernel.Trace.IsKept)
            kernel.Trace.Cause = request.Note(request.Source, EventKind.Answer, reply.Text, reply.SendEvent);
    }

    /// <summary>Records a reply for which nobody waits anymore.</summary>
    public void ReplyTooLate(in ReplyEnvelope reply)
    {
        LateReplies++;
        if (kernel.Trace.IsKept)
            reply.Request.Note(reply.Request.Source, EventKind.Late, reply.Text, reply.SendEvent);
    }

    /// <summary>Records the loss of a request or its reply, and returns the number of its event.</summary>
    public int MessageLost(Envelope request, int sendEvent, string reason, EventVariant variant)
    {
        kernel.Trace.Add(TraceKind.Lost, request.Source.Index, request.Key);
        if (!kernel.Trace.IsKept)
            return 0;
        int lossEvent = request.Note(request.Source, EventKind.Lost, reason, sendEvent);
        if (variant != EventVariant.None)
            SetVariant(lossEvent, variant);
        return lossEvent;
    }

    // A method of its own, so that untraced runs don't allocate the lambda's closure.
    private void SetVariant(int lossEvent, EventVariant variant) => kernel.Trace.Amend(lossEvent, loss => loss with { Variant = variant });

    private void Count(Incarnation sender, Envelope call, long size, bool isReply, Origin? origin)
    {
        if (sender.IsTester)
            return;
        int calls = isReply ? 0 : 1;
        CallsSent += calls;
        sender.Node.CallsSent += calls;
        BytesSent += size;
        sender.Node.BytesSent += size;
        Meter?.Add(call, isReply, size, origin);
    }
}
