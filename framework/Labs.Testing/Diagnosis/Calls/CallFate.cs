namespace Labs.Testing;

/// <summary>What became of a call: its reply, or the reason why none came.</summary>
internal enum CallFate
{
    /// <summary>The action is not a call, or another row tells its reply.</summary>
    None,

    Answered,
    RequestLost,
    RequestCut,
    ReplyLost,
    ReplyCut,
    TargetDown,

    /// <summary>The target has got the request, and has crashed before it replied.</summary>
    Crashed,

    /// <summary>The target has replied, but the caller's timeout was over first.</summary>
    Late,

    /// <summary>The caller's operation or handler has ended while the call was open.</summary>
    NotAwaited,

    /// <summary>The request has arrived, but its handler has not replied.</summary>
    Unanswered,

    /// <summary>The request or the reply is still on its way, or waits at a paused node.</summary>
    UnderWay,
}
