using Labs.Checking.Models;
using Labs.Framework;
using Labs.Simulation;
using Labs.Wire;

namespace Labs.Testing;

/// <summary>Logs what the servers under test visibly do, such as delivering a message, and runs the lab's safety checks on each new
/// entry.</summary>
/// <remarks>
/// <para>Each kind of event has its own <see cref="EventLog{T}"/>. Events get there in three ways:</para>
/// <list type="bullet">
/// <item>A <i>request</i> is a call from the test to a server, such as <c>broadcast(7)</c>. The test passes it to <see cref="Record"/>,
/// which logs and checks it at once.</item>
/// <item>An <i>upcall</i> is a call from a server to its application, such as <c>deliver(7)</c>. The server calls a delegate that
/// <see cref="AddUpcall"/> has set up, and that ends in <see cref="Record"/> too.</item>
/// <item>A <i>view</i> is a value that a server exposes, such as its leader. Nothing announces its changes, so <see cref="ReadViews"/>
/// polls it each time that the server's code has run. The checks are deferred until all servers' views are up to date.</item>
/// </list>
/// <para>Values of upcalls and views are copied, by encoding and decoding, so that the student's code can't change them later. A failed run
/// is repeated with tracing for its report, so code that depends on tracing must not change how the run behaves. Check a change with
/// <c>ProtocolTests</c>, and with <c>MembershipTests</c> for large groups.</para>
/// <para>If a server runs as a real process, nothing is logged or checked. Only <see cref="Print"/> and <see cref="ViewTexts"/>
/// apply.</para>
/// </remarks>
internal sealed class EventRecorder(World world)
{
    private const int ShownValuesMax = 8;

    // Up to this many servers, a change of one view makes us reread all servers' views. Larger groups skip the views that can't have
    // changed, to save time. The number is a trade-off between safety and speed, and LAB-REFERENCE.md states it.
    private const int SmallGroupMax = 9;

    private readonly List<Action<SimulatedNode>> _viewReaders = [];
    private readonly Queue<Action> _pendingViewChecks = [];

    // The nodes whose views can't change until their own code runs again, and so need not be reread. It stays empty in a small group.
    private readonly HashSet<SimulatedNode> _nodesWithStableViews = [];

    /// <summary>The number of events in all logs.</summary>
    public int Count { get; private set; }

    /// <summary>Maps a server's number to the last event in which one of that server's views changed.</summary>
    public Dictionary<int, ProtocolEvent> LastChanges { get; } = [];

    /// <summary>For each view, a function that formats a server's current value for the <c>status</c> command of <c>./lab
    /// run</c>.</summary>
    public List<Func<object, string>> ViewTexts { get; } = [];

    /// <summary>Prints the upcalls when the server runs as a real process, which keeps no logs; null in a simulation.</summary>
    public Action<string>? Print { get; set; }

    public static string Show<T>(T value) => Shortening.InMiddle(ContentText.Of(value));

    public EventLog<T> AddUpcall<T>(string name)
    {
        CheckType<T>(name);
        var log = new EventLog<T>(shown => $"reports {name}({shown})");
        // This is the delegate that the student's server calls to make the upcall.
        log.Record = value =>
        {
            if (Print is null)
                HandleUpcall(log, value);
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

    /// <summary>Logs and checks any changes in a node's views.</summary>
    /// <remarks>Call it only while no node's code is running. No student's code can then catch a failed check, so unlike
    /// <see cref="Record"/>, this needs no <c>SuiteCode.Run</c>.</remarks>
    public void ReadViews(SimulatedNode node)
    {
        _nodesWithStableViews.Remove(node);
        // A check may compare the views of all servers that are up, so wait until each has its object (Service), unless it was paused
        // before its constructor ran. The last server's first value then counts as a change, so the loop below catches up on the others.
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
        // Views that didn't read the server's clock stay the same until its code runs again. That assumes that they depend on nothing
        // outside the server, such as World.Now. Nothing enforces this: in a large group, such a view would be checked with a stale value.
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

    private void HandleUpcall<T>(EventLog<T> log, T value)
    {
        // Current is the incarnation whose code is running. The tester is the node on which the scenario itself runs.
        if (world.Kernel.Current is not { IsTester: false } server)
            throw new InvalidOperationException("only a server can make an upcall; call Record in its code, or in the call of a Request");
        byte[] bytes = MessageCodec.Encode(new Reported<T>(value));
        // The simulator treats an upcall like a send: as a visible effect (of kind Callback), before or after which it may crash the
        // server. BeginEffect returns false if the server has crashed. Keep the hashing and logging between BeginEffect and EndEffect, so
        // that only an upcall that really happened is logged.
        if (!server.BeginEffect(EffectKind.Callback))
            return;
        // The hash shows whether a replay did the same as the original run, so it must be fed whether or not the run is traced.
        world.Kernel.Trace.AddToHash(HashedAction.Callback, server.Node.Index, MessageCodec.Hash(bytes));
        // TakeEffectOrigin returns the student's line that made the upcall, and clears it so that the next effect can't reuse it.
        Record(log, server.Node, MessageCodec.Decode<Reported<T>>(bytes).Value, world.Kernel.LineRecorders?.Sources.TakeEffectOrigin());
        server.EndEffect(EffectKind.Callback);
    }

    // Appends an event to its log and, in a traced run, to the trace. Unlike Record, this runs no check.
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

    // Adds a trace event with a text like "reports deliver(7)", and returns its number. The variant Declared tells a failure's diagnosis
    // that this is a protocol's event. Type normally names a message's type, but is reused here for the value, which the diagnosis reads.
    private static int Note(SimulatedNode node, string text, string value, Origin? origin) =>
        node.LiveIncarnation!.Record(EventKind.Call, text, origin, call => call with { Variant = EventVariant.Declared, Type = value });

    // MessageCodec can decode only records, so a value of any other type needs this wrapper.
    private sealed record Reported<T>(T Value);
}
