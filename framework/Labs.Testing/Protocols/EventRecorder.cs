using Labs.Checking.Models;
using Labs.Framework;
using Labs.Simulation;
using Labs.Wire;

namespace Labs.Testing;

/// <summary>Records what the servers of a protocol do, and runs the lab's safety checks on each new event.</summary>
/// <remarks>
/// <para>Each kind of event has an <see cref="EventLog{T}"/>, which the checks read. A run that is <i>traced</i> for a failure report also
/// copies the events into the simulator's trace. Tracing must not change how the run behaves.</para>
/// <para>Requests (calls to a server) and upcalls (calls from a server to its application) are recorded and checked as they happen. A view
/// (a value that a server exposes, such as its leader) announces no changes, so <see cref="ReadViews"/> polls it after the server's code
/// has run.</para>
/// <para>Values of upcalls and views are copied, by encoding and decoding, so that the student's code can't change them later.</para>
/// </remarks>
internal sealed class EventRecorder(World world)
{
    private const int ShownValuesMax = 8;

    // Above this number of servers, ReadViewsOf takes a shortcut that restricts what a view may read. LAB-REFERENCE.md states the number.
    private const int SmallGroupMax = 9;

    private readonly List<Action<SimulatedNode>> _viewReaders = [];
    private readonly Queue<Action> _pendingViewChecks = [];

    // The nodes whose views can't change until their own code runs again, and so need not be reread. It stays empty in a small group.
    private readonly HashSet<SimulatedNode> _nodesWithStableViews = [];

    /// <summary>The number of events in all logs.</summary>
    public int Count { get; private set; }

    /// <summary>The most recent change of any view, by the server's number.</summary>
    public Dictionary<int, ProtocolEvent> LastChanges { get; } = [];

    /// <summary>For each view, a function that describes its value in the student's server, for the status of a real process.</summary>
    public List<Func<object, string>> ViewTexts { get; } = [];

    /// <summary>Prints the upcalls when the server runs as a real process, which keeps no logs; null in a simulation.</summary>
    public Action<string>? Print { get; set; }

    public static string Show<T>(T value) => Shortening.InMiddle(ContentText.Of(value));

    public EventLog<T> AddUpcall<T>(string name)
    {
        CheckType<T>(name);
        var log = new EventLog<T>(shown => $"reports {name}({shown})");
        log.Record = value =>
        {
            if (Print is null)
                Upcall(log, value);
            else
                Print($"{name}({Show(value)})");
        };
        // ShowState adds a named value to the state that a failure report shows for each node.
        world.ShowState(node => [new(name, LastValues(log.At(node.Id)))]);
        return log;
    }

    /// <summary>Declares a view, whose log gets an event whenever a server's value changes.</summary>
    /// <param name="read">Reads the value from the student's server object.</param>
    public EventLog<T> AddView<T>(string name, Func<object, T> read)
    {
        CheckType<T>(name);
        var log = new EventLog<T>(shown => $"shows {name} = {shown}");
        // The key is the incarnation (one life of a node), so a restarted server gets an event even if its value is the same as before.
        Dictionary<Incarnation, byte[]> lastEncoded = [];
        _viewReaders.Add(node =>
        {
            // Inspect returns null if the node is down, or if its constructor has not returned yet.
            byte[]? bytes = node.Inspect((object server) => MessageCodec.Encode(new Reported<T>(read(server))));
            if (bytes is null || bytes.AsSpan().SequenceEqual(lastEncoded.GetValueOrDefault(node.LiveIncarnation!)))
                return;
            lastEncoded[node.LiveIncarnation!] = bytes;
            var change = Add(log, node, MessageCodec.Decode<Reported<T>>(bytes).Value);
            LastChanges[node.Id] = change;
            _pendingViewChecks.Enqueue(() => log.Check?.Invoke(change));
        });
        ViewTexts.Add(server => log.Describe(Show(read(server))));
        world.ShowState(node => [new(name, Show(node.Inspect(read)))]);
        return log;
    }

    /// <summary>Records an event and checks it at once.</summary>
    /// <remarks>A failed check throws, and the student's code, which may be on the stack, must not catch that. So the check runs in
    /// <c>SuiteCode.Run</c>, which ends the trial instead of passing the exception on.</remarks>
    /// <param name="origin">The student's source line that caused the event, if known.</param>
    public ProtocolEvent Record<T>(EventLog<T> log, SimulatedNode node, T value, Origin? origin = null)
    {
        var happened = Add(log, node, value, origin);
        world.SuiteCode.Run(() => log.Check?.Invoke(happened));
        return happened;
    }

