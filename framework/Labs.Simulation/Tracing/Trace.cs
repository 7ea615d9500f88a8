namespace Labs.Simulation;

/// <summary>The events of a run, as a hash and optionally as a list.</summary>
/// <remarks>The hash covers time, node, kind and content. It excludes descriptions, log lines and exceptions, so it doesn't depend on
/// whether events are kept.</remarks>
internal sealed class Trace(bool isKept, int limit)
{
    private const int TextLimit = 2000;
    private const int EventsOfLoopMax = 50;
    private const int EventsOfFloodMax = 40_000;

    // The base library carries it across each await, and the kernel clears it before each event.
    private static readonly AsyncLocal<int> Running = new();

    private readonly List<TraceEvent> _events = [];

    // The last state of each node in the dropped events, because later events have only changes.
    private readonly Dictionary<string, (TraceEvent Known, bool IsHalted)> _droppedStates = new(StringComparer.Ordinal);

    // For each turn, the event that caused everything that the turn schedules.
    private readonly List<int> _causes = [0];

    // The cause of each event that has a number, but is not in the list.
    private readonly Dictionary<int, int> _reserved = [];

    // For each event, the iteration in which it first made a node's code run.
    private readonly Dictionary<(int Cause, string Node), long> _resumed = [];
    private long _iteration;
    private int _turnStart;
    private int _noted;
    private int _dropped;
    private int _activities;

    /// <summary>The number of the activity whose code is running; see <see cref="TraceEvent.Activity"/>.</summary>
    public static int Activity => Running.Value;

    public bool IsKept => isKept;

    public ulong Hash { get; private set; } = 0x6C616273;

    /// <summary>The number of the current turn; 0 if no events are kept.</summary>
    public int Turn { get; private set; }

    /// <summary>The number of the next event.</summary>
    public int Next => _noted + 1;

    /// <summary>The event that caused the current turn.</summary>
    public int Cause
    {
        get => _causes[Turn];
        set => _causes[Turn] = value;
    }

    /// <summary>Sets the cause of everything that the current turn does and schedules from now on.</summary>
    /// <remarks>Unlike <see cref="Cause"/>, this does not change the cause of what the turn has already scheduled.</remarks>
    /// <param name="cause">The event.</param>
    public void BeginPart(int cause)
    {
        if (!isKept)
            return;
        Turn = _causes.Count;
        _causes.Add(cause);
    }

    /// <summary>Makes the running code, and all that follows its awaits, part of an activity.</summary>
    /// <param name="known">The activity; 0 for a new one.</param>
    public void BeginActivity(int known = 0)
    {
        if (isKept)
            Running.Value = known > 0 ? known : AddActivity();
    }

    /// <summary>Returns the number of a new activity.</summary>
    public int AddActivity() => ++_activities;

    /// <summary>Adds the execution of an event to the hash.</summary>
    public void Step(long time, int node) => Hash = KeyedRandom.Combine(Hash, ((ulong)time << 8) ^ (ulong)node);

    /// <summary>Adds an event to the hash.</summary>
    public void Add(TraceKind kind, int node, ulong content) =>
        Hash = KeyedRandom.Combine(Hash, content ^ ((ulong)kind << 56) ^ ((ulong)node << 40));

    /// <summary>Begins a turn.</summary>
    /// <param name="scheduledIn">The turn that scheduled this one.</param>
    public void BeginTurn(int scheduledIn)
    {
        _iteration++;
        Turn = _causes.Count;
        _causes.Add(_causes[scheduledIn]);
        _turnStart = _events.Count;
    }

    /// <summary>Records that a node's code runs in the current turn.</summary>
    public void NoteCode(string node)
    {
        if (isKept)
            _resumed.TryAdd((Cause, node), _iteration);
    }

    /// <summary>Adds an event to the list if events are kept.</summary>
    public int Note(long time, string node, EventKind kind, string text) =>
        isKept ? Note(TraceEvent.Of(TimeSpan.FromTicks(time), node, kind, text)) : 0;

