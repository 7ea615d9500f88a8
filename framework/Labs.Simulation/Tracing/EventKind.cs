namespace Labs.Simulation;

// To add a kind of event:
// 1. Add a member at the end, so that the others keep their numbers. Don't assign a number, because TraceEvent uses it as an array index.
//    Update the snapshot of the public API (see CONTRIBUTING.md).
// 2. Record the event where it happens: a node's action with Incarnation.Record, and a fault with FaultRecorder.Record. If other code needs
//    a detail, put it into a property of TraceEvent, because no code should parse the event's text.
// 3. Build the grader. The compiler reports an error in each class that must handle the new kind:
//    - TracedEvents says whether the event is an input, an output or a fault.
//    - NodeCondition says how it affects a node.
//    - Story describes it in the plain-language account of a run, and RunDescriber in quizzes.
//    - EventLook draws it in the space-time diagram.
/// <summary>The kinds of events in a trace, the record of a run from which a failure report is made.</summary>
/// <remarks>A remote call that succeeds yields <see cref="Send"/>, <see cref="Receive"/>, <see cref="Reply"/> and <see cref="Answer"/>, in
/// that order. Logs and space-time diagrams show the names in lower case.</remarks>
public enum EventKind
{
    /// <summary>A kind that a lab's test suite has defined. Its name is in <see cref="TraceEvent.Kind"/>.</summary>
    Other,

    /// <summary>A node sends a request.</summary>
    Send,

    /// <summary>A request arrives.</summary>
    Receive,

    /// <summary>A node sends a reply.</summary>
    Reply,

    /// <summary>A reply reaches the caller, and completes the call.</summary>
    Answer,

    /// <summary>A reply arrives, but the caller no longer waits.</summary>
    Late,

    /// <summary>A request or a reply is lost.</summary>
    Lost,

    /// <summary>A call ends without a reply.</summary>
    Timeout,

    /// <summary>A node saves its state.</summary>
    Save,

    /// <summary>A node calls an object of the suite, such as its state machine.</summary>
    Call,

    /// <summary>A node writes a log line.</summary>
    Log,

    /// <summary>A node's code throws an exception.</summary>
    Throw,

    /// <summary>A state value that reports show, such as a node's term, changes, and there is no other event to attach the change
    /// to.</summary>
    State,

    /// <summary>A node reads from a shared folder.</summary>
    Read,

    /// <summary>A node writes to a shared folder.</summary>
    Write,

    /// <summary>A node renames a file of a shared folder.</summary>
    Rename,

    /// <summary>A node starts or restarts.</summary>
    Start,

    /// <summary>A node crashes.</summary>
    Crash,

    /// <summary>A node is paused.</summary>
    Pause,

    /// <summary>A paused node resumes.</summary>
    Resume,

    /// <summary>Links of a node are cut.</summary>
    Cut,

    /// <summary>Links of a node are restored.</summary>
    Join,

    /// <summary>The network splits.</summary>
    Partition,

    /// <summary>All links are restored.</summary>
    Heal,

    /// <summary>The latency of a link changes.</summary>
    Latency,

    /// <summary>A node's clock changes its speed.</summary>
    Drift,

    /// <summary>A node's wall clock jumps.</summary>
    Clock,

    /// <summary>A client's operation begins.</summary>
    Invoke,

    /// <summary>A client's operation returns.</summary>
    Return,

    /// <summary>After a failed consistency check, gives an operation's position in the longest legal order that the check found.</summary>
    Order,

    /// <summary>A check finds that the result of an operation is wrong.</summary>
    Conflict,

    /// <summary>The scenario calls a node directly. It appears in the trace only if the result later proves wrong.</summary>
    Called,

    /// <summary>The call of a <see cref="Called"/> event returns.</summary>
    Returned,

    /// <summary>An annotation about the run or the trace itself. Its <see cref="EventVariant"/> may say more.</summary>
    Note,

    /// <summary>A sentence that the suite adds to the plain-language account of the run.</summary>
    Story,

    /// <summary>The run deviates from an undisturbed run, for example by a fault, a delay, or a step of a randomized test.</summary>
    Deviates,

    /// <summary>The scenario begins to wait for something that has still not happened when the run stalls.</summary>
    Expects,

    /// <summary>A node's code begins a wait that is long, or that has not ended when the run stalls.</summary>
    Waits,

    /// <summary>The scenario calls a node, and never gets a result.</summary>
    Pending,

    /// <summary>An inspection of a server's internal state finds the first wrong state, which may explain a later failure.</summary>
    Explanation,

    /// <summary>The run fails.</summary>
    Failure,

    /// <summary>The suite, or the code of another lab, calls a method of a node's code.</summary>
    Enter,

    /// <summary>A method of the interfaces between suite and submission returns its result, or completes its task.</summary>
    Exit,
}
