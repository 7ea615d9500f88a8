namespace Labs.Simulation;

/// <summary>Refines an event's <see cref="EventKind"/>, so that reports can tell special cases apart without parsing the event's
/// text.</summary>
/// <remarks>Each variant applies to only one or a few kinds. Below, a <i>wait</i> is an <see cref="EventKind.Waits"/> event, and a
/// <i>note</i> is an <see cref="EventKind.Note"/> event.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum EventVariant
{
    /// <summary>The usual case.</summary>
    None,

    /// <summary>A node restarts, and has saved nothing.</summary>
    WithEmptyDisk,

    /// <summary>A node restarts with its saved state.</summary>
    WithSavedState,

    /// <summary>A node crashes in the middle of running code, just before or after an effect such as a send or a save.</summary>
    InTurn,

    /// <summary>A save includes a snapshot.</summary>
    WithSnapshot,

    /// <summary>A wait is for a delay or a timer.</summary>
    ForDelay,

    /// <summary>A wait is for the reply to a call.</summary>
    ForReply,

    /// <summary>A drifting clock returns to its normal speed, or a randomized test ends all faults after its last step.</summary>
    EndsFault,

    /// <summary>A note marks the place at which events were dropped to keep the trace short.</summary>
    Gap,

    /// <summary>A wait is for <c>Task.WhenAll</c>.</summary>
    ForAll,

    /// <summary>A wait is for <c>Task.WhenAny</c>.</summary>
    ForAny,

    /// <summary>A wait is for an <c>AsyncLock</c>.</summary>
    ForLock,

    /// <summary>A wait is for an item from a channel.</summary>
    ForChannel,

    /// <summary>A request or a reply arrives long after the request was sent, or has been overtaken by that of a later call.</summary>
    Delayed,

    /// <summary>An <see cref="EventKind.Call"/> event is a request, an upcall or a view change of a protocol whose tests are generated from
    /// a declaration. Its text begins with a verb.</summary>
    Declared,

    /// <summary>A node's code has called a method that the suite implements, and that method returns or sends a request.</summary>
    FromSuite,

    /// <summary>The caller of a method is not the suite, but the solution of another lab on the same node.</summary>
    FromOtherLab,

    /// <summary>A wait is for room in a full channel.</summary>
    ForRoom,

    /// <summary>A note says that a chain of awaits reads from a channel while its own earlier read is still pending.</summary>
    SecondRead,

    /// <summary>A note says that <c>TryWrite</c> failed because a channel was full or closed.</summary>
    RefusedItem,

    /// <summary>A note points to an earlier event that a failed check is about. That event is the note's cause.</summary>
    Citation,

    /// <summary>When the scenario's wait times out, a note describes the state of all servers, or names those that were not late.</summary>
    Summary,

    /// <summary>A note says that code stops a timer for good. It appears only if the run fails for lack of progress, and only for a
    /// node that has no timer or delay left to wake it.</summary>
    StoppedTimer,

    /// <summary>Like <see cref="StoppedTimer"/>, but the note says that a timer, or the delay at a source line, expires for the last
    /// time.</summary>
    LastTimer,

    /// <summary>An <see cref="EventKind.Pending"/> event is a call that the failure is about, usually because the scenario timed out
    /// waiting for it.</summary>
    Awaited,

    /// <summary>A note says that the failure is about a node's current job, such as a map task. The note's cause is an event of that
    /// job.</summary>
    FailedTask,

    /// <summary>A message is lost because its link is cut.</summary>
    AtCut,

    /// <summary>A call is lost because its target is down, or has crashed before it replied.</summary>
    AtCrash,

    /// <summary>A write has stored only the first part of its text so far, or a read has found no file.</summary>
    Incomplete,

    /// <summary>A node sends a reply object that it created earlier and kept, so the event's source line ran at that earlier
    /// time.</summary>
    MadeEarlier,

    /// <summary>A note holds a row that the suite adds to the timeline in the failure report.</summary>
    Remark,

    /// <summary>A read lists the names in a folder, and opens no file.</summary>
    Listing,

    /// <summary>A note says that the run has failed while a call of the scenario was waiting for a busy client.</summary>
    QueuedCall,

    /// <summary>A wall clock jumps to an earlier time.</summary>
    Backward,
}
