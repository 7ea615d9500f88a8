namespace Labs.Simulation;

/// <summary>One entry of a run's trace, such as a message, a crash or a log line. Failure reports are built from these events.</summary>
/// <remarks>One record type serves all kinds of events, so most members are optional: they are <see langword="null"/> or 0 where they don't
/// apply. Events refer to each other by <see cref="Id"/>, their <i>number</i>. The meaning of four members depends on the kind:
/// <code>
/// Kind of event                 Value                       Type                 Call                    Wait
/// Send, Receive, Lost, ...      the message, or why lost    the request's type   the request's Send      at Send, the timeout
/// Save                          the saved state             its type
/// Call (a node calls the suite) the call's text             a protocol's value
/// Enter (a method is called)    the call's text             the method                                   its last event, if known
/// Exit (a method returns)       the result                  the method                                   how long it took
/// Throw                                                     the exception
/// Deviates (a fault or delay)   the deviation's key         its kind
/// Drift and other faults        a detail, such as the drift
/// a client's operation                                      the key              the operation's Invoke
/// Called, Returned (by scenario)                                                 the Called event
/// Waits, Expects (a wait begins)                                                                         what is awaited
/// a remark or a note            depends on the variant                                                   what it is about
/// </code>
/// </remarks>
/// <param name="At">The virtual time since the start of the run.</param>
/// <param name="Node">The node, such as <c>raft/2</c>; <c>tester</c> for the scenario itself and <c>world</c> for faults.</param>
/// <param name="Kind">The kind of event: <c>send</c>, <c>receive</c>, <c>reply</c>, <c>save</c>, <c>log</c>, <c>crash</c>...</param>
/// <param name="Text">A description for readers. Its wording can change, so code should use the other members.</param>
public sealed record TraceEvent(TimeSpan At, string Node, string Kind, string Text)
{
    // A new member must also be compared in Equals, and be written and read by the grader's TraceEventJson. If it holds the number of an
    // event, FinalTrace.ToList must translate it.

    // The lower-case name of each kind, indexed by the kind's number.
    private static readonly string[] Words = [.. Enum.GetNames<EventKind>().Select(name => name.ToLowerInvariant())];
    private static readonly Dictionary<string, EventKind> KindsByWord = Enum.GetValues<EventKind>().ToDictionary(kind => Words[(int)kind]);

    /// <summary>The kind of event as a word. Code should use <see cref="Event"/>.</summary>
    /// <remarks>Setting it also sets <see cref="Event"/>. A word that names no known kind gives <see cref="EventKind.Other"/>.</remarks>
    public string Kind { get; init => (field, Event) = (value, KindsByWord.GetValueOrDefault(value)); } = Kind;

    /// <summary>The kind of event.</summary>
    public EventKind Event { get; private init; } = KindsByWord.GetValueOrDefault(Kind);

    /// <summary>The special case of the event's kind, if any, such as a crash in the middle of running code.</summary>
    public EventVariant Variant { get; init; }

    /// <summary>The thing that the text is about, such as the message <c>Vote { Term = 3 }</c>.</summary>
    public string? Value { get; init; }

    /// <summary>The facts of a client's operation; <see langword="null"/> for other events, and if the suite gives none.</summary>
    public OperationDetail? Operation { get; init; }

    /// <summary>The facts of a wait, a timeout or a duration; <see langword="null"/> if none are known.</summary>
    public WaitDetail? Wait { get; init; }

    /// <summary>The nodes from which network faults cut this node off, in at least one direction; <see langword="null"/> if this event
    /// doesn't change that set.</summary>
    public IReadOnlyList<string>? CutOff { get; init; }

    /// <summary>The event's number in its run, from 1.</summary>
    public int Id { get; init; }

    /// <summary>The iteration of the event loop in which the event happened, from 1; 0 before the loop.</summary>
    /// <remarks>
    /// <para>A debugger uses it to find the event in a replay. Unlike <see cref="Id"/>, it isn't shifted by log lines, or by the events
    /// that instrumenting (<i>weaving</i>) the submission adds.</para>
    /// <para>The end of a remote call and the start of a client's operation only queue the node's code. Their events get the later
    /// iteration in which that code runs.</para>
    /// </remarks>
    public long Iteration { get; init; }

