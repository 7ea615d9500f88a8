namespace Labs.Testing;

/// <summary>Classifies the facts in a failure report by the part that they may have played in the failure.</summary>
/// <remarks>
/// <para>The kind decides how high a fact ranks, and whether it can be marked as the likely cause. The order of the members doesn't matter
/// for that: <see cref="Ranking"/> lists the kinds that can explain each shape of failure, and an unlisted kind is never a cause.</para>
/// <para>A <i>stall</i> is a failure for lack of progress. A <i>turn</i> is all that a node's code does at one instant because of one
/// input, such as a message.</para>
/// </remarks>
internal enum FactKind
{
    /// <summary>A fact of no special kind.</summary>
    Other,

    /// <summary>Something that a node reported to the suite, such as becoming leader, and that the failed check refers to.</summary>
    Output,

    /// <summary>The turn in which a node did what the check rejects, or threw the exception.</summary>
    FailingTurn,

    /// <summary>The earlier turn that set a value which the failing turn merely passes on.</summary>
    LastSetter,

    /// <summary>The turn that set a value from which a wrong answer was computed.</summary>
    AnswerSetter,

    /// <summary>A late or duplicate message that rolled back a value which the failing turn then read.</summary>
    Undoing,

    /// <summary>Something that the stalled work is waiting for, directly or indirectly: a link of its <see cref="WaitChain"/>.</summary>
    Wait,

    /// <summary>Context, such as an election during a stall. The trace doesn't show that the failing work depends on it.</summary>
    Circumstance,

    /// <summary>The end of one of the last timers or delays of a stalled server, which nothing will wake again.</summary>
    LastTimer,

    /// <summary>A caught exception after which a stalled node left its work undone.</summary>
    StallingException,

    /// <summary>Any other caught exception.</summary>
    CaughtException,

    /// <summary>The messages that account for most of an exceeded limit on traffic.</summary>
    Traffic,

    /// <summary>The first difference between two replicas' state machines at the same index of the log.</summary>
    Divergence,

    /// <summary>The change that removed or overwrote the key or value that the failure is about. Also a write that left a file half
    /// done for its reader.</summary>
    Loss,

    /// <summary>The change that brought back a value which had been removed.</summary>
    Revival,

    /// <summary>The write or removal that determined what a wrong read found. Unlike a <see cref="Loss"/>, it may be correct.</summary>
    LastWrite,

    /// <summary>The arrival of the value that the failure is about at a node that then went on without it.</summary>
    Delivery,

    /// <summary>A request that would have brought the failure's key or value, but never arrives.</summary>
    LostRequest,

    /// <summary>The turn that made a peer forget its first vote, before it voted a second time.</summary>
    Reset,

    /// <summary>A suspect vote: the peer also voted for a rival, or held a value that the candidate lacked.</summary>
    Vote,

    /// <summary>The line that produced the wrong result: a server's reply to a read, or else the return of the called method.</summary>
    Result,
}
