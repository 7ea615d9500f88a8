namespace Labs.Simulation;

/// <summary>The record of a run: a hash of what happened and, for a report, a list of events with their causes.</summary>
/// <remarks>
/// <para>Every run has the hash, which shows whether two runs were the same. <see cref="AddToHash"/> feeds it. Only a <i>traced</i> run
/// also has the list, to which <see cref="Record(TraceEvent)"/> adds. In an untraced run, recording does nothing.</para>
/// <para>Each recorded event has a number, and the number of its <i>cause</i>: the earlier event that led to it. A <i>turn</i> is one
/// iteration of the kernel's loop. A turn inherits its cause from the turn that queued it. That cause can still change after the queuing,
/// so the queue doesn't store the cause itself. It stores a <i>segment</i>: the number of a stretch of a turn, whose cause is kept here.
/// Most turns are a single segment.</para>
/// <para>A seed must keep its hash, traced or not, and in later releases. So add nothing to the hash that only a traced run knows, such as
/// texts, and keep the order of the additions. Recording more events is safe.</para>
/// </remarks>
/// <param name="isTraced">Whether the run is traced.</param>
/// <param name="limit">The largest number of events in the list.</param>
internal sealed class Trace(bool isTraced, int limit)
{
    /// <summary>The number that stands for no event. Those of real events begin at 1.</summary>
    public const int NoEvent = 0;

    /// <summary>The segment before the first turn, and throughout an untraced run.</summary>
    public const int NoSegment = 0;

    /// <summary>The activity of code that belongs to none.</summary>
    public const int NoActivity = 0;

    // Longer texts of events are cut, so that large messages can't fill the memory.
    private const int TextLengthMax = 2000;

    // .NET carries this value across each await, and the kernel clears it before each turn.
    private static readonly AsyncLocal<int> CurrentActivity = new();

    private readonly TraceList _events = new(limit);
    private readonly List<int> _causeOfSegment = [NoEvent];

    // The turn in which an event has first made a node's code run. A debugger must stop there to show what the event did.
    private readonly Dictionary<(int Cause, string Node), long> _firstTurnOfCode = [];
    private long _turn;
    private int _activities;

    /// <summary>The number of the <i>activity</i> whose code is running: one chain of awaits, such as the handling of a request.</summary>
    /// <remarks>One event can wake many loops, so its cause alone doesn't show which of them is stuck.</remarks>
    public static int Activity => CurrentActivity.Value;

    public ulong Hash { get; private set; } = 0x6C616273;

    /// <summary>The current segment.</summary>
    public int Segment { get; private set; } = NoSegment;

    /// <summary>The cause of the current segment. Setting it also changes the cause of what the segment has already queued.</summary>
    public int Cause
    {
        get => _causeOfSegment[Segment];
        set => _causeOfSegment[Segment] = value;
    }

    /// <summary>The number that the next recorded event will get.</summary>
    public int NextNumber => _events.NextNumber;

    /// <summary>Adds something that a node has done or received to the hash.</summary>
    /// <param name="kind">What has happened.</param>
    /// <param name="node">The node's index in the world.</param>
    /// <param name="content">A hash of the details, such as of the saved bytes.</param>
    public void AddToHash(TraceKind kind, int node, ulong content) =>
        Hash = KeyedRandom.Combine(Hash, content ^ ((ulong)kind << 56) ^ ((ulong)node << 40));

    /// <inheritdoc cref="Record(TraceEvent)"/>
    public int Record(long time, string node, EventKind kind, string text) =>
        isTraced ? Record(TraceEvent.Of(TimeSpan.FromTicks(time), node, kind, text)) : NoEvent;

    /// <summary>Adds an event to the list. Unless it names a cause, it gets the current one.</summary>
    /// <returns>The event's number, which later events can give as their cause; <see cref="NoEvent"/> in an untraced run.</returns>
    public int Record(TraceEvent happened)
    {
        if (!isTraced)
            return NoEvent;
        int number = _events.TakeNumber();
        string text = happened.Text;
        _events.Add(happened with
        {
            Id = number,
            Iteration = _turn,
            // The return of a student's method may be recorded later, by other code, so it brings its own activity.
            Activity = happened.Event == EventKind.Exit ? happened.Activity : Activity,
            Cause = happened.Cause > NoEvent ? happened.Cause : Cause,
            Text = text.Length <= TextLengthMax ? text : text[..TextLengthMax] + "...",
        });
        return number;
    }

    /// <summary>Adds details to a recorded event, unless the list has dropped it.</summary>
    public void Amend(int number, Func<TraceEvent, TraceEvent> addDetails) => _events.Amend(number, addDetails);

