namespace Labs.Simulation;

/// <summary>The purposes of random draws.</summary>
/// <remarks>Each has separate draws, so that no decision affects another.</remarks>
internal enum RandomStream : ulong
{
    Priority = 1,
    NodeRandom,
    Stream,
    ClockOffset,
    RequestDelay,
    RequestLoss,
    RequestDuplicate,
    RequestDuplicateDelay,
    RequestLate,
    RequestLateDelay,
    ReplyDelay,
    ReplyLoss,
    ReplyDuplicate,
    ReplyDuplicateDelay,
    ReplyLate,
    ReplyLateDelay,
    ReplyLateRange,
    NoRoute,
    DeathNotice,
    Arrival,
    Exploration,
    NodePriority,
    PriorityChange,
    SteadyDelay,
}