    /// <summary>Adds an event to the list if events are kept.</summary>
    /// <remarks>By default, its cause is that of the current turn.</remarks>
    /// <returns>The event's number, which later events can give as their cause.</returns>
    public int Note(TraceEvent happened)
    {
        if (!isKept)
            return 0;
        // A gap takes a number, too, but a request has been promised the next one.
        int number = ++_noted;
        if (_events.Count >= limit)
            MakeRoom();
        else if ((_events.Count + 1) % EventsOfFloodMax == 0 && Repetitions.EndInFlood(_events))
            DropRepetitions();
        string text = happened.Text;
        _events.Add(happened with
        {
            Id = number,
            Iteration = _iteration,
            Activity = happened.Event == EventKind.Exit ? happened.Activity : Activity,
            Cause = happened.Cause > 0 ? happened.Cause : Cause,
            Text = text.Length <= TextLimit ? text : text[..TextLimit] + "...",
        });
        return number;
    }

    /// <summary>Adds facts to a recent event, unless it was dropped.</summary>
    public void Amend(int number, Func<TraceEvent, TraceEvent> addFacts)
    {
        int index = _events.FindLastIndex(happened => happened.Id == number);
        if (index >= 0)
            _events[index] = addFacts(_events[index]);
    }

    /// <summary>Gives an event its number and its cause, but leaves it out of the list until <see cref="Insert"/> adds it.</summary>
    /// <remarks>As long as it is left out, its effects count as those of its cause.</remarks>
    public TraceEvent Reserve(TraceEvent happened) =>
        happened with { Id = ++_noted, Iteration = _iteration, Cause = Cause, Activity = Activity };

    /// <summary>Makes a reserved event the cause of everything that the current turn does and schedules from now on.</summary>
    public void BeginPart(TraceEvent reserved)
    {
        _reserved.Add(reserved.Id, reserved.Cause);
        BeginPart(reserved.Id);
    }

    /// <summary>Adds reserved events to the list, at the places where they happened.</summary>
    public void Insert(IEnumerable<TraceEvent> reserved)
    {
        foreach (var happened in reserved)
        {
            int index = _events.FindLastIndex(other => other.Id < happened.Id && other.At <= happened.At) + 1;
            _events.Insert(index, happened);
            _reserved.Remove(happened.Id);
            _turnStart += index < _turnStart ? 1 : 0;
        }
    }

    /// <summary>Records how the current turn has changed a node's state.</summary>
    /// <remarks>The change belongs to the event that called the node's code. If a timer called it, there is no such event, so the change
    /// becomes a separate one that causes the rest of the turn.</remarks>
    public void NoteState(long time, string node, int incarnation, IReadOnlyList<StateValue> state)
    {
        int first = _events.FindIndex(_turnStart, happened => happened.Node == node && happened.Incarnation > 0);
        if (first >= 0 && _events[first].Id == Cause)
        {
            _events[first] = _events[first] with { State = [.. _events[first].State ?? [], .. state] };
            return;
        }

        first = first < 0 ? _events.Count : first;
        int before = Cause;
        Cause = ++_noted;
        for (int i = first; i < _events.Count; i++)
        {
            if (_events[i].Cause == before)
                _events[i] = _events[i] with { Cause = Cause };
        }

        _events.Insert(first, TraceEvent.Of(TimeSpan.FromTicks(time), node, EventKind.State, "") with
        {
            Id = Cause,
            Iteration = _iteration,
            Cause = before,
            Incarnation = incarnation,
            State = state,
        });
    }

    /// <summary>Keeps only the first events of an endless loop, and takes all of them out of the hash.</summary>
    /// <remarks>The round in which a loop is stopped depends on the log lines and the limits of the run, but the hash must not.</remarks>
    public void CutLoop(int firstEvent, ulong hashBefore)
    {
        Hash = hashBefore;
        int kept = _events.FindLastIndex(happened => happened.Id < firstEvent) + 1 + EventsOfLoopMax;
        if (kept >= _events.Count)
            return;
        _events.RemoveRange(kept, _events.Count - kept);
        _events.Add(Gap(_events[^1].At, ++_noted, "the later rounds of the loop are not shown"));
        _turnStart = Math.Min(_turnStart, kept);
    }

    /// <summary>Returns the number that <see cref="ToList"/> gives to each event, by the number that it had during the run.</summary>
    public Dictionary<int, int> FinalNumbers()
    {
        var numbers = new Dictionary<int, int>(_events.Count);
        foreach (var happened in _events)
            numbers.Add(happened.Id, _dropped + numbers.Count + 1);
        foreach (var (id, cause) in _reserved.OrderBy(reserved => reserved.Key))
            numbers.Add(id, numbers.GetValueOrDefault(cause));
        return numbers;
    }

