namespace Labs.Simulation;

/// <summary>Does the network's bookkeeping: counts messages for the labs' traffic budgets, and reports them to the run's
/// <see cref="Trace"/>.</summary>
/// <remarks>
/// <para>This class only observes, and has no say in delivery. In every run, it feeds the hash that identifies the run. Only in a
/// <i>traced</i> run, from which a report is made, does it also record events.</para>
/// <para>A seed must have the same hash whether traced or not, and in later releases, so keep the calls of <see cref="Trace.AddToHash"/>
/// and their order. In an untraced run, message descriptions are empty and event numbers are meaningless, so neither may affect the run.
/// <c>kernel.LineRecorders</c> is then null.</para>
/// </remarks>
internal sealed class MessageRecorder(Kernel kernel)
{
    /// <summary>The number of requests that nodes have sent.</summary>
    public long CallsSent { get; private set; }

    /// <summary>The payload bytes that nodes have sent.</summary>
    public long BytesSent { get; private set; }

    /// <summary>The number of replies that came when their callers no longer waited.</summary>
    public long LateReplies { get; private set; }

    /// <summary>Lets a report list the messages with which a submission has exceeded a lab's limit; null in an untraced run.</summary>
    /// <remarks>To check a limit, a scenario subtracts two readings of a counter. The meter finds the messages between those readings, so
    /// scenarios must read the counters through <see cref="ReadCalls"/> and <see cref="ReadBytes"/>.</remarks>
    public TrafficMeter? Meter { get; } = kernel.IsTraced ? new TrafficMeter(kernel) : null;

    /// <summary>Returns <see cref="CallsSent"/> to a scenario, and shows the reading to the <see cref="Meter"/>.</summary>
    public long ReadCalls() => Meter?.RecordReading(node: null, isBytes: false, CallsSent) ?? CallsSent;

    /// <summary>Returns <see cref="BytesSent"/> to a scenario, and shows the reading to the <see cref="Meter"/>.</summary>
    public long ReadBytes() => Meter?.RecordReading(node: null, isBytes: true, BytesSent) ?? BytesSent;

    /// <summary>Records that a request is sent. In a traced run, also stores in the envelope what the call's later events need.</summary>
    public void RequestSent(Incarnation sender, Envelope envelope, object request, long size)
    {
        // Key identifies the request in the network's random decisions about it, such as its delay.
        kernel.Trace.AddToHash(HashedAction.Send, sender.Node.Index, envelope.Key);
        if (!kernel.IsTraced)
        {
            Count(sender, envelope, size, isReply: false, origin: null);
            return;
        }

        // The origin is the student's line that sends the request. Instrumentation has just reported that line, and TakeEffectOrigin
        // consumes the report, so call it only once.
        var origin = ClassCall.OriginOfRequest(kernel.LineRecorders!.Sources.TakeEffectOrigin());
        // SuiteCall is set if the line called a method of the lab's tests, which sends the request for it. The report then shows that call
        // instead of the request, because the student has never seen the tests' private messages.
        envelope.Text = origin?.SuiteCall?.ToString() ?? envelope.Type.DescribeRequest(request);
        envelope.SuiteMethod = origin?.SuiteCall?.Method;
        Count(sender, envelope, size, isReply: false, origin);
        // Each event of a call names the call's Send event, even the Send event itself. So its number is needed before it is recorded.
        envelope.SendEvent = kernel.Trace.NextNumber;
        kernel.Trace.Record(MessageEvents.Send(envelope, size, origin));
        // Record any change of the sender's state that the message reveals, such as a new term.
        kernel.StateRecorder.RecordFromMessage(envelope.Source, request);
    }

    /// <summary>Records that a request reaches its handler. It becomes the cause of what the handler does.</summary>
    public void RequestReceived(Envelope request)
    {
        kernel.Trace.AddToHash(HashedAction.Receive, request.Target.Index, request.Key);
        if (!kernel.IsTraced)
            return;
        // Begin a new activity (a logical thread), so that a report can follow the handler across its awaits.
        kernel.Trace.Activities.Begin();
        // Causes.Current is the default cause of the next events, and of the work that the running code queues.
        kernel.Trace.Causes.Current = kernel.Trace.Record(MessageEvents.Receive(request));
    }

    /// <summary>Records that a reply is sent, and returns its description and the number of its event.</summary>
    /// <param name="key">The key that identifies the reply in the network's random decisions. It enters the run's hash.</param>
    /// <param name="contentHash">A hash of the reply's bytes, by which the trace recognizes equal replies.</param>
    /// <param name="origin">The student's line that created the reply; null if it is unknown.</param>
    public (string Text, int SendEvent) ReplySent(
        Incarnation sender, Envelope request, object reply, ulong key, ulong contentHash, long size, Origin? origin)
    {
        var trace = kernel.Trace;
        Count(sender, request, size, isReply: true, origin);
        trace.AddToHash(HashedAction.Reply, sender.Node.Index, key);
        string text = kernel.IsTraced ? request.DescribeReply(reply) : "";
        int sendEvent = kernel.IsTraced ? trace.Record(MessageEvents.Reply(request, text, contentHash, size, origin)) : Trace.NoEvent;
        kernel.StateRecorder.RecordFromMessage(request.Target, reply);
        return (text, sendEvent);
    }

    /// <summary>Records a reply that ends its call. It becomes the cause of what the caller does next.</summary>
    /// <remarks>In a trace, a reply is a <c>Reply</c> where it is sent, and an <c>Answer</c> where it is received.</remarks>
    public void ReplyReceived(in ReplyEnvelope reply)
    {
        var request = reply.Request;
        kernel.Trace.AddToHash(HashedAction.Answer, request.Source.Index, request.Key);
        if (kernel.IsTraced)
            kernel.Trace.Causes.Current = kernel.Trace.Record(MessageEvents.Answer(reply));
    }

    /// <summary>Records that a call gets no reply, and so returns null. That becomes the cause of what the caller does next.</summary>
    public void CallEndedWithoutReply(Envelope request)
    {
        if (kernel.IsTraced && request.Call.Caller.IsAlive)
            kernel.Trace.Causes.Current = kernel.Trace.Record(MessageEvents.Timeout(request));
    }

    /// <summary>Records a reply for which the caller no longer waits. No node sees it, so it doesn't enter the hash.</summary>
    public void ReplyTooLate(in ReplyEnvelope reply)
    {
        LateReplies++;
        if (kernel.IsTraced)
            kernel.Trace.Record(MessageEvents.Late(reply));
    }

    /// <summary>Records the loss of a request or its reply, and returns the number of its event.</summary>
    /// <param name="sendEvent">The number of the event that sent the lost message.</param>
    public int MessageLost(Envelope request, int sendEvent, string reason, EventVariant variant)
    {
        kernel.Trace.AddToHash(HashedAction.Lost, request.Source.Index, request.Key);
        return kernel.IsTraced ? kernel.Trace.Record(MessageEvents.Lost(request, sendEvent, reason, variant)) : Trace.NoEvent;
    }

    private void Count(Incarnation sender, Envelope call, long size, bool isReply, Origin? origin)
    {
        // The lab's limits are for the submission, so the messages of the tester, the node on which the scenario runs, don't count.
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
