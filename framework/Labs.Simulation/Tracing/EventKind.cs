namespace Labs.Simulation;

// To add a kind of event:
// 1. Add a member at the end, so that the others keep their numbers. Approve it, as CONTRIBUTING.md describes.
// 2. Record the event where it happens: a node's action with Incarnation.Record, and a fault with FaultRecorder.Record. If other code needs
//    a detail, put it into a property of TraceEvent, because no code should parse the event's text.
// 3. Build the grader. The compiler reports an error in each class that must handle the new kind. TracedEvents says whether the event is an
//    input, an output or a fault, and NodeCondition how it affects a node. Story describes it in the account of a run, and EventLook draws
//    it in the picture. The grader's Questions/Runs/Wording.cs describes it in quizzes.
/// <summary>The kinds of events in a trace. Logs and pictures show the names in lower case.</summary>
public enum EventKind
{
    /// <summary>A kind that a suite has named itself.</summary>
    Other,

    /// <summary>A node sends a request.</summary>
    Send,

    /// <summary>A request arrives.</summary>
    Receive,

    /// <summary>A node sends a reply.</summary>
    Reply,

    /// <summary>A reply arrives, and ends its call.</summary>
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

    /// <summary>A node's state changes, and no other event shows it.</summary>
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

    /// <summary>A link gets another delay.</summary>
    Latency,

    /// <summary>A node's clock changes its speed.</summary>
    Drift,

    /// <summary>A node's wall clock jumps.</summary>
    Clock,

    /// <summary>A client's operation begins.</summary>
    Invoke,

    /// <summary>A client's operation returns.</summary>
    Return,

    /// <summary>A check gives an operation its place in a legal order.</summary>
    Order,

    /// <summary>A check finds that the result of an operation is wrong.</summary>
    Conflict,

    /// <summary>The scenario calls a node, and later finds that the result is wrong.</summary>
    Called,

    /// <summary>That call returns.</summary>
    Returned,

    /// <summary>A line about the scenario, or about the trace itself.</summary>
    Note,

    /// <summary>A sentence that the suite adds to the story.</summary>
    Story,

    /// <summary>A deviation happens, such as a step of a plan.</summary>
    Deviates,

    /// <summary>The scenario begins a wait that never ends.</summary>
    Expects,

    /// <summary>A node's code begins a wait that is long, or that has not ended when the run stalls.</summary>
    Waits,

    /// <summary>The scenario calls a node, and never gets a result.</summary>
    Pending,

    /// <summary>A probe shows the first wrong state.</summary>
    Explanation,

    /// <summary>The run fails.</summary>
    Failure,

    /// <summary>The suite, or the code of another lab, calls a method of a node's code.</summary>
    Enter,

    /// <summary>A method of a lab's contract returns its result, or completes its task.</summary>
    Exit,
}
