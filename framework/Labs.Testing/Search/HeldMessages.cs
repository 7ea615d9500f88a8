using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Stores the messages that a <i>search</i> (a scenario with random steps) has taken from the network and not yet delivered,
/// oldest first, so that they can arrive late.</summary>
/// <remarks>
/// <para>A message is held for one of two reasons (<see cref="Holding"/>). A <i>delayed</i> message is held by a fault, and arrives when
/// that fault ends. A <i>waiting</i> message belongs to a search that has stopped the nodes' clocks to control the order of events. No
/// message arrives by itself there, so a waiting message is lost unless a step delivers it.</para>
/// <para>To deliver a message early, call <see cref="Deliver"/> rather than <see cref="Release"/>. Otherwise the message's fault would stay
/// in force, and release the message a second time when it ends.</para>
/// </remarks>
internal sealed class HeldMessages(World world)
{
    // Beyond this number of held messages, the oldest waiting message is lost. Delayed messages are never dropped.
    private const int HeldMax = 100;

    private readonly List<SearchMessage> _held = [];
    private readonly Dictionary<SearchMessage, Action> _endFaultByMessage = [];

    public IReadOnlyList<SearchMessage> All => _held;

    /// <summary>The latest released message, ignoring replies for which the caller no longer waited; null if there is none.</summary>
    public SearchMessage? LastDelivered { get; private set; }

    /// <summary>Whether the receiver could still use a message: it is a request, or a reply for which the caller waits.</summary>
    public static bool IsUsable(SearchMessage message) => message.IsAwaited || !message.IsReply;

    /// <summary>Returns a copy of the list with only some messages, so that the caller may deliver or lose them.</summary>
    public List<SearchMessage> FindAll(Predicate<SearchMessage> isChosen) => _held.FindAll(isChosen);

    public void AddWaiting(SearchMessage message) => Add(message, Holding.Waiting);

    /// <summary>Holds a message for as long as a fault lasts.</summary>
    /// <param name="endFault">Ends the fault early. Whether it ends early or on time, the fault must call <see cref="Release"/>.</param>
    public void AddDelayed(SearchMessage message, Action endFault)
    {
        _endFaultByMessage[message] = endFault;
        Add(message, Holding.Delayed);
    }

    /// <summary>Delivers a held message now, and ends the fault that delays it, if there is one.</summary>
    public void Deliver(SearchMessage message)
    {
        if (_endFaultByMessage.TryGetValue(message, out var endFault))
            endFault();
        else
            Release(message);
    }

    /// <summary>Hands a message back to the network, which delivers it at the current instant. No fault may still be delaying it.</summary>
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
        // The network needs to learn of the loss only if the call's sender still waits for a reply.
        if (message.IsAwaited)
            world.Network.Lose(message.Transit);
    }

    private void Remove(SearchMessage message)
    {
        message.Holding = Holding.None;
        _held.Remove(message);
        _endFaultByMessage.Remove(message);
    }
}