    /// <summary>Records and checks any changes in a node's views. Call it only while no node's code is running.</summary>
    public void ReadViews(SimulatedNode node)
    {
        _nodesWithStableViews.Remove(node);
        // A check may compare the views of all servers that are up, so wait until their constructors have run (Service is null until then).
        // Don't wait for a server that was paused before its constructor ran.
        if (_viewReaders.Count == 0 || world.Nodes.Any(other => other.LiveIncarnation is { Service: null } && !other.IsPausedAtStart))
            return;
        ReadViewsOf(node);
        if (_pendingViewChecks.Count == 0)
            return;
        // Bring the other servers' views up to date before any check sees them. A view that depends on the clock, such as a lease, can
        // change even though no code of its server has run.
        foreach (var other in world.Nodes.Where(other => other != node && !_nodesWithStableViews.Contains(other)))
            ReadViewsOf(other);
        while (_pendingViewChecks.Count > 0)
            _pendingViewChecks.Dequeue()();
    }

    // Logs a node's changed views, and queues their checks.
    private void ReadViewsOf(SimulatedNode node)
    {
        long clockReadsBefore = node.Clock.ReadCount;
        _viewReaders.ForEach(read => read(node));
        // In a large group, rereading every server's views at each change is too slow. So a view there must depend only on its server's
        // state and clock. If the views didn't read the clock, they then stay the same until the server's code runs again.
        if (world.Nodes.Count > SmallGroupMax && node.Clock.ReadCount == clockReadsBefore)
            _nodesWithStableViews.Add(node);
    }

    private static string LastValues<T>(IReadOnlyList<ProtocolEvent<T>> events)
    {
        var values = events.TakeLast(ShownValuesMax).Select(one => Show(one.Value)).DefaultIfEmpty("none");
        return (events.Count > ShownValuesMax ? "..., " : "") + string.Join(", ", values);
    }

    // Values are copied like messages, so they must be serializable. Shape.OfPart looks up the serializer, and throws if there is none.
    private static void CheckType<T>(string name)
    {
        try
        {
            Shape.OfPart<T>();
        }
        catch (MessageException error)
        {
            throw new DeclarationException($"'{name}' needs a type that a message can contain. {error.Message}");
        }
    }

    private void Upcall<T>(EventLog<T> log, T value)
    {
        // Current is the incarnation whose code is running. The tester is the node on which the scenario itself runs.
        if (world.Kernel.Current is not { IsTester: false } server)
            throw new InvalidOperationException("only a server can make an upcall; call Record in its code, or in the call of a Request");
        byte[] bytes = MessageCodec.Encode(new Reported<T>(value));
        // As with a send, the scenario may crash the server just before the upcall (in BeginEffect) or just after it (in EndEffect).
        // BeginEffect returns false if the server has crashed.
        if (!server.BeginEffect(EffectKind.Callback))
            return;
        // The run's hash is kept even without tracing, and shows whether a replay did the same.
        world.Kernel.Trace.AddToHash(HashedAction.Callback, server.Node.Index, MessageCodec.Hash(bytes));
        // TakeEffectOrigin returns the student's line that made the upcall, and clears it so that the next effect can't reuse it.
        Record(log, server.Node, MessageCodec.Decode<Reported<T>>(bytes).Value, world.Kernel.LineRecorders?.Sources.TakeEffectOrigin());
        server.EndEffect(EffectKind.Callback);
    }

    private ProtocolEvent<T> Add<T>(EventLog<T> log, SimulatedNode node, T value, Origin? origin = null)
    {
        Count++;
        var happened = new ProtocolEvent<T>(log, value)
        {
            Server = node.Id,
            Incarnation = node.Incarnation,
            Time = world.Now,
            Order = Count,
        };
        log.Add(happened);
        if (world.Kernel.IsTraced)
            happened.TraceEventNumber = Note(node, happened.TextBeside(other: null), Show(value), origin);
        return happened;
    }

    // Returns the number of the new trace event, whose text is like "reports deliver(7)". The diagnosis of a failure recognizes a
    // protocol's events by the variant Declared, and reads their values from Type.
    private static int Note(SimulatedNode node, string text, string value, Origin? origin) =>
        node.LiveIncarnation!.Record(EventKind.Call, text, origin, call => call with { Variant = EventVariant.Declared, Type = value });

    // MessageCodec can decode only records, so a value of any other type needs this wrapper.
    private sealed record Reported<T>(T Value);
}
