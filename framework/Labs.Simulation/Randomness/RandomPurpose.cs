namespace Labs.Simulation;

/// <summary>The kinds of random decision in a run. <see cref="KeyedRandom"/> hashes the kind into each random number, so that decisions
/// with the same key, such as the loss and the delay of one message, are independent.</summary>
/// <remarks>Add new members only at the end. The members' numbers go into the hash, so renumbering them would change the trials of stored
/// seeds.</remarks>
internal enum RandomPurpose : ulong
{
    /// <summary>The order of a node's event among simultaneous events.</summary>
    Priority = 1,

    /// <summary>The random numbers of the student's code.</summary>
    NodeRandom,

    /// <summary>The random numbers of the scenario, from <see cref="World.RandomFor"/>.</summary>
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

    /// <summary>The upper bound for the extra delay of a late reply.</summary>
    ReplyLateRange,

    /// <summary>The delay of the connection error when a link is cut or the target is down.</summary>
    NoRoute,

    /// <summary>The delay of the connection error when the target crashes while it handles the request.</summary>
    DeathNotice,

    /// <summary>The order of a message's arrival among simultaneous events.</summary>
    Arrival,

    /// <summary>The run's choice of <see cref="Interleaving"/> and <see cref="Timing"/>.</summary>
    Exploration,

    /// <summary>The priority that a node's events share under <see cref="Interleaving.PriorityBased"/>.</summary>
    NodePriority,

    /// <summary>Whether the shared priority of a node changes at an event.</summary>
    PriorityChange,

    /// <summary>The constant delay of a link under <see cref="Timing.Steady"/>.</summary>
    SteadyDelay,
}
