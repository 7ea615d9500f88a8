namespace Labs.Simulation;

/// <summary>The state of the network in one direction between two nodes, such as whether it is cut or slowed down.</summary>
/// <remarks>
/// <para>A link holds no messages, because messages in flight are events in the kernel's queue. But it gives each message its <i>key</i>, a
/// number that is hashed with the seed to make every random decision about the message, such as its delay or loss.</para>
/// <para>To shrink a failure, Labs repeats the run with some faults suppressed. The remaining messages should then fare as before. So a key
/// must depend only on the link, the content, and earlier messages with the same content on this link. A counter of all traffic, for
/// example, would shift every later key as soon as one retry is missing.</para>
/// </remarks>
internal sealed class Link
{
    // How many messages have been sent so far with each content hash.
    private readonly Dictionary<ulong, ulong> _messageCountsByContent = [];

    // Each Fault is absent, in force, or suppressed (injected by the scenario, but left out by shrinking).
    private readonly Fault _cut;
    private readonly Fault _latency;

    // The source's incarnation number, which each restart increments, at the time of its newest request on this link.
    private int _lastSenderIncarnation;

    // The latest arrival time, in ticks, among all requests, and among the requests that were sent before that incarnation.
    private long? _lastArrival;
    private long? _lastArrivalOfEarlierIncarnations;

    public Link(SimulatedNode source, SimulatedNode target)
    {
        (Source, Target) = (source, target);
        Id = ((ulong)source.Index << 32) | (uint)target.Index;
        // The judge must know the faults, because a scenario's failed check proves nothing while a fault that it relies on is suppressed.
        _cut = source.Kernel.Judge.AddFault(Describe);
        _latency = source.Kernel.Judge.AddFault(Describe);

        string Describe() => $"a fault of the link from {source.Address} to {target.Address}";
    }

    public SimulatedNode Source { get; }

    public SimulatedNode Target { get; }

    /// <summary>Identifies the link in random decisions, so changing its formula would change every seed's run.</summary>
    public ulong Id { get; }

    public bool IsCut => _cut.IsInForce;

    /// <summary>The range of delays that a scenario has set for this link; null if the network's profile applies.</summary>
    public NetworkProfile.Range? Latency { get; private set; }

    /// <summary>Whether ordinary delays on this link vary from message to message, which shrinking can switch off.</summary>
    /// <remarks>This is a cache for <see cref="MessageDraws"/>, and is null until that class first needs the value.</remarks>
    public bool? HasJitter { get; set; }

    /// <summary>Lets a report mark a message that was overtaken by the message of a later call. Only a traced run fills it.</summary>
    /// <remarks>It has two entries about the calls from <see cref="Source"/> to <see cref="Target"/>: the newest call whose request has
    /// arrived, and the newest whose reply has arrived. It maps the kind of arrival to the number of the trace event that sent the
    /// call.</remarks>
    public Dictionary<EventKind, int> NewestArrived => field ??= [];

    /// <summary>The latest arrival, in ticks, of any request sent before the source's last crash; null if there was none.</summary>
    /// <remarks>If the source is down, or has sent no request here since its restart, all requests predate the crash.</remarks>
    public long? LastArrivalAfterCrash =>
        Source.IsUp && Source.Incarnation == _lastSenderIncarnation ? _lastArrivalOfEarlierIncarnations : _lastArrival;

    /// <summary>Notes when a request that is being sent will have arrived, for <see cref="LastArrivalAfterCrash"/>.</summary>
    public void NoteRequestInFlight(long until)
    {
        if (_lastSenderIncarnation != Source.Incarnation)
            (_lastSenderIncarnation, _lastArrivalOfEarlierIncarnations) = (Source.Incarnation, _lastArrival);
        _lastArrival = Math.Max(_lastArrival ?? until, until);
    }

    /// <summary>Cuts the link. If <paramref name="happens"/> is false, shrinking has suppressed the cut, and it is only noted.</summary>
    public void Cut(bool happens) => _cut.Inject(happens);

    /// <summary>Ends a cut.</summary>
    public void Restore() => _cut.End();

    /// <summary>Replaces the link's delay. If <paramref name="happens"/> is false (suppressed), the profile's delay applies.</summary>
    public void SetLatency(NetworkProfile.Range latency, bool happens)
    {
        ResetLatency();
        _latency.Inject(happens);
        Latency = happens ? latency : null;
    }

    public void ResetLatency()
    {
        _latency.End();
        Latency = null;
    }

    /// <summary>Returns the key of a new message: a hash of the link, the content hash, and the number of earlier equal messages.</summary>
    /// <remarks>This also counts the message, so call it exactly once per message.</remarks>
    public ulong NextMessageKey(ulong content)
    {
        var ordinal = _messageCountsByContent.GetValueOrDefault(content);
        _messageCountsByContent[content] = ordinal + 1;
        return KeyedRandom.Combine(KeyedRandom.Combine(Id, content), ordinal);
    }
}