    /// <summary>The number of the event that led to this one; 0 if there is none, or if it was dropped.</summary>
    /// <remarks>For a message that arrives, it is the event that sent the message. Otherwise it is the event in which the node's code was
    /// called, or in which it began to wait.</remarks>
    public int Cause { get; init; }

    /// <summary>The number of the <i>activity</i> (the logical thread, or chain of awaits) that produced the event; 0 if a constructor or
    /// no code at all produced it.</summary>
    /// <remarks>An activity begins when a request arrives, when the scenario calls a node, and when a constructor calls
    /// <c>INode.Start</c> or creates a timer. It includes the code after each await, the code that it starts, and its timers' callbacks.
    /// The event that begins a client's operation has the activity that performs it.</remarks>
    public int Activity { get; init; }

    /// <summary>Which life of the node this is: 1 at first, and one more after each restart. It is 0 if the event is not the node's own
    /// doing, such as the loss of its message.</summary>
    public int Incarnation { get; init; }

    /// <summary>The number of the first event of the remote call or the operation that this event belongs to; otherwise 0.</summary>
    public int Call { get; init; }

    /// <summary>The number of the event that wrote what this one reads; 0 if there is none.</summary>
    /// <remarks>For a read or a rename of a shared file, it is the file's last change. Some labs' tests provide a storage server. For a
    /// request that arrives there, it is the arrival of the request that wrote the value. For a snapshot, see
    /// <see cref="EventVariant.SnapshotArrives"/>.</remarks>
    public int WrittenIn { get; init; }

    /// <summary>For a message, the node at the other end.</summary>
    public string? Peer { get; init; }

    /// <summary>The name by which similar events are grouped, such as a request's type or an operation's key.</summary>
    public string? Type { get; init; }

    /// <summary>The size of a message that is sent, in bytes.</summary>
    public long Size { get; init; }

    /// <summary>A hash of the content of a sent message or a snapshot, by which equal ones can be recognized.</summary>
    public ulong Content { get; init; }

    /// <summary>The node's state values, such as its term, that this event changed; <see langword="null"/> if there are none. The lab's
    /// tests choose which values are shown.</summary>
    public IReadOnlyList<StateValue>? State { get; init; }

    /// <summary>The submission's line that sent, saved, wrote, logged, threw or waits, or that made the reply; <see langword="null"/> for
    /// other events, and if the submission was loaded without symbols or without weaving.</summary>
    public SourceLine? Source { get; init; }

    /// <summary>The line that called the method containing <see cref="Source"/>; <see langword="null"/> if the framework called the method,
    /// or if the method has since been suspended at an await. A reply whose line is unknown has the line that registered its
    /// handler.</summary>
    public SourceLine? Caller { get; init; }

    /// <summary>For a request that one class of the submission sends on behalf of another, the calling line in the outermost class;
    /// otherwise <see langword="null"/>. For example, if a lock calls a client stub, <see cref="Source"/> is in the stub, and this line is
    /// in the lock.</summary>
    public SourceLine? Outer { get; init; }

    /// <summary>Creates an event.</summary>
    public static TraceEvent Of(TimeSpan at, string node, EventKind kind, string text) => new(at, node, Words[(int)kind], text);

    /// <summary>Compares two events by value. Unlike a record's generated equality, it compares the lists by their elements.</summary>
    public bool Equals(TraceEvent? other) => other is not null
        && (At, Node, Kind, Text, Incarnation) == (other.At, other.Node, other.Kind, other.Text, other.Incarnation)
        && (Id, Iteration, Cause, Call, Activity, Wait) == (other.Id, other.Iteration, other.Cause, other.Call, other.Activity, other.Wait)
        && (Peer, Type, Size, Content, WrittenIn) == (other.Peer, other.Type, other.Size, other.Content, other.WrittenIn)
        && (Source, Caller, Variant, Value, Operation) == (other.Source, other.Caller, other.Variant, other.Value, other.Operation)
        && Outer == other.Outer && (CutOff ?? []).SequenceEqual(other.CutOff ?? [])
        && (State ?? []).SequenceEqual(other.State ?? []);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(At, Node, Kind, Text, Id);
}
