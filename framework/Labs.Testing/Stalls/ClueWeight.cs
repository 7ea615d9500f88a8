namespace Labs.Testing;

/// <summary>The kinds of clues, from the weakest to the strongest. A clue is strong if a correct solution rarely shows it.</summary>
internal enum ClueWeight
{
    /// <summary>The last thing that any server achieved.</summary>
    LastProgress,

    /// <summary>A call repeats, but it may be a heartbeat.</summary>
    Repetition,

    /// <summary>The servers agree on a state that no longer changes.</summary>
    SettledState,

    /// <summary>No value is shared by most servers, and none changes any more.</summary>
    ScatteredState,

    /// <summary>A node has stopped sending, and waits.</summary>
    SilentNode,

    /// <summary>A call of the scenario has returned a task that is never completed.</summary>
    ForgottenCall,

    /// <summary>A call of the scenario pauses between its tries. The pause shows where its loop is.</summary>
    RetryLoop,

    /// <summary>A node keeps asking a node of another kind, such as a coordinator, always with the same result.</summary>
    Polling,

    /// <summary>A server keeps trying with new numbers, and no reply of this type has ever led to progress.</summary>
    FruitlessRounds,

    /// <summary>Of several calls that repeat, one has another reply than the rest.</summary>
    OddReply,

    /// <summary>A server has heard from one with a newer state, and kept its own.</summary>
    KeptState,

    /// <summary>A server is refused again and again, with other numbers each time.</summary>
    ChangingRefusal,

    /// <summary>A server's state differs from that of most others.</summary>
    DifferingState,

    /// <summary>A server has heard of a change that the scenario made on another one, and kept its own state.</summary>
    IgnoredChange,

    /// <summary>A server doesn't reply to a client, which may be its duty.</summary>
    UnansweredClient,

    /// <summary>A call of the scenario waits for a task or a reply.</summary>
    BlockedCall,

    /// <summary>A call repeats on a node that the scenario waits for.</summary>
    AwaitedRepetition,

    /// <summary>A server that the scenario's client asks keeps getting a reply that stands out, and learns nothing from it.</summary>
    UnheededReply,

    /// <summary>A server replies late, because it waits for one slow call.</summary>
    SlowHandler,

    /// <summary>A call between servers repeats with a reply that stands out.</summary>
    Refusal,

    /// <summary>A server refuses all others that try to lead, but doesn't try itself.</summary>
    IdleRefuser,

    /// <summary>A server keeps calling others, but no longer one that it can reach.</summary>
    SilentLink,

    /// <summary>A leadership has ended just before a check failed.</summary>
    EndedLeadership,

    /// <summary>A server interrupts its regular calls to wait for a reply, and its peer gives up on it.</summary>
    MissedBeats,

    /// <summary>A server doesn't reply to another server.</summary>
    UnansweredServer,

    /// <summary>A caller gives up before the replies arrive.</summary>
    LateReplies,

    /// <summary>A call of the scenario sleeps.</summary>
    SleepingCall,

    /// <summary>An exception was caught or lost.</summary>
    Exception,
}
