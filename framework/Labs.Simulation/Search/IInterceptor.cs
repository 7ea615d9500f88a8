namespace Labs.Simulation;

/// <summary>The hook through which a <i>search</i>, a scenario with random steps, injects faults at exact points: just before a message
/// arrives, or just after an <i>effect</i> of a node, such as a send or a save.</summary>
/// <remarks>
/// <para>A search treats the submission as a black box. It sees the types of the messages and the kinds of the effects, but doesn't
/// understand their content. A run has at most one interceptor at a time, in <see cref="Kernel.Interceptor"/>.</para>
/// <para>For a message, the usual order of the calls is <see cref="Sent"/>, then <see cref="AfterEffect"/> for the send, and then
/// <see cref="Admits"/> once the network's delay has passed. <see cref="Sent"/> and <see cref="Admits"/> get the same object.</para>
/// </remarks>
internal interface IInterceptor
{
    /// <summary>Called when a message is sent.</summary>
    /// <remarks>The interceptor doesn't see messages that the network has already decided to lose, the network's duplicates, or the
    /// scenario's own calls.</remarks>
    void Sent(InFlightMessage message);

    /// <summary>Called when a message is due to arrive.</summary>
    /// <returns>True to let it arrive now. After false, the interceptor is responsible for the message, and can pass it to
    /// <c>Network.Deliver</c> or <c>Network.Lose</c>, now or later.</returns>
    bool Admits(InFlightMessage message);

    /// <summary>Called just after an effect, in the middle of the node's running code. It isn't called for the start of a task, or for the
    /// scenario's own effects.</summary>
    /// <param name="effect">The kind of effect; null if the node has read or listed shared files, which is not an effect.</param>
    void AfterEffect(SimulatedNode node, EffectKind? effect);
}

/// <summary>A request or a reply in flight, as an <see cref="IInterceptor"/> sees it.</summary>
/// <param name="Request">The message itself or, for a reply, the request that it answers.</param>
/// <param name="Key">The number from which the network derives its random decisions about this message, such as its delay.</param>
/// <param name="Content">The hash of the serialized message. For a reply, it covers the reply, and not the request.</param>
/// <param name="Bytes">The size of the serialized message.</param>
/// <param name="SendEvent">The number of the trace event that sent the message, if the run records a trace.</param>
/// <param name="Arrive">Delivers the message at once, without asking the interceptor.</param>
internal sealed record InFlightMessage(Envelope Request, bool IsReply, ulong Key, ulong Content, int Bytes, int SendEvent, Action Arrive)
{
    public SimulatedNode From => IsReply ? Request.Target : Request.Source;

    public SimulatedNode To => IsReply ? Request.Source : Request.Target;

    /// <summary>Whether the caller still waits for the reply: its call hasn't ended, and it hasn't crashed.</summary>
    public bool IsAwaited => Request.Call is { IsDone: false, Caller.IsAlive: true };

    /// <summary>Whether the message only repeats an earlier one, as a heartbeat does, so that a fault would change little. The interceptor
    /// sets this.</summary>
    public bool IsIdle { get; set; }

    public static InFlightMessage Of(Envelope request, Action arrive) =>
        new(request, IsReply: false, request.Key, request.PayloadHash, request.Payload.Length, request.SendEvent, arrive);

    public static InFlightMessage Of(in ReplyEnvelope reply, ulong key, ulong content, Action arrive) =>
        new(reply.Request, IsReply: true, key, content, reply.Payload.Length, reply.SendEvent, arrive);

    /// <summary>Tells the interceptor that the message is being sent, and returns the action that the network must run when the message is
    /// due.</summary>
    /// <remarks>Call it only while the run has an interceptor.</remarks>
    public Action ShowToInterceptor()
    {
        // The tester is the node on which the scenario runs. Its calls and their replies are never intercepted.
        if (Request.Call.Caller.IsTester)
            return Arrive;
        From.Kernel.Interceptor!.Sent(this);
        return ArriveIfAdmitted;
    }

    // The search may have changed or removed its interceptor while the message was in flight.
    private void ArriveIfAdmitted()
    {
        bool isAdmitted = To.Kernel.Interceptor?.Admits(this) ?? true;
        if (isAdmitted)
            Arrive();
    }
}
