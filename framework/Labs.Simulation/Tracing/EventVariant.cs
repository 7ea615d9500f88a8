namespace Labs.Simulation;

/// <summary>Refines an event's <see cref="EventKind"/>, so that reports can tell special cases apart without parsing the event's
/// text.</summary>
/// <remarks>
/// <para>Each variant applies to only one or a few kinds. Below, a <i>wait</i> is an <see cref="EventKind.Waits"/> event, in which a node's
/// code begins to wait. A <i>note</i> is an <see cref="EventKind.Note"/> event: an annotation for the failure report. An event's
/// <i>cause</i> is the earlier event that it links to.</para>
/// <para>The members are not grouped by kind. Add a new one at the end, so that the others keep their numbers.</para>
/// </remarks>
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

    /// <summary>An <see cref="EventKind.Call"/> event is one that a protocol's specification declares, such as a request or a delivery, in
    /// a lab whose tests are generated from that specification.</summary>
    /// <remarks>Its text begins with a verb, as in "reports deliver(7)".</remarks>
    Declared,

    /// <summary>An <see cref="EventKind.Exit"/> or <see cref="EventKind.Send"/> event comes from a method that the test suite implements,
    /// and that the node's code has called.</summary>
    FromSuite,

    /// <summary>An <see cref="EventKind.Enter"/> event is a call from the solution of another lab, and not from the suite, as when Raft
    /// applies a command to a key/value server.</summary>
    FromOtherLab,

    /// <summary>A wait is for room in a full channel.</summary>
    ForRoom,

    /// <summary>A note says that async code starts a read from a channel while its own earlier read is still pending.</summary>
    SecondRead,

    /// <summary>A note says that <c>TryWrite</c> failed because a channel was full or closed.</summary>
    RefusedItem,

    /// <summary>A note points to an earlier event that a failed check is about. That event is the note's cause.</summary>
    Citation,

    /// <summary>A note gives the context when the scenario times out: the state of all servers, or which of them were on time.</summary>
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

    /// <summary>A node crashes in the middle of running code, and a save that the code would have made next never happens.</summary>
    BeforeSave,

    /// <summary>A note holds a row that the suite adds to the timeline in the failure report.</summary>
    Remark,

    /// <summary>A read lists the names in a folder, and opens no file.</summary>
    Listing,

    /// <summary>A note says that, at the failure, a call of the scenario was still queued behind an earlier call to a client.</summary>
    QueuedCall,

    /// <summary>A wall clock jumps to an earlier time.</summary>
    Backward,

    /// <summary>A note says that a node has proposed an entry of a replicated log.</summary>
    Proposal,

    /// <summary>A note says that a node has made a snapshot. <c>Type</c> is its index, <c>Value</c> its text, and <c>Content</c> its
    /// hash.</summary>
    SnapshotMade,

    /// <summary>A note says that a node's service gets a snapshot. <c>Type</c> is its index, <c>Content</c> its hash, and <c>WrittenIn</c>
    /// the note of a snapshot that was made with these bytes or, failing that, at this index.</summary>
    SnapshotArrives,
}
