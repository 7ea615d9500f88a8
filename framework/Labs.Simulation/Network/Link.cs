namespace Labs.Simulation;

/// <summary>One direction of the network between two nodes.</summary>
internal sealed class Link
{
    private readonly Dictionary<ulong, ulong> _equalMessages = [];
    private readonly Fault _cut;
    private readonly Fault _latency;

    // The incarnation that has sent the newest request, and when the last requests of all incarnations and of the earlier ones arrive.
    private int _senderLife;
    private long _lastArrival = -1;
    private long _lastArrivalOfEarlierLives = -1;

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

    /// <summary>The link's unique number.</summary>
    public ulong Id { get; }

    public bool IsCut => _cut.IsInForce;

    /// <summary>The link's delay, if it differs from the network profile.</summary>
    public NetworkProfile.Range? Latency { get; private set; }

    /// <summary>Whether the link's usual delays vary in a run with a schedule; null before the first draw.</summary>
    public bool? IsUneven { get; set; }

    /// <summary>For requests and for replies, the event that began the newest call of which one has arrived, if events are kept.</summary>
    public Dictionary<EventKind, int> NewestArrived => field ??= [];

    /// <summary>The time at which the last request arrives whose sender has crashed since; -1 if there was none.</summary>
    public long LastArrivalAfterCrash => Source.IsUp && Source.Incarnation == _senderLife ? _lastArrivalOfEarlierLives : _lastArrival;

    /// <summary>Records when a request will arrive that the source sends now.</summary>
    public void NoteRequest(long arrival)
    {
        if (_senderLife != Source.Incarnation)
            (_senderLife, _lastArrivalOfEarlierLives) = (Source.Incarnation, _lastArrival);
        _lastArrival = Math.Max(_lastArrival, arrival);
    }

    /// <summary>Cuts the link, unless the schedule suppresses the fault.</summary>
    public void Cut(bool happens) => _cut.Inject(happens);

    public void Join() => _cut.End();

    /// <summary>Sets the link's delay, unless the schedule suppresses the change.</summary>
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

    /// <summary>Computes the key of a message's random draws from the link, the content, and the number of earlier equal
    /// messages.</summary>
    public ulong KeyOf(ulong content)
    {
        var ordinal = _equalMessages.GetValueOrDefault(content);
        _equalMessages[content] = ordinal + 1;
        return KeyedRandom.Combine(KeyedRandom.Combine(Id, content), ordinal);
    }
}
