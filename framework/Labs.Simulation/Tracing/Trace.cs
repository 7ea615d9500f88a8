namespace Labs.Simulation;

/// <summary>Records a run in two forms: a hash that shows whether two runs were the same, and a list of events for a failure
/// report.</summary>
/// <remarks>
/// <para>Recording events is expensive, so an ordinary run keeps only the hash, which <see cref="AddToHash"/> feeds. A failed run is
/// repeated as a <i>traced</i> run, in which <see cref="Record(TraceEvent)"/> also builds the list. Most actions, such as sending a
/// message, call both methods.</para>
/// <para>Each recorded event has a number (its <c>Id</c>), and the number of its <i>cause</i>: the earlier event that led to it. It also
/// has the number of its <i>turn</i> (its <c>Iteration</c>), which is one iteration of the event loop.</para>
/// <para>A seed must have the same hash whether or not its run is traced, and also in later releases. So add nothing to the hash that only
/// a traced run knows, such as texts, and keep the order and the arithmetic of the additions. Recording more events is safe.</para>
/// </remarks>
internal sealed class Trace
{
    /// <summary>The number that stands for no event. Those of real events begin at 1.</summary>
    public const int NoEvent = 0;

    // Longer texts of events are cut, so that large messages can't fill the memory.
    private const int TextLengthMax = 2000;

    private readonly bool _isTraced;
    private readonly TraceList _events;
    private long _turn;

    public Trace(bool isTraced, int limit)
    {
        _isTraced = isTraced;
        _events = new TraceList(limit);
        Causes = new CauseTracker(isTraced);
        Activities = new Activities(isTraced);
        Final = new FinalTrace(_events);
    }

    /// <summary>The hash so far. Its initial value is arbitrary ("labs" in ASCII).</summary>
    public ulong Hash { get; private set; } = 0x6C616273;

    /// <summary>Tracks the cause of the running code, which is the default cause of a recorded event.</summary>
    public CauseTracker Causes { get; }

    /// <summary>Tracks the <i>activity</i>, or chain of awaits, to which the running code and its events belong.</summary>
    public Activities Activities { get; }

    /// <summary>Gives the events consecutive numbers at the end of the run. Until then, event numbers are provisional.</summary>
    public FinalTrace Final { get; }

    /// <summary>The number that the next recorded or reserved event will get.</summary>
    public int NextNumber => _events.NextNumber;

    /// <summary>Adds an action to the hash, such as a node's sending or receiving of a message.</summary>
    /// <param name="node">The node's index in the world.</param>
    /// <param name="content">A hash of the details, such as of the saved bytes.</param>
    public void AddToHash(HashedAction kind, int node, ulong content)
    {
        // The shifts keep the two small numbers from cancelling each other out.
        Hash = KeyedRandom.Combine(Hash, content ^ ((ulong)kind << 56) ^ ((ulong)node << 40));
    }

    /// <inheritdoc cref="Record(TraceEvent)"/>
    public int Record(long time, string node, EventKind kind, string text) =>
        _isTraced ? Record(TraceEvent.Of(TimeSpan.FromTicks(time), node, kind, text)) : NoEvent;

    /// <summary>Adds an event to the list, if the run is traced. Unless the event names a cause, it gets the current one.</summary>
    /// <returns>The event's number, which later events can give as their cause; <see cref="NoEvent"/> in an untraced run.</returns>
    public int Record(TraceEvent happened)
    {
        if (!_isTraced)
            return NoEvent;
        int number = _events.TakeNumber();
        string text = happened.Text;
        // An Exit event says that a method has produced its result. If the method has returned a task, the result may be noticed only while
        // another activity is running. So the caller supplies the method's activity.
        bool hasOwnActivity = happened.Event == EventKind.Exit;
        _events.Add(happened with
        {
            Id = number,
            Iteration = _turn,
            Activity = hasOwnActivity ? happened.Activity : Activities.Current,
            Cause = happened.Cause > NoEvent ? happened.Cause : Causes.Current,
            Text = text.Length <= TextLengthMax ? text : text[..TextLengthMax] + "...",
        });
        return number;
    }

    /// <summary>Returns a recorded event; null if the list doesn't have it.</summary>
    public TraceEvent? Find(int number) => _events.Events.FindLast(happened => happened.Id == number);