    /// <summary>Begins the turn that runs an entry of the kernel's queue. Its time and its node enter the hash.</summary>
    public void BeginTurn(long time, in Work work)
    {
        int node = work.Owner?.Node.Index ?? 0;
        Hash = KeyedRandom.Combine(Hash, ((ulong)time << 8) ^ (ulong)node);
        if (!isTraced)
            return;
        _turn++;
        BeginSegment(_causeOfSegment[work.Segment]);
        _events.BeginTurn();
    }

    /// <summary>Sets the cause of all that the turn records and queues from now on, but not of what it has already queued.</summary>
    public void BeginSegment(int cause)
    {
        if (!isTraced)
            return;
        Segment = _causeOfSegment.Count;
        _causeOfSegment.Add(cause);
    }

    /// <summary>Makes the running code, and all that follows its awaits, part of an activity; by default, of a new one.</summary>
    public void BeginActivity(int activity = NoActivity)
    {
        if (isTraced)
            CurrentActivity.Value = activity > NoActivity ? activity : AddActivity();
    }

    /// <summary>Returns the number of a new activity.</summary>
    public int AddActivity() => ++_activities;

    /// <summary>Records that a node's code runs in the current turn.</summary>
    public void RecordCodeOf(string node)
    {
        if (isTraced)
            _firstTurnOfCode.TryAdd((Cause, node), _turn);
    }

    /// <summary>Records how the current turn has changed the values that a report shows for a node, such as its term.</summary>
    public void RecordState(long time, string node, int incarnation, IReadOnlyList<StateValue> changes)
    {
        // Usually, the turn began with an event of the node, such as a request's arrival. The changes then belong to that event.
        if (_events.FirstOfTurn(node)?.Id == Cause)
        {
            Amend(Cause, arrival => arrival with { State = [.. arrival.State ?? [], .. changes] });
            return;
        }

        // A timer records no event. The changes then become one, which counts as the cause of what the node did in this turn.
        var change = TraceEvent.Of(TimeSpan.FromTicks(time), node, EventKind.State, "") with
        {
            Id = _events.TakeNumber(),
            Iteration = _turn,
            Cause = Cause,
            Incarnation = incarnation,
            State = changes,
        };
        _events.InsertAsCauseOfTurn(change);
        Cause = change.Id;
    }

    /// <summary>Gives an event its number and its cause, but keeps it out of the list until <see cref="Insert"/> adds it.</summary>
    /// <remarks>This is for frequent events that matter only if the run fails at them, such as the start of a wait.</remarks>
    public TraceEvent Reserve(TraceEvent happened) =>
        happened with { Id = _events.TakeNumber(), Iteration = _turn, Cause = Cause, Activity = Activity };

    /// <summary>Begins a segment whose cause is a reserved event. If that is never inserted, its own cause stands in for it.</summary>
    public void BeginSegment(TraceEvent reserved)
    {
        _events.AddSubstitute(reserved.Id, reserved.Cause);
        BeginSegment(reserved.Id);
    }

    /// <summary>Adds reserved events to the list, at the places where they happened.</summary>
    public void Insert(IEnumerable<TraceEvent> reserved)
    {
        foreach (var happened in reserved)
            _events.Insert(happened);
    }

    /// <summary>Takes an endless loop out of the hash, and keeps only its first events in the list.</summary>
    /// <remarks>A traced run stops a loop after fewer rounds than an untraced one, but both must have the same hash.</remarks>
    /// <param name="firstEvent">The number of the loop's first event.</param>
    /// <param name="hashBefore">The hash before the loop.</param>
    public void CutLoop(int firstEvent, ulong hashBefore)
    {
        Hash = hashBefore;
        _events.CutLoop(firstEvent);
    }

    /// <inheritdoc cref="TraceList.FinalNumbers"/>
    public Dictionary<int, int> FinalNumbers() => _events.FinalNumbers();

    /// <inheritdoc cref="TraceList.FinalNumberUpTo"/>
    public int FinalNumberUpTo(int number) => _events.FinalNumberUpTo(number);

    /// <summary>Returns the events for the run's result: oldest first, and numbered anew, without holes.</summary>
    public IReadOnlyList<TraceEvent> ToList() => _events.ToFinalList(TurnForDebugger);

    // These three kinds only queue the code that reacts to them, so that code runs in a later turn.
    private long TurnForDebugger(TraceEvent happened) => happened.Event is EventKind.Answer or EventKind.Timeout or EventKind.Invoke
        ? _firstTurnOfCode.GetValueOrDefault((happened.Id, happened.Node), happened.Iteration)
        : happened.Iteration;
}

/// <summary>The kinds of things that enter the hash of a run. Their numbers enter it, too, so add new kinds at the end.</summary>
internal enum TraceKind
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
