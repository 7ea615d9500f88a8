using Labs.Checking.Models;
using Labs.Framework;
using Labs.Simulation;
using Labs.Wire;

namespace Labs.Testing;

/// <summary>Writes the events of a protocol into their logs and into the trace, and has them checked.</summary>
internal sealed class EventRecorder(World world)
{
    private const int ShownValuesMax = 8;
    private const int SmallGroupMax = 9;

    private readonly List<Action<SimulatedNode>> _viewReaders = [];
    private readonly Queue<Action> _dueChecks = [];

    // The nodes whose views can change only when their code runs again.
    private readonly HashSet<SimulatedNode> _steady = [];

    /// <summary>The number of events in all logs.</summary>
    public int Count { get; private set; }

    /// <summary>The last change of any view of each server.</summary>
    public Dictionary<int, ProtocolEvent> LastChanges { get; } = [];

    /// <summary>For each view, a function that describes it for the student's object.</summary>
    public List<Func<object, string>> ViewTexts { get; } = [];

    /// <summary>Takes the upcalls of a real process, which has no logs; null in a simulation.</summary>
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
        world.ShowState(node => [new(name, LastValues(log.At(node.Id)))]);
        return log;
    }

    public EventLog<T> AddView<T>(string name, Func<object, T> read)
    {
        CheckType<T>(name);
        var log = new EventLog<T>(shown => $"shows {name} = {shown}");
        Dictionary<Incarnation, byte[]> known = [];
        _viewReaders.Add(node =>
        {
            byte[]? bytes = node.Inspect((object server) => MessageCodec.Encode(new Reported<T>(read(server))));
            if (bytes is null || bytes.AsSpan().SequenceEqual(known.GetValueOrDefault(node.Live!)))
                return;
            known[node.Live!] = bytes;
            var change = Add(log, node, MessageCodec.Decode<Reported<T>>(bytes).Value);
            LastChanges[node.Id] = change;
            _dueChecks.Enqueue(() => log.Check?.Invoke(change));
        });
        ViewTexts.Add(server => log.Describe(Show(read(server))));
        world.ShowState(node => [new(name, Show(node.Inspect(read)))]);
        return log;
    }

    /// <summary>Records an event and checks it. The node's code may be running.</summary>
    public ProtocolEvent Record<T>(EventLog<T> log, SimulatedNode node, T value, Origin? origin = null)
    {
        var happened = Add(log, node, value, origin);
        world.SuiteCode.Run(() => log.Check?.Invoke(happened));
        return happened;
    }

    /// <summary>Records and checks the changes of a node's views, between two events.</summary>
    public void ReadViews(SimulatedNode node)
    {
        _steady.Remove(node);
        // A check may compare the views of all servers that are up, so it waits for their constructors, unless a pause delays one.
        if (_viewReaders.Count == 0 || world.Nodes.Any(other => other.Live is { Service: null } && !other.IsPausedAtStart))
            return;
        ReadViewsOf(node);
        if (_dueChecks.Count == 0)
            return;
        // A view that depends on the clock, such as a lease, changes while no code of its server runs.
        foreach (var other in world.Nodes.Where(other => other != node && !_steady.Contains(other)))
            ReadViewsOf(other);
        while (_dueChecks.Count > 0)
            _dueChecks.Dequeue()();
    }

    // Reading all views at each change is too slow in a large group. There, a view may depend only on its server and that server's clock.
    private void ReadViewsOf(SimulatedNode node)
    {
        long readings = node.Clock.Readings;
        _viewReaders.ForEach(read => read(node));
        if (world.Nodes.Count > SmallGroupMax && node.Clock.Readings == readings)
            _steady.Add(node);
    }

    private static string LastValues<T>(IReadOnlyList<ProtocolEvent<T>> events)
    {
        var values = events.TakeLast(ShownValuesMax).Select(one => Show(one.Value)).DefaultIfEmpty("none");
        return (events.Count > ShownValuesMax ? "..., " : "") + string.Join(", ", values);
    }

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
        if (world.Kernel.Current is not { IsTester: false } server)
            throw new InvalidOperationException("only a server can make an upcall; call Record in its code, or in the call of a Request");
        byte[] bytes = MessageCodec.Encode(new Reported<T>(value));
        if (!server.BeginEffect(EffectKind.Callback))
            return;
        world.Kernel.Trace.AddToHash(HashedAction.Callback, server.Node.Index, MessageCodec.Hash(bytes));
        Record(log, server.Node, MessageCodec.Decode<Reported<T>>(bytes).Value, world.Kernel.Lines?.Sources.TakeActing());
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
            happened.Traced = Note(node, happened.TextBeside(null), Show(value), origin);
        return happened;
    }

    private static int Note(SimulatedNode node, string text, string value, Origin? origin) =>
        node.Live!.Record(EventKind.Call, text, origin, call => call with { Variant = EventVariant.Declared, Type = value });

    // Only a record can be decoded.
    private sealed record Reported<T>(T Value);
}
