namespace Labs.Testing;

/// <summary>What became of a remote call, as a failure report tells it: either the caller got a reply, or why it got none.</summary>
internal enum CallFate
{
    /// <summary>There is no fate to report: the action is a file access, or a separate row of the report describes the reply.</summary>
    None,

    /// <summary>A reply reached the caller in time.</summary>
    Answered,

    /// <summary>The network dropped the request.</summary>
    RequestLost,

    /// <summary>The request was lost because the link to the target was cut.</summary>
    RequestCut,

    /// <summary>The reply was sent, but was lost for a reason other than a cut link.</summary>
    ReplyLost,

    /// <summary>The reply was lost because the link back to the caller was cut.</summary>
    ReplyCut,

    /// <summary>The request was never received, because the target was down.</summary>
    TargetDown,

    /// <summary>The target received the request, but crashed before it replied.</summary>
    Crashed,

    /// <summary>The target replied, but the caller timed out before the reply arrived.</summary>
    Late,

    /// <summary>The operation or handler that made the call finished without waiting for the reply.</summary>
    NotAwaited,

    /// <summary>The request has arrived, but its handler has not replied.</summary>
    Unanswered,

    /// <summary>The request or the reply is still in flight, or is queued at a paused node.</summary>
    UnderWay,
}
