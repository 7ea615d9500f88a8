namespace Labs.Testing;

/// <summary>The kinds of fact that finders return. <see cref="Ranking"/> knows which of them can explain which failure.</summary>
internal enum FactKind
{
    /// <summary>A fact of no special kind.</summary>
    Other,

    /// <summary>Something that a node has told the suite, and that the failed check refers to.</summary>
    Output,

    /// <summary>The turn in which a node has done what the check refuses, or has thrown the exception.</summary>
    FailingTurn,

    /// <summary>The turn that has set what the failing turn only passes on.</summary>
    LastSetter,

    /// <summary>The turn that has set a value from which a wrong answer was made.</summary>
    AnswerSetter,

    /// <summary>A late or repeated message that has set back a value which the failing turn has read.</summary>
    Undoing,

    /// <summary>A clue in a stall's chain: something that the late work waits for.</summary>
    Wait,

    /// <summary>Something that happens near a stall. The trace doesn't show that the late work waits for it.</summary>
    Circumstance,

    /// <summary>The end of a timer or a delay on a late server that nothing will wake.</summary>
    LastTimer,

    /// <summary>A caught exception after which a late node has left its work undone.</summary>
    StallingException,

    /// <summary>Any other caught exception.</summary>
    CaughtException,

    /// <summary>The messages that have used most of a budget.</summary>
    Traffic,

    /// <summary>The first difference between two state machines at the same index.</summary>
    Divergence,

    /// <summary>The change that has removed, overwritten or doubled the failure's key or value, or a write that has left a file half
    /// done for its reader.</summary>
    Loss,

    /// <summary>The change that has brought back a value that was gone.</summary>
    Revival,

    /// <summary>The write or the removal that has decided what a wrong read finds. It may itself be right.</summary>
    LastWrite,

    /// <summary>The arrival of the failure's value at a node that has gone on without it.</summary>
    Delivery,

    /// <summary>A request that would have brought the failure's key or value, but never arrives.</summary>
    LostRequest,

    /// <summary>The turn that has made a peer forget its first vote.</summary>
    Reset,

    /// <summary>A peer's vote in the round that led to the failure, although it knew better.</summary>
    Vote,

    /// <summary>The line that has made the wrong result: a server's reply to a read, or else the method's return.</summary>
    Result,
}
