namespace Labs.Simulation;

/// <summary>An observer of all messages and effects, through which a search injects faults at exact points.</summary>
/// <remarks>A <i>search</i> is a scenario with random steps, and this folder contains what only searches use. They treat a submission as a
/// black box: they see the types of its messages and its effects, such as saves, but don't understand their content.</remarks>
internal interface IInterceptor
{
    /// <summary>Notes a message that is being sent.</summary>
    void Sent(Transit message);

    /// <summary>Returns whether a message that is due arrives now. If not, the interceptor must deliver or lose it.</summary>
    bool Admits(Transit message);

    /// <summary>Notes an effect of a node, whose code is still running.</summary>
    /// <param name="effect">The effect; null if the node has read a file.</param>
    void AfterEffect(SimulatedNode node, EffectKind? effect);
}

/// <summary>A request or reply on its way through the interceptor.</summary>
/// <param name="Request">The request, or the one that this is the reply to.</param>
/// <param name="Content">The hash of its bytes.</param>
/// <param name="Bytes">The size of its content.</param>
/// <param name="SendEvent">The event that sent it, in a traced run.</param>
/// <param name="Arrive">Hands it to its receiver.</param>
internal sealed record Transit(Envelope Request, bool IsReply, ulong Key, ulong Content, int Bytes, int SendEvent, Action Arrive)
{
    public SimulatedNode From => IsReply ? Request.Target : Request.Source;

    public SimulatedNode To => IsReply ? Request.Source : Request.Target;

    /// <summary>Whether the caller still waits for the reply.</summary>
    public bool IsAwaited => Request.Call is { IsDone: false, Caller.IsAlive: true };

    /// <summary>Whether it only repeats an earlier message, as a heartbeat does. The interceptor decides that.</summary>
    public bool IsIdle { get; set; }

    public static Transit Of(Envelope request, Action arrive) =>
        new(request, IsReply: false, request.Key, request.Content, request.Payload.Length, request.SendEvent, arrive);

    public static Transit Of(in ReplyEnvelope reply, ulong key, ulong content, Action arrive) =>
        new(reply.Request, IsReply: true, key, content, reply.Payload.Length, reply.SendEvent, arrive);

    /// <summary>Tells the interceptor that the message is being sent, and returns the action that asks it again at the arrival.</summary>
    public Action ShowToInterceptor()
    {
        // The scenario's own calls are never intercepted.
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
