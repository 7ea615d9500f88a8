using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The messages that a search keeps from their receivers, oldest first. <see cref="Holding"/> says why.</summary>
internal sealed class HeldMessages(World world)
{
    // Beyond this number of held messages, the oldest waiting one is lost.
    private const int HeldMax = 100;

    private readonly List<SearchMessage> _held = [];
    private readonly Dictionary<SearchMessage, Action> _endsOfDelays = [];

    public IReadOnlyList<SearchMessage> All => _held;

    public SearchMessage? LastDelivered { get; private set; }

    /// <summary>Whether the receiver could still use a message: it is a request, or a reply for which the caller waits.</summary>
    public static bool IsUsable(SearchMessage message) => message.IsAwaited || !message.IsReply;

    /// <summary>Returns a copy of the list with only some messages, so that the caller may deliver or lose them.</summary>
    public List<SearchMessage> FindAll(Predicate<SearchMessage> isChosen) => _held.FindAll(isChosen);

    public void AddWaiting(SearchMessage message) => Add(message, Holding.Waiting);

    /// <summary>Holds a message during a fault.</summary>
    /// <param name="endFault">Ends the fault early. However it ends, it must call <see cref="Release"/>.</param>
    public void AddDelayed(SearchMessage message, Action endFault)
    {
        _endsOfDelays[message] = endFault;
        Add(message, Holding.Delayed);
    }

    /// <summary>Delivers a held message now, and ends the fault that delays it, if there is one.</summary>
    public void Deliver(SearchMessage message)
    {
        if (_endsOfDelays.TryGetValue(message, out var endFault))
            endFault();
        else
            Release(message);
    }

    /// <summary>Gives a message back to the network, once no fault delays it.</summary>
    public void Release(SearchMessage message)
    {
        Remove(message);
        if (IsUsable(message))
            LastDelivered = message;
        world.Network.Deliver(message.Transit);
    }

    public void LoseAllWaiting() => FindAll(IsWaiting).ForEach(Lose);

    private static bool IsWaiting(SearchMessage message) => message.Holding == Holding.Waiting;

    private void Add(SearchMessage message, Holding holding)
    {
        message.Holding = holding;
        _held.Add(message);
        if (_held.Count > HeldMax && _held.Find(IsWaiting) is { } oldest)
            Lose(oldest);
    }

    private void Lose(SearchMessage message)
    {
        Remove(message);
        if (message.IsAwaited)
            world.Network.Lose(message.Transit);
    }

    private void Remove(SearchMessage message)
    {
        message.Holding = Holding.None;
        _held.Remove(message);
        _endsOfDelays.Remove(message);
    }
}
