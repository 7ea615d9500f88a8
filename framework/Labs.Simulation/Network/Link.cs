namespace Labs.Simulation;

/// <summary>One direction of the network between two nodes, with its faults. It also gives each of its messages a key.</summary>
/// <remarks>A link holds no messages: those in flight are events in the kernel's queue. A message's <i>key</i> is the input of all random
/// decisions about it. The key must depend only on this link's equal messages, and never on other traffic. Otherwise, removing one fault
/// from a failed run would change the fate of all later messages.</remarks>
internal sealed class Link
{
    // For each hash of a message's content, the number of such messages so far.
    private readonly Dictionary<ulong, ulong> _equalMessages = [];
    private readonly Fault _cut;
    private readonly Fault _latency;

    // The life of the source that has sent the newest request. A node begins a new life at each restart.
    private int _senderLife;
    private long? _lastArrival;
    private long? _lastArrivalOfEarlierLives;

    public Link(SimulatedNode source, SimulatedNode target)
    {
        (Source, Target) = (source, target);
        Id = ((ulong)source.Index << 32) | (uint)target.Index;
        _cut = source.Kernel.Judge.AddFault(Describe);
        _latency = source.Kernel.Judge.AddFault(Describe);

        string Describe() => $"a fault of the link from {source.Address} to {target.Address}";
    }

    public SimulatedNode Source { get; }

    public SimulatedNode Target { get; }

    public ulong Id { get; }

    public bool IsCut => _cut.IsInForce;

    /// <summary>The link's delay, if it differs from the network profile.</summary>
    public NetworkProfile.Range? Latency { get; private set; }

    /// <summary>Whether the link's usual delays vary, which shrinking can switch off; null until that is first needed.</summary>
    public bool? HasJitter { get; set; }

    /// <summary>For requests and for replies, the newest call whose message has arrived, by the number of the event that sent it.</summary>
    /// <remarks>Only a traced run keeps this, so that its report can mark a message that another one has overtaken.</remarks>
    public Dictionary<EventKind, int> NewestArrived => field ??= [];

    /// <summary>The time at which the last request arrives whose sender has crashed since; null if there was none.</summary>
    public long? LastArrivalAfterCrash => Source.IsUp && Source.Incarnation == _senderLife ? _lastArrivalOfEarlierLives : _lastArrival;

    /// <summary>Notes until when a request that the source sends now is in flight, for <see cref="LastArrivalAfterCrash"/>.</summary>
    public void NoteRequestInFlight(long until)
    {
        if (_senderLife != Source.Incarnation)
            (_senderLife, _lastArrivalOfEarlierLives) = (Source.Incarnation, _lastArrival);
        _lastArrival = Math.Max(_lastArrival ?? until, until);
    }

    /// <summary>Cuts the link, unless shrinking has left this fault out.</summary>
    public void Cut(bool happens) => _cut.Inject(happens);

    public void Join() => _cut.End();

    /// <summary>Sets the link's delay, unless shrinking has left this fault out.</summary>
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

    /// <summary>Counts a new message, and returns its key: a hash of the link, the content, and the number of earlier equal ones.</summary>
    public ulong KeyOf(ulong content)
    {
        var ordinal = _equalMessages.GetValueOrDefault(content);
        _equalMessages[content] = ordinal + 1;
        return KeyedRandom.Combine(KeyedRandom.Combine(Id, content), ordinal);
    }
}
