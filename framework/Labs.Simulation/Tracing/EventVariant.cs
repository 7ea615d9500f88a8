namespace Labs.Simulation;

/// <summary>The special cases of some kinds of events.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum EventVariant
{
    /// <summary>The usual case.</summary>
    None,

    /// <summary>A node restarts, and has saved nothing.</summary>
    WithEmptyDisk,

    /// <summary>A node restarts with its saved state.</summary>
    WithSavedState,

    /// <summary>A node crashes before or after an effect, not between two turns.</summary>
    InTurn,

    /// <summary>A save includes a snapshot.</summary>
    WithSnapshot,

    /// <summary>A wait is for a delay or a timer.</summary>
    ForDelay,

    /// <summary>A wait is for the reply to a call.</summary>
    ForReply,

    /// <summary>A clock returns to its right speed, or a search ends all faults after its plan.</summary>
    EndsFault,

    /// <summary>A note says that the full trace has dropped events.</summary>
    Gap,

    /// <summary>A wait is for <c>Task.WhenAll</c>.</summary>
    ForAll,

    /// <summary>A wait is for <c>Task.WhenAny</c>.</summary>
    ForAny,

    /// <summary>A wait is for an <c>AsyncLock</c>.</summary>
    ForLock,

    /// <summary>A wait is for an item from a channel.</summary>
    ForChannel,

    /// <summary>A request or a reply arrives long after the request was sent, or after that of a later call.</summary>
    Delayed,

    /// <summary>A call is a request, an upcall or a change of a view in a declared protocol. Its text begins with a verb.</summary>
    Declared,

    /// <summary>The method that returns, or that sends a request, is the suite's, and a node's code has called it.</summary>
    FromSuite,

    /// <summary>The caller of a method is not the suite, but the solution of another lab on the same node.</summary>
    FromOtherLab,

    /// <summary>A wait is for room in a full channel.</summary>
    ForRoom,

    /// <summary>A note says that an activity reads from a channel while its earlier read still waits.</summary>
    SecondRead,

    /// <summary>A note says that a channel has refused an item.</summary>
    RefusedItem,

    /// <summary>A note says that a failed check refers to the note's cause.</summary>
    Citation,

    /// <summary>A note has the state of all servers when a wait has timed out.</summary>
    Summary,

    /// <summary>A note says that code stops a timer for good, on a node that has no timer or delay running when a wait times out.</summary>
    StoppedTimer,

    /// <summary>A note says that a timer or a line's delay runs out for the last time, on such a node.</summary>
    LastTimer,

    /// <summary>The failure is about this call of the scenario: the wait that has taken too long has waited for it.</summary>
    Awaited,

    /// <summary>A note says that the failure is about a worker's task. The note's cause is an event of that task.</summary>
    FailedTask,

    /// <summary>A message is lost because its link is cut.</summary>
    AtCut,

    /// <summary>A call is lost because its target is down, or has crashed before it replied.</summary>
    AtCrash,

    /// <summary>A write has stored only the first part of its text so far, or a read has found no file.</summary>
    Incomplete,

    /// <summary>A reply was made at an earlier time and kept, so its line has not run now.</summary>
    MadeEarlier,

    /// <summary>A note has a row that the suite adds to the timeline of its failure.</summary>
    Remark,

    /// <summary>A read lists the names in a folder, and opens no file.</summary>
    Listing,

    /// <summary>A note says that the run has failed while a call of the scenario was waiting for a busy client.</summary>
    QueuedCall,

    /// <summary>A wall clock jumps to an earlier time.</summary>
    Backward,
}
