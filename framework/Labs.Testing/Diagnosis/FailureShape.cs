namespace Labs.Testing;

/// <summary>The ways in which a run can fail, each with the members of <see cref="FailureScene"/> that its finders start from.</summary>
internal enum FailureShape
{
    /// <summary>Something is late, such as an election. <c>Chain</c> has its waits, and <c>Followed</c> is the late work, if any.</summary>
    Stall,

    /// <summary>A stall in which a node doesn't do what an event of a protocol requires. <c>Demand</c> is that event.</summary>
    UnmetDemand,

    /// <summary>A check has refused the result of <c>Operation</c>, such as a stale read. <c>Reply</c> has led to it.</summary>
    WrongResult,

    /// <summary>A check has refused something else, such as a second leader. <c>OffendingEvent</c> has led to it.</summary>
    WrongState,

    /// <summary>The code has exceeded a limit, such as one on messages. <c>Followed</c> is the client's work that did so, if any.</summary>
    OverBudget,

    /// <summary>No check has failed, but the code may have, as in an endless loop. After an exception, <c>Throw</c> is its event.</summary>
    FailedCode,
}
