namespace Labs.Testing;

/// <summary>The ways in which a run can fail, which decide where a diagnosis looks for the cause.</summary>
/// <remarks>Each comment names the members of <see cref="FailureScene"/> from which that search starts.</remarks>
internal enum FailureShape
{
    /// <summary>Something is late, such as an election. <c>Chain</c> says what it waits for, and <c>FollowedOperation</c> is the late work,
    /// if there is any.</summary>
    Stall,

    /// <summary>A stall in which a node never does what a protocol's event, <c>DemandEvent</c>, obliges it to do.</summary>
    UnmetDemand,

    /// <summary>A check rejected the result of <c>Operation</c>, such as a stale read. <c>Reply</c> led to that result.</summary>
    WrongResult,

    /// <summary>A check rejected something other than a result, such as a second leader. <c>OffendingEvent</c> led to it.</summary>
    WrongState,

    /// <summary>
    /// The code has exceeded a limit, such as one on messages. <c>FollowedOperation</c> is the client's work that did so, if any.
    /// </summary>
    OverBudget,

    /// <summary>Anything else, such as an exception or an endless loop. After an exception, <c>ThrowEvent</c> is its event.</summary>
    FailedCode,
}