    /// <summary>Returns the number that <see cref="ToList"/> gives to the last event up to one of the run's numbers.</summary>
    public int FinalNumberUpTo(int number) => _dropped + _events.FindLastIndex(happened => happened.Id <= number) + 1;

    /// <summary>Returns the events, oldest first.</summary>
    /// <remarks>If some were dropped, the first event says how many.</remarks>
    public IReadOnlyList<TraceEvent> ToList()
    {
        var numbers = FinalNumbers();
        var events = _events.ConvertAll(happened => happened with
        {
            Id = numbers[happened.Id],
            Iteration = happened.Event is EventKind.Answer or EventKind.Timeout or EventKind.Invoke
                ? _resumed.GetValueOrDefault((happened.Id, happened.Node), happened.Iteration)
                : happened.Iteration,
            Cause = numbers.GetValueOrDefault(happened.Cause),
            Call = numbers.GetValueOrDefault(happened.Call),
            WrittenIn = numbers.GetValueOrDefault(happened.WrittenIn),
            Wait = happened.Wait is { } wait ? wait with { Event = numbers.GetValueOrDefault(wait.Event) } : null,
        });
        if (_dropped == 0)
            return events;
        TraceEvent[] states =
            [.. _droppedStates.Values.Where(node => !node.IsHalted && node.Known.State is [_, ..]).Select(node => node.Known)];
        int first = _dropped - states.Length;
        return
        [
            Gap(TimeSpan.Zero, first, $"{_dropped:N0} earlier events were dropped"),
            .. states.Select((known, i) => known with { At = events[0].At, Id = first + i + 1 }),
            .. events,
        ];
    }

    private static TraceEvent Gap(TimeSpan at, int id, string text) =>
        TraceEvent.Of(at, "world", EventKind.Note, text) with { Id = id, Variant = EventVariant.Gap };

    private void DropRepetitions()
    {
        var (gap, removed) = Repetitions.RemoveFrom(_events);
        if (removed == 0)
            return;
        string text = $"{removed:N0} events were dropped here, because nearly all of them repeat earlier ones";
        _events.Insert(gap, Gap(_events[gap - 1].At, ++_noted, text));
        _turnStart = Math.Max(0, _turnStart - removed + 1);
    }

    private void MakeRoom()
    {
        int count = _events.Count;
        DropRepetitions();
        if (_events.Count < count)
            return;
        // The end of a failing run is the most useful part.
        foreach (var dropped in _events.Take(limit / 2))
            RememberState(dropped);
        _events.RemoveRange(0, limit / 2);
        _dropped += limit / 2;
        _turnStart = Math.Max(0, _turnStart - (limit / 2));
    }

    private void RememberState(TraceEvent dropped)
    {
        bool isTurningPoint = dropped.Event is EventKind.Start or EventKind.Crash or EventKind.Pause or EventKind.Resume;
        if (dropped.State is null && !isTurningPoint)
            return;
        var (known, isHalted) =
            _droppedStates.GetValueOrDefault(dropped.Node, (TraceEvent.Of(dropped.At, dropped.Node, EventKind.State, ""), false));
        IReadOnlyList<StateValue> changed = dropped.State ?? [];
        known = known with
        {
            State = [.. (known.State ?? []).Where(value => changed.All(other => other.Name != value.Name)), .. changed],
            CutOff = dropped.CutOff ?? known.CutOff,
        };
        _droppedStates[dropped.Node] = (known, isTurningPoint ? dropped.Event is EventKind.Crash or EventKind.Pause : isHalted);
    }
}

/// <summary>The code that caused an event.</summary>
/// <param name="Line">The line that acted.</param>
/// <param name="Caller">The line that called its method in the same turn; null if there is none.</param>
internal sealed record Origin(SourceLine Line, SourceLine? Caller)
{
    /// <summary>The time at which the line has made a reply, in ticks; null for other lines.</summary>
    public long? MadeAt { get; init; }

    /// <inheritdoc cref="TraceEvent.Outer"/>
    public SourceLine? Outer { get; init; }

    /// <summary>The call that made the suite's code send this request; null if the submission sent the request itself.</summary>
    public CallText? SuiteCall { get; init; }
}

/// <summary>The kinds of events in the trace hash.</summary>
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