    /// <summary>Adds details to a recorded event. If the list doesn't have that event, nothing happens.</summary>
    public void Amend(int number, Func<TraceEvent, TraceEvent> addDetails) => _events.Amend(number, addDetails);

    /// <summary>Begins the turn that runs an entry of the kernel's queue. Its time and its node enter the hash.</summary>
    public void BeginTurn(long time, in QueuedEvent work)
    {
        // The simulator's own entries, such as the arrival of a message, have no owner.
        int node = work.Owner?.Node.Index ?? 0;
        Hash = KeyedRandom.Combine(Hash, ((ulong)time << 8) ^ (ulong)node);
        if (!_isTraced)
            return;
        _turn++;
        // The turn inherits its cause from the code that queued it. A segment is a stretch of running code that has one cause.
        Causes.BeginTurn(queuedIn: work.Segment);
        _events.BeginTurn();
    }

    /// <summary>Notes that a node's code runs in this turn because of the current cause, so that a debugger can stop here in a
    /// replay.</summary>
    public void NoteCodeRuns(string node)
    {
        if (_isTraced)
            Final.NoteReaction(Causes.Current, node, _turn);
    }

    /// <summary>Rolls the hash back to where an endless loop began, and keeps only the loop's first events in the list.</summary>
    /// <remarks>A traced run may stop a loop after fewer iterations than an untraced one, but both must end with the same hash.</remarks>
    /// <param name="firstEvent">The number of the loop's first event.</param>
    public void RollBackLoop(int firstEvent, ulong hashBefore)
    {
        Hash = hashBefore;
        _events.CutLoop(firstEvent);
    }

    // The remaining methods are called only in a traced run.

    /// <summary>Records how the current turn has changed the values that a report shows for a node, such as its term.</summary>
    public void RecordState(long time, string node, int incarnation, IReadOnlyList<StateValue> changes)
    {
        // Usually, the current cause is the node's own event in this turn, as when a request has arrived, or while the node is calling the
        // suite. The changes then belong to that event.
        if (_events.IsActionOfTurn(node, Causes.Current))
        {
            Amend(Causes.Current, arrival => arrival with { State = [.. arrival.State ?? [], .. changes] });
            return;
        }

        // Otherwise there is no event to attach the changes to, for example because a timer began the turn. So they get a new event, which
        // goes between the current cause and the node's next events, and becomes their cause.
        var change = TraceEvent.Of(TimeSpan.FromTicks(time), node, EventKind.State, "") with
        {
            Id = _events.TakeNumber(),
            Iteration = _turn,
            Cause = Causes.Current,
            Incarnation = incarnation,
            State = changes,
        };
        _events.InsertAsCauseOfTurn(change);
        // This is retroactive: work that the running code has already queued gets the new cause too.
        Causes.Current = change.Id;
    }

    /// <summary>Gives an event its number and its cause, but keeps it out of the list until <see cref="Insert"/> adds it.</summary>
    /// <remarks>Some events, such as the start of a wait, are frequent but matter only if the run fails at them. The caller keeps the
    /// returned event, and inserts it only if the failure report needs it.</remarks>
    public TraceEvent ReserveEvent(TraceEvent happened) =>
        happened with { Id = _events.TakeNumber(), Iteration = _turn, Cause = Causes.Current, Activity = Activities.Current };

    /// <summary>Makes a reserved event the cause of the rest of the turn.</summary>
    /// <remarks>If the reserved event is never inserted, its effects are attributed to its own cause instead.</remarks>
    public void UseAsCause(TraceEvent reserved)
    {
        Final.AddSubstitute(reserved.Id, reserved.Cause);
        // Unlike setting Causes.Current, this leaves the cause of work that is already queued unchanged.
        Causes.BeginSegment(reserved.Id);
    }

    /// <summary>Adds reserved events to the list, at the places where they happened.</summary>
    public void Insert(IEnumerable<TraceEvent> reserved)
    {
        foreach (var happened in reserved)
        {
            _events.Insert(happened);
            Final.RemoveSubstitute(happened.Id);
        }
    }
}

/// <summary>The kinds of action that enter the hash of a run. Their numbers enter it, too, so add new kinds at the end.</summary>
internal enum HashedAction
{
    Begin = 1,
    Crash,
    Send,
    Lost,
    Receive,
    Reply,
    Answer,
    Save,
    Callback,
    Fault,
    Write,
    Rename,
}
